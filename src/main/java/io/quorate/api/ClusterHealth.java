package io.quorate.api;

import io.quorate.analysis.Diagnosis;
import io.quorate.analysis.DiagnosisCode;
import io.quorate.analysis.Severity;
import io.quorate.model.Downtime;
import io.quorate.model.ServerCondition;
import io.quorate.model.Thresholds;
import io.quorate.readmodel.ClusterView;
import java.time.Instant;
import java.util.Comparator;

/** The health of a cluster, as API v2, the metrics and JMX report it. */
public final class ClusterHealth {

    private ClusterHealth() {}

    /**
     * Returns the severity of the diagnosis code. The severity is lowered to a notice if a downtime suppresses the
     * recovery. A diagnosis that has only structure warnings is also a notice.
     */
    public static Severity severity(Diagnosis diagnosis) {
        boolean isOnlyNotice = diagnosis.code() == DiagnosisCode.NO_PROBLEM || diagnosis.isSuppressedByDowntime();
        return isOnlyNotice ? Severity.NOTICE : diagnosis.code().severity();
    }

    /**
     * Returns the cluster's health:
     *
     * <ul>
     *   <li>{@code failing} if a diagnosis is critical, or the primary is unknown or unreachable;
     *   <li>{@code degraded} if a diagnosis has the severity of a warning, a server has a problem, or another cluster
     *       has the same alias;
     *   <li>{@code healthy} otherwise.
     * </ul>
     *
     * <p>Downtimed servers do not count, with one exception. Servers that a recovery left behind, such as a former
     * primary, form a separate topology, and that topology is never healthy.
     */
    public static String of(ClusterView cluster, Thresholds thresholds, Instant now) {
        Severity worstSeverity = cluster.diagnoses().stream()
                .filter(d -> !d.isIgnored())
                .map(ClusterHealth::severity)
                .min(Comparator.naturalOrder())
                .orElse(Severity.NONE);
        boolean isPrimaryUnreachable = cluster.topology()
                .primary()
                .map(primary -> !primary.isLastCheckValid() && !primary.isDowntimedAt(now))
                .orElse(true);
        if (isPrimaryUnreachable || worstSeverity == Severity.CRITICAL) {
            return "failing";
        }
        boolean hasProblem = cluster.topology().members().stream()
                .anyMatch(m -> !m.isDowntimedAt(now)
                        && !ServerCondition.of(m, thresholds, now).problems().isEmpty());
        boolean isSeparatedByRecovery = cluster.leftBehindStatus().isPresent()
                || cluster.topology()
                        .primary()
                        .filter(primary -> !primary.isLastCheckValid())
                        .flatMap(primary -> primary.downtimeAt(now))
                        .filter(Downtime::isLostInRecovery)
                        .isPresent();
        return hasProblem
                        || isSeparatedByRecovery
                        || cluster.aliasConflict().isPresent()
                        || worstSeverity == Severity.WARNING
                ? "degraded"
                : "healthy";
    }
}
