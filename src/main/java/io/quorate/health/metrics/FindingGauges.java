package io.quorate.health.metrics;

import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingsReport;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sets the gauges that show the findings, and the verdicts that follow from them. */
final class FindingGauges {

    private static final List<String> HEALTH_LEVELS = List.of("healthy", "degraded", "failing");
    private static final List<String> SEVERITY_LEVELS = List.of("ok", "info", "warning", "critical");

    private final Gauges gauges;

    FindingGauges(Gauges gauges) {
        this.gauges = gauges;
    }

    void update(FindingsReport report) {
        gauges.set(
                "severity",
                "Worst finding of the service and all clusters: 0 is ok, 1 is info, 2 is warning, 3 is critical.",
                SEVERITY_LEVELS.indexOf(report.severity().apiName()));
        setCounts("service.findings", "Findings of the service.", report.service());
        for (FindingsReport.ClusterFindings cluster : report.clusters()) {
            gauges.set(
                    "cluster.health",
                    "Cluster health: 0 is healthy, 1 is degraded, 2 is failing.",
                    HEALTH_LEVELS.indexOf(cluster.severity().health()),
                    "cluster",
                    cluster.alias());
            setCounts(
                    "cluster.findings",
                    "Findings of the cluster that no downtime silences.",
                    cluster.findings(),
                    "cluster",
                    cluster.alias());
        }
    }

    private void setCounts(String name, String help, List<Finding> findings, String... labels) {
        findings.stream()
                .filter(finding -> !finding.isSilenced())
                .collect(Collectors.groupingBy(
                        finding -> List.of(
                                "code",
                                finding.code(),
                                "severity",
                                finding.severity().apiName()),
                        Collectors.counting()))
                .forEach((findingLabels, count) -> gauges.set(
                        name,
                        help,
                        count,
                        Stream.concat(Stream.of(labels), findingLabels.stream()).toArray(String[]::new)));
    }
}
