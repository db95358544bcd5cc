package io.quorate.analysis;

import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds replicas that a stall or a forced reconnect left waiting out their connect retry although their source is back. A
 * semi-sync primary commits nothing in that time. Probes alone identify them, so a new leader finds them too.
 */
public final class WaitingReplicas {

    private static final Duration RETRY_EVERY = Duration.ofSeconds(1);

    /** A replica that cannot connect within this time of its source's return has a problem of its own. */
    private static final Duration RETRY_FOR = Duration.ofSeconds(15);

    private WaitingReplicas() {}

    /** One reconnect for each such replica. */
    public static List<EmergencyAction> of(Topology topology, AnalysisMemory memory, Instant now) {
        List<EmergencyAction> actions = new ArrayList<>();
        memory.sources()
                .outages()
                .forEach((key, outages) -> topology.member(key)
                        .filter(source -> source.isLastCheckValid()
                                && now.isBefore(outages.backAt().plus(RETRY_FOR))
                                && !memory.sources().identities().changed().contains(key))
                        .ifPresent(source -> topology.replicasOf(key).stream()
                                .filter(replica -> isLeftWaiting(replica, source, outages, memory, now))
                                .forEach(replica -> actions.add(new EmergencyAction(
                                        EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS,
                                        List.of(replica.key()),
                                        key,
                                        RETRY_EVERY,
                                        key + " is reachable again")))));
        return actions;
    }

    private static boolean isLeftWaiting(
            Member replica, Member source, Outages outages, AnalysisMemory memory, Instant now) {
        if (!replica.isLastCheckValid() || !Witness.canRetryNow(replica)) {
            return false;
        }
        Optional<ForcedReconnect> forced = memory.sources().reconnectOf(replica.key());
        if (forced.isPresent()) {
            return forced.get().result() != ForcedReconnect.Result.CONNECTED;
        }
        return StallPolicy.isSilent(outages.latest())
                && !source.isDowntimedAt(now)
                && !source.annotations().isInMaintenanceAt(now)
                && memory.thread(replica.key())
                        .flatMap(ThreadHistory::error)
                        .filter(error -> error.isKnownToFollow(outages.began()))
                        .isPresent();
    }
}
