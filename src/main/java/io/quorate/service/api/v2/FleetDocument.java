package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.findings.FindingSeverity;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("The fleet overview for the web UI.")
public record FleetDocument(
        Instant now,
        FleetNode node,
        boolean recoveriesEnabled,

        @ApiDoc("The worst severity of the service and all clusters.")
        FindingSeverity severity,

        @ApiDoc("The findings of the service, worst first.") List<FindingDocument> findings,
        List<FleetCluster> clusters,

        @ApiDoc("Running and recent recoveries, newest first.")
        List<ProgressDocument> recoveries) {

    @ApiDoc("The responding node.")
    public record FleetNode(
            String hostname,
            String version,
            boolean isHealthy,

            @JsonProperty("trouble") @ApiDoc("Why the node is unhealthy; null if it is healthy.")
            Optional<String> unhealthyReason,

            boolean isLeader,
            @ApiDoc("Null while no leader is known.") Optional<String> leader) {}

    @ApiDoc("A cluster, for the web UI.")
    public record FleetCluster(
            String name,
            String alias,

            @ApiDoc("Stable across failovers; null until the cluster has been identified.")
            Optional<String> id,

            @JsonProperty("aliasDispute") @ApiDoc("The alias conflict, if any.")
            Optional<String> aliasConflict,

            @ApiDoc("healthy, degraded or failing; derived from the severity.")
            String health,

            FindingSeverity severity,

            @ApiDoc(
                    "Worst first. An entry with leftBehind repeats those findings of its cluster that concern its servers.")
            List<FindingDocument> findings,

            String domain,
            @ApiDoc("Null if no primary is known.") Optional<String> primary,
            boolean recoversPrimary,

            @ApiDoc("Null unless a recovery separated these servers from their cluster.")
            Optional<FleetLeftBehindServer> leftBehind,

            @ApiDoc("The most urgent first.") List<FleetDiagnosis> diagnoses,
            List<FleetMember> members) {}

    @ApiDoc("A diagnosis of a server.")
    public record FleetDiagnosis(
            String code,
            String server,
            String severity,
            String description,

            @ApiDoc("The action that is taken, or the reason for taking no action.")
            String action,

            @ApiDoc("Why a recovery was refused; null if no recovery was refused.")
            Optional<String> refusal,

            boolean isDowntimed,
            List<String> warnings,
            List<String> evidence) {}

    @ApiDoc("A server, for the web UI. A field is null if its value is unknown.")
    public record FleetMember(
            String key,
            String host,
            int port,
            String alias,
            Optional<String> source,
            int depth,
            boolean isCoPrimary,
            String dataCenter,
            boolean isReachable,
            Optional<String> failure,
            Optional<Instant> failingSince,
            Optional<String> flavor,
            Optional<String> version,
            Optional<Boolean> isReadOnly,
            Optional<Boolean> logsUpdates,
            boolean hasErrantGtids,
            String promotionRule,
            Optional<Boolean> isReplicating,

            @ApiDoc("The Group Replication member state, such as ONLINE; null outside a group.")
            Optional<String> groupState,

            Optional<Long> lagSeconds,
            Optional<FleetChannel> channel,
            String status,
            List<String> problems,
            Optional<FleetPeriod> downtime,
            Optional<FleetPeriod> maintenance) {}

    @ApiDoc("How a server replicates.")
    public record FleetChannel(
            String io,
            String sql,

            @ApiDoc("The I/O or SQL thread's error, if any.")
            Optional<String> error,

            boolean isDetached,
            long delaySeconds) {}

    @ApiDoc("A downtime or a maintenance period.")
    public record FleetPeriod(
            String owner,
            String reason,

            @ApiDoc("The end time; null if the period does not expire.")
            Optional<Instant> until) {}

    @ApiDoc("The status of a former primary or lost replica.")
    public record FleetLeftBehindServer(
            @ApiDoc("The current primary of the server's cluster.")
            String primary,

            @ApiDoc("fence_pending, fenced, unverified or lost.")
            String state,

            boolean wasPrimary,

            @ApiDoc("Whether the server must be kept read-only. Only the state fenced confirms that it is.")
            boolean isFenced) {}
}
