package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.Member;
import io.quorate.model.ServerCondition;
import io.quorate.model.Thresholds;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.service.api.v2.ServerMetadataDocument.ClusterDowntimeDocument;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("One replication cluster: a primary and its direct and indirect replicas.")
public record ClusterDocument(
        @ApiDoc("host:port of the primary; changes with a failover.")
        String name,

        @ApiDoc("Stable across failovers; null until the cluster has been identified.")
        Optional<String> id,

        @ApiDoc("The alias, or the cluster name if there is none.")
        String alias,

        @JsonProperty("aliasDispute") @ApiDoc("Set if another cluster already has this cluster's alias.")
        Optional<AliasConflictDocument> aliasConflict,

        @ApiDoc("The result of DetectClusterDomainQuery, if any.")
        Optional<String> domain,

        @ApiDoc("healthy, degraded or failing; derived from the severity.")
        String health,

        @ApiDoc("The worst severity of the cluster's findings.")
        FindingSeverity severity,

        @ApiDoc("Null when no primary is known.") Optional<String> primary,
        @ApiDoc("The number of servers in the cluster.") int size,

        @JsonProperty("troubled") @ApiDoc("The number of servers with a problem and no downtime.")
        int problemServerCount,

        @ApiDoc("The cluster's active downtime; null if there is none.")
        Optional<ClusterDowntimeDocument> downtime,

        @ApiDoc("Whether a failed primary is recovered automatically.")
        boolean recoversPrimary,

        @ApiDoc("Whether a failed intermediate source is recovered automatically.")
        boolean recoversIntermediate,

        List<DiagnosisDocument> diagnoses) {

    @ApiDoc("Two clusters claim one alias. The current holder keeps it.")
    public record AliasConflictDocument(
            @ApiDoc("The alias.") String alias,

            @ApiDoc("The name of the cluster that holds the alias.")
            String holder,

            @JsonProperty("sentence") @ApiDoc("The conflict and its remedy.")
            String description) {}

    /** Whether a cluster's primary and intermediate sources are recovered automatically. */
    public record AutoRecovery(boolean primary, boolean intermediate) {}

    public static ClusterDocument of(
            ClusterView cluster,
            FindingSeverity severity,
            AutoRecovery autoRecovery,
            Thresholds thresholds,
            Instant now) {
        return new ClusterDocument(
                cluster.name(),
                cluster.id(),
                cluster.alias(),
                cluster.aliasConflict()
                        .map(conflict -> new AliasConflictDocument(
                                conflict.alias(), conflict.holder(), conflict.describe(cluster.name()))),
                Optional.of(cluster.domain()).filter(domain -> !domain.isEmpty()),
                severity.health(),
                severity,
                cluster.topology().primary().map(primary -> primary.key().toString()),
                cluster.size(),
                (int) cluster.topology().members().stream()
                        .filter(member -> hasProblem(member, thresholds, now))
                        .count(),
                cluster.topology().downtimeAt(now).map(ClusterDowntimeDocument::of),
                autoRecovery.primary(),
                autoRecovery.intermediate(),
                visibleDiagnoses(cluster).stream()
                        .map(diagnosis -> DiagnosisDocument.of(cluster, diagnosis))
                        .toList());
    }

    /** Returns the cluster's diagnoses, without those of servers that match an ignore filter. */
    public static List<Diagnosis> visibleDiagnoses(ClusterView cluster) {
        return cluster.diagnoses().stream()
                .filter(diagnosis -> !diagnosis.isIgnored())
                .toList();
    }

    /** Whether the server has a problem and is not downtimed. */
    public static boolean hasProblem(Member member, Thresholds thresholds, Instant now) {
        return !member.isDowntimedAt(now)
                && !ServerCondition.of(member, thresholds, now).problems().isEmpty();
    }
}
