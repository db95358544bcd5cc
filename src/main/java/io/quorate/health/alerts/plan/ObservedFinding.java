package io.quorate.health.alerts.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.alerts.Alert;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingsReport;
import java.util.List;
import java.util.stream.Stream;

/** A finding that exists now, as an alert. */
record ObservedFinding(Alert alert, boolean isSilenced) {

    /** The code of the finding that no leader can send. Also the ID of its alert. */
    static final String NO_QUORUM = "no_quorum";

    static List<ObservedFinding> allOf(FindingsReport report) {
        return Stream.concat(
                        report.service().stream().map(finding -> of(finding, "", "")),
                        report.clusters().stream()
                                .flatMap(cluster -> cluster.findings().stream()
                                        .map(finding -> of(finding, cluster.name(), cluster.alias()))))
                .toList();
    }

    private static ObservedFinding of(Finding finding, String clusterName, String clusterAlias) {
        return new ObservedFinding(
                new Alert(
                        finding.code().equals(NO_QUORUM) ? NO_QUORUM : finding.id(),
                        finding.code(),
                        finding.severity(),
                        clusterName,
                        clusterAlias,
                        finding.server().map(InstanceKey::toString).orElse(""),
                        finding.message(),
                        finding.action().description(),
                        finding.action().command().orElse(""),
                        finding.since()),
                finding.isSilenced());
    }

    /** While a primary is down or being replaced, several rules are not evaluated, so their problems may still exist. */
    boolean hidesOtherFindings() {
        return Stream.of(
                        FindingCode.PRIMARY_UNREACHABLE,
                        FindingCode.FAILOVER_BLOCKED,
                        FindingCode.FAILOVER_RUNNING,
                        FindingCode.RECOVERY_RUNNING)
                .anyMatch(code -> code.apiName().equals(alert.code()));
    }

    boolean isQuorumLoss() {
        return alert.id().equals(NO_QUORUM);
    }
}
