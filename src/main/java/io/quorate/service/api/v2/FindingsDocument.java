package io.quorate.service.api.v2;

import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.findings.FindingsReport;
import java.time.Instant;
import java.util.List;

@ApiDoc("The findings of the service and of the clusters, worst first.")
public record FindingsDocument(
        Instant now,

        @ApiDoc("The worst severity in this document, without silenced findings.")
        FindingSeverity severity,

        @ApiDoc("False if findings may be missing, because the node is starting, is unhealthy or has no quorum.")
        boolean isComplete,

        List<FindingDocument> service,
        List<ClusterFindingsDocument> clusters) {

    @ApiDoc("The findings of one cluster, including those of its former primaries and lost replicas.")
    public record ClusterFindingsDocument(
            String name, String alias, FindingSeverity severity, List<FindingDocument> findings) {}

    /** The server-sent event {@code findings}: the worst severity of all findings, and the service's findings. */
    public record FindingsEvent(FindingSeverity severity, List<FindingDocument> findings) {}

    public static FindingsDocument of(FindingsReport report) {
        return new FindingsDocument(
                report.at(),
                report.severity(),
                report.isComplete(),
                FindingDocument.listOf(report.service()),
                report.clusters().stream()
                        .map(cluster -> new ClusterFindingsDocument(
                                cluster.name(),
                                cluster.alias(),
                                cluster.severity(),
                                FindingDocument.listOf(cluster.findings())))
                        .toList());
    }
}
