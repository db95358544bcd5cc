package io.quorate.service.api.v2;

import java.util.List;
import java.util.Optional;

/** The documents of {@code quorate-client apply} and {@code export}. */
public final class DeclarationDocuments {

    private DeclarationDocuments() {}

    @ApiDoc("A file that declares the aliases, policies, promotion rules and tags of clusters.")
    public record DeclarationRequest(
            @ApiDoc("The file's name, for error messages and the audit log.")
            String file,

            @ApiDoc("The file's content, in YAML or JSON.") String text) {

        public static final int MAX_BYTES = 4 * 1024 * 1024;
    }

    @ApiDoc("The current aliases, policies, permanent promotion rules and tags, as a file that can be applied.")
    public record DeclarationExport(
            @ApiDoc("The file's content.") String text,

            @ApiDoc("Names the clusters that the file lacks.")
            List<String> warnings) {}

    @ApiDoc("What a file changed or, in a dry run, would change.")
    public record DeclarationReport(
            @ApiDoc("Empty if the stored state already matches the file.")
            List<DeclaredChange> changes,

            @ApiDoc("Each starts with the file's name and a line number.")
            List<String> warnings) {}

    @ApiDoc("One value that differs between the stored state and a file.")
    public record DeclaredChange(
            @ApiDoc("The cluster's alias after the change, or its name if it has no alias.")
            String cluster,

            String clusterId,

            @ApiDoc("Null for an alias or a policy setting.")
            Optional<String> instance,

            @ApiDoc("alias, policy.NAME, promotionRule, temporaryPromotionRule or tags.NAME.")
            String field,

            @ApiDoc("Null if the value is added.") Optional<String> before,
            @ApiDoc("Null if the value is removed.") Optional<String> after) {}
}
