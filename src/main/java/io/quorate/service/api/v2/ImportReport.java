package io.quorate.service.api.v2;

import java.util.List;
import java.util.stream.Collectors;

@ApiDoc("What an import changed, or would change.")
public record ImportReport(
        List<ImportCount> counts,

        @ApiDoc("Whether automatic recoveries are globally disabled after the import.")
        boolean recoveriesDisabled,

        List<String> warnings,

        @ApiDoc("False if an alias, a tag or a downtime was refused.")
        boolean isComplete) {

    @ApiDoc("The entries of one kind.")
    public record ImportCount(
            String kind,
            int imported,
            int unchanged,

            @ApiDoc("The number of entries that have expired or conflict with the stored state.")
            int skipped,

            int removed) {}

    public String summary() {
        return counts.stream()
                        .map(count -> count.kind() + ": " + count.imported())
                        .collect(Collectors.joining(", ")) + "; automatic recoveries are "
                + (recoveriesDisabled ? "disabled" : "enabled");
    }
}
