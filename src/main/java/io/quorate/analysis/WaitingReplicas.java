package io.quorate.analysis;

import io.quorate.model.Instance;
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
 * a stall or a restart. A semi-sync primary commits nothing in that time. The replicas are identified from probes
 * alone, so a new leader finds them too.
 */
public final class WaitingReplicas {

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /**
     * For how long after a source's return its replicas are reconnected at short intervals. A replica that still cannot
     * connect after this time has a problem of its own.
     */
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(15);

    /** The default of {@code SOURCE_CONNECT_RETRY}. After this time a waiting replica has retried on its own. */
    private static final Duration CONNECT_RETRY = Duration.ofSeconds(60);

    private WaitingReplicas() {}

    /** One reconnect action for each waiting replica. */
    public static List<EmergencyAction> of(Topology topology, AnalysisMemory memory, Instant now) {
        List<EmergencyAction> actions = new ArrayList<>();
        for (Member replica : topology.members()) {
            if (replica.isLastCheckValid() && !replica.isReplicating() && ReplicaReport.canRetryNow(replica)) {
                topology.sourceOf(replica.key())
                        .filter(Member::isLastCheckValid)
                        .filter(source ->
                                !memory.sources().identities().changed().contains(source.key()))
                        .flatMap(source -> interval(replica, source, memory, now)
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
    private static Optional<Duration> interval(Member replica, Member source, AnalysisMemory memory, Instant now) {
        Optional<Outages> outages = memory.sources().outagesOf(source.key());
        Optional<Outages> recentOutage =
                outages.filter(latest -> now.isBefore(latest.recoveredAt().plus(RETRY_PERIOD)));
        Optional<ForcedReconnect> forced = memory.sources().reconnectOf(replica.key());
        if (recentOutage.isPresent() && forced.isPresent()) {
            return Optional.of(RETRY_INTERVAL)
                    .filter(minInterval -> forced.get().result() != ForcedReconnect.Result.CONNECTED);
        }
        StoppedReceiver stopped =
                StoppedReceiver.of(replica.instance().flatMap(Instance::channel).orElseThrow());
        if (isDowntimedOrInMaintenance(source, now)
                || isDowntimedOrInMaintenance(replica, now)
                || stopped == StoppedReceiver.MAY_HAVE_GIVEN_UP) {
            return Optional.empty();
        }
        Optional<ConnectionError> error = memory.thread(replica.key()).flatMap(IoThreadHistory::error);
        // After a stall, the replica's error must be newer than the start of the outage. Other outages skip this check,
        // because replicas notice a killed source before this node does.
        if (recentOutage
                .filter(outage -> !StallPolicy.isSilent(outage.latest())
                        || error.filter(e -> e.isKnownToBeAfter(outage.began())).isPresent())
                .isPresent()) {
            return Optional.of(RETRY_INTERVAL);
        }
        if (isBackFromRestart(source, outages, error, now)) {
            return Optional.of(RETRY_PERIOD);
        }
        return stopped == StoppedReceiver.GAVE_UP ? Optional.of(CONNECT_RETRY) : Optional.empty();
    }

    /**
     * Whether the source has restarted recently. Also true if this node saw no outage, because the restart fell between
     * two probes or this node became the leader only afterwards.
     */
    private static boolean isBackFromRestart(
            Member source, Optional<Outages> outages, Optional<ConnectionError> error, Instant now) {
        if (outages.filter(latest -> !StallPolicy.isSilent(latest.latest()))
                .filter(latest -> now.isBefore(latest.recoveredAt().plus(CONNECT_RETRY)))
                .isPresent()) {
            return true;
        }
        Instant connectedAt = error.flatMap(ConnectionError::after).orElse(now.minus(CONNECT_RETRY));
        return Restarts.mayHaveStartedAfter(source.observation(), now.minus(CONNECT_RETRY))
                && Restarts.mayHaveStartedAfter(source.observation(), connectedAt);
    }

    private static boolean isDowntimedOrInMaintenance(Member member, Instant now) {
        return member.isDowntimedAt(now) || member.annotations().isInMaintenanceAt(now);
    }
}
