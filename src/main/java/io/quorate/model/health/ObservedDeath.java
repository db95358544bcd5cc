package io.quorate.model.health;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The evidence that a primary's process ended while a semi-sync replica was still connected, so that no commit was left waiting on
 * a running server. A primary that merely stops answering gives no such evidence: it may be cut off, and end its waits later.
 */
public final class ObservedDeath {

    /** A replica notices a closed connection before this node does. */
    private static final Duration MAX_LEAD = Duration.ofSeconds(1);

    /** Shorter than the five seconds after which a replica that has noticed nothing is forced to reconnect. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(4);

    private ObservedDeath() {}

    /**
     * When the primary closed its connections to both this node and a semi-sync replica.
     *
     * @param maxProbeAge a longer gap after the last successful probe can hide an earlier outage
     */
    public static Optional<Instant> of(Topology topology, InstanceKey primary, Duration maxProbeAge) {
        Observation last = topology.member(primary).map(Member::observation).orElse(null);
        if (last == null
                || last.instance()
                        .filter(server -> !server.semiSync().hasTooFewReplicas())
                        .isEmpty()) {
            return Optional.empty();
        }
        return last.continuity()
                .refusedSince()
                .filter(at -> last.lastSeen()
                        .filter(seenAt -> seenAt.plus(maxProbeAge).isAfter(at))
                        .isPresent())
                .filter(at ->
                        topology.replicasOf(primary).stream().anyMatch(replica -> wasDisconnectedAt(replica, at)));
    }

    private static boolean wasDisconnectedAt(Member replica, Instant moment) {
        return SemiSyncCluster.semiSync(replica).mayAcknowledge()
                && replica.channel()
                        .map(ReplicationChannel::ioError)
                        .filter(error -> error.isLostConnection() && !error.isConnectTimeout())
                        .isPresent()
                && replica.observation()
                        .continuity()
                        .sourceLostAt()
                        .filter(at -> at.isAfter(moment.minus(MAX_LEAD)) && at.isBefore(moment.plus(MAX_DELAY)))
                        .isPresent();
    }
}
