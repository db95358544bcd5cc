package io.quorate.api.v2;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Everything the page shows, as {@link io.quorate.api.FleetJson} writes it; here only described. A test holds the two
 * against each other.
 */
@Says("The fleet overview for the web UI.")
public record FleetDocument(
        Instant now,
        FleetNode node,
        boolean recoveriesEnabled,
        List<FleetCluster> clusters,

        @Says("Running and recent recoveries, newest first.")
        List<ProgressDocument> recoveries) {

    /** The node that was asked. */
    @Says("The responding node.")
    public record FleetNode(
            String hostname,
            String version,
            boolean isHealthy,
            @Says("Why it is not healthy; null when it is.") Optional<String> trouble,
            boolean isLeader,
            @Says("Null while no leader is known.") Optional<String> leader) {}

    /** One cluster. */
    @Says("A cluster, for the web UI.")
    public record FleetCluster(
            String name,
            String alias,

            @Says("Stable across failovers; null until the cluster has been identified.")
            Optional<String> id,

            @Says("The alias conflict, if any.") Optional<String> aliasDispute,

            @Says("healthy, degraded or failing.") String health,
            String domain,
            @Says("Null when there is none.") Optional<String> primary,
            boolean recoversPrimary,

            @Says("Null unless a recovery separated these servers from their cluster.")
            Optional<FleetLeftBehind> leftBehind,

            @Says("The most urgent first.") List<FleetDiagnosis> diagnoses,
            List<FleetMember> members) {}

    /** A diagnosis. */
    @Says("A diagnosis of a server.")
    public record FleetDiagnosis(
            String code,
            String server,
            String severity,
            String description,

            @Says("What is done about it, or why nothing is.")
            String action,

            @Says("Why it was not recovered; null when nothing was refused.")
            Optional<String> refusal,

            boolean isDowntimed,
            List<String> warnings,
            List<String> evidence) {}

    /** One server. */
    @Says("A server, for the web UI; null means unknown.")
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

            @Says("The Group Replication member state, such as ONLINE; null outside a group.")
            Optional<String> groupState,

            Optional<Long> lagSeconds,
            Optional<FleetChannel> channel,
            String status,
            List<String> problems,
            Optional<FleetNote> downtime,
            Optional<FleetNote> maintenance) {}

    /** How a server replicates. */
    @Says("How a server replicates.")
    public record FleetChannel(
            String io,
            String sql,
            @Says("Null when there is none.") Optional<String> error,
            boolean isDetached,
            long delaySeconds) {}

    /** A downtime or a maintenance. */
    @Says("A downtime or a maintenance.")
    public record FleetNote(
            String owner,
            String reason,
            @Says("Null when it has no end.") Optional<Instant> until) {}

    /** The status of a former primary or lost replica. */
    @Says("The status of a former primary or lost replica.")
    public record FleetLeftBehind(
            @Says("The current primary of the cluster that it belongs to.")
            String primary,

            @Says("fence_pending, fenced, unverified or lost.")
            String state,

            boolean wasPrimary,
            boolean isFenced) {}
}
