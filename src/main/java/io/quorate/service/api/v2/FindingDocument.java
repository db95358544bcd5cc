package io.quorate.service.api.v2;

import io.quorate.model.InstanceKey;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingSeverity;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("A problem of a cluster or of the Quorate service.")
public record FindingDocument(
        @ApiDoc("The same on every node for as long as the incident lasts, even if the code changes.")
        String id,

        @ApiDoc("The kind of problem, such as failover_blocked.")
        String code,

        FindingSeverity severity,

        @ApiDoc("The cluster's alias; null for a problem of the service.")
        Optional<String> cluster,

        @ApiDoc("Null unless the problem concerns one server.")
        Optional<String> server,

        @ApiDoc("One sentence.") String message,

        @ApiDoc("When the problem began, or else when this node first saw it.")
        Instant since,

        @ApiDoc("Whether an operator's downtime covers the problem. It then does not count towards any severity.")
        boolean isSilenced,

        @ApiDoc("True if the code means that applications cannot write. Other findings can stop writes too.")
        boolean stopsWrites,

        FindingActionDocument action) {

    @ApiDoc("What resolves a finding.")
    public record FindingActionDocument(
            String description,

            @ApiDoc("A quorate-client command, or the GRANT statement for missing_privileges; null if there is none.")
            Optional<String> command,

            FindingAction.Kind kind,

            @ApiDoc("The failover that the action starts; null if it starts none.")
            Optional<FindingFailover> failover) {}

    @ApiDoc("A failover that an action starts.")
    public record FindingFailover(
            String from,

            @ApiDoc("The expected successor; null if none is known.")
            Optional<String> to) {}

    public static List<FindingDocument> listOf(List<Finding> findings) {
        return findings.stream().map(FindingDocument::of).toList();
    }

    private static FindingDocument of(Finding finding) {
        FindingAction action = finding.action();
        return new FindingDocument(
                finding.id(),
                finding.code(),
                finding.severity(),
                finding.cluster(),
                finding.server().map(InstanceKey::toString),
                finding.message(),
                finding.since(),
                finding.isSilenced(),
                finding.stopsWrites(),
                new FindingActionDocument(
                        action.description(),
                        action.command(),
                        action.kind(),
                        action.failover()
                                .map(failover -> new FindingFailover(
                                        failover.from().toString(),
                                        failover.to().map(InstanceKey::toString)))));
    }
}
