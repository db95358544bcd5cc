package io.quorate.control.diagnose.analysis;

import io.quorate.model.Member;
import io.quorate.model.Restarts;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds replicas that are waiting for their next connection retry, or have given up, although their source is back from
 * a stall or a restart. A semi-sync primary cannot commit until they reconnect. The replicas are identified from probes
 * alone, so a new leader finds them too.
 */
public final class WaitingReplicas {

    private static final Duration FAST_RETRY_INTERVAL = Duration.ofSeconds(1);

    /**
     * The period after a source becomes reachable again during which its replicas are reconnected at short intervals.
     * A replica that still cannot connect after this period has a problem of its own.
     */
    private static final Duration FAST_RETRY_PERIOD = Duration.ofSeconds(15);

    /** The default of {@code SOURCE_CONNECT_RETRY}. After this time a waiting replica has retried on its own. */
    private static final Duration DEFAULT_CONNECT_RETRY = Duration.ofSeconds(60);

    private WaitingReplicas() {}

    /** One reconnect action for each waiting replica. */
    public static List<EmergencyAction> of(Topology topology, AnalysisMemory memory, Instant now) {
        List<EmergencyAction> actions = new ArrayList<>();
        for (Member replica : topology.members()) {
            if (replica.isLastCheckValid() && !replica.isReplicating() && ReplicaReport.canRetryNow(replica)) {
                topology.sourceOf(replica.key())
                        .filter(Member::isLastCheckValid)
                        .filter(source -> !memory.sourceHistory()
                                .identities()
                                .changedPrimaries()
                                .contains(source.key()))
                        .flatMap(source -> reconnectInterval(replica, source, memory, now)
                                .map(minInterval -> new EmergencyAction(
                                        EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS,
                                        List.of(replica.key()),
                                        source.key(),
                                        minInterval,
                                        source.key() + " is reachable again")))
                        .ifPresent(actions::add);
            }
        }
        return actions;
    }

    /** The minimum interval between reconnects; empty if the replica should not be reconnected. */
    private static Optional<Duration> reconnectInterval(
            Member replica, Member source, AnalysisMemory memory, Instant now) {
        Optional<Outages> outages = memory.sourceHistory().outagesOf(source.key());
        Optional<Outages> recentOutage = outages.filter(
                sourceOutages -> now.isBefore(sourceOutages.recoveredAt().plus(FAST_RETRY_PERIOD)));
        Optional<ForcedReconnect> forcedReconnect = memory.sourceHistory().reconnectOf(replica.key());
        if (recentOutage.isPresent() && forcedReconnect.isPresent()) {
            return Optional.of(FAST_RETRY_INTERVAL)
                    .filter(minInterval -> forcedReconnect.get().result() != ForcedReconnect.Result.CONNECTED);
        }
        IoThreadStopReason stopReason = IoThreadStopReason.of(replica.channel().orElseThrow());
        if (isDowntimedOrInMaintenance(source, now)
                || isDowntimedOrInMaintenance(replica, now)
                || stopReason == IoThreadStopReason.RETRIES_PROBABLY_EXHAUSTED) {
            return Optional.empty();
        }
        Optional<ConnectionError> error = memory.ioThreadHistory(replica.key()).flatMap(IoThreadHistory::error);
        // After a stall, the replica's error must be newer than the start of the outage. Other outages skip this check,
        // because replicas notice a killed source before this node does.
        if (recentOutage
                .filter(outage -> !StallPolicy.hasTimedOut(outage.latestFailedProbe())
                        || error.filter(e -> e.isKnownToBeAfter(outage.latestOutageStart()))
                                .isPresent())
                .isPresent()) {
            return Optional.of(FAST_RETRY_INTERVAL);
        }
        if (hasRestartedRecently(source, outages, error, now)) {
            return Optional.of(FAST_RETRY_PERIOD);
        }
        return stopReason == IoThreadStopReason.RETRIES_EXHAUSTED
                ? Optional.of(DEFAULT_CONNECT_RETRY)
                : Optional.empty();
    }

    /**
     * Whether the source has restarted recently. The restart is detected even if this node saw no outage, which happens
     * when the restart falls between two probes, or when this node becomes the leader only afterwards.
     */
    private static boolean hasRestartedRecently(
            Member source, Optional<Outages> outages, Optional<ConnectionError> error, Instant now) {
        if (outages.filter(sourceOutages -> !StallPolicy.hasTimedOut(sourceOutages.latestFailedProbe()))
                .filter(sourceOutages ->
                        now.isBefore(sourceOutages.recoveredAt().plus(DEFAULT_CONNECT_RETRY)))
                .isPresent()) {
            return true;
        }
        Instant connectedAt =
                error.flatMap(ConnectionError::lastProbeWithoutError).orElse(now.minus(DEFAULT_CONNECT_RETRY));
        return Restarts.mayHaveStartedAfter(source.observation(), now.minus(DEFAULT_CONNECT_RETRY))
                && Restarts.mayHaveStartedAfter(source.observation(), connectedAt);
    }

    private static boolean isDowntimedOrInMaintenance(Member member, Instant now) {
        return member.isDowntimedAt(now) || member.annotations().isInMaintenanceAt(now);
    }
}
