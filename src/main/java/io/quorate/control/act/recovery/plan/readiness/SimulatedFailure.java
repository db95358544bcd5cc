package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Builds the topology as it would be if one server were certainly dead: the server has refused connections for a long
 * time, and each connected replica has lost its connection. Replicas that are stopped, have another error or are
 * unreachable give no new evidence.
 */
final class SimulatedFailure {

    /** Longer than any realistic confirmation window. */
    private static final Duration FAILURE_AGE = Duration.ofDays(30);

    /**
     * A failover of a lossless cluster is refused if a replica may have started after the primary's last probe. It
     * probes the replicas again, and a start time computed from the rounded uptime can then be this much later.
     */
    private static final Duration START_TIME_ERROR = Duration.ofSeconds(4);

    private static final int FAILED_ATTEMPTS = 1_000_000;

    private static final ProbeFailure REFUSED =
            new ProbeFailure(ProbeFailure.Kind.REFUSED, "connection refused", false);
    private static final ReplicationError CONNECTION_ERROR = new ReplicationError(2003, "connection refused");

    private SimulatedFailure() {}

    /**
     * Simulates the failure of the given server.
     *
     * @param hasLagQuery whether replicas report their lag through a query that works without the source
     */
    static Topology of(InstanceKey deadServer, Topology topology, boolean hasLagQuery, Instant now) {
        return Topology.of(
                topology.name(),
                topology.members().stream()
                        .map(member -> member.key().equals(deadServer)
                                ? failedObservation(member, now)
                                : withSourceLost(member, deadServer, hasLagQuery))
                        .toList(),
                key -> topology.member(key).map(Member::annotations).orElse(Annotations.NONE));
    }

    private static Observation failedObservation(Member member, Instant now) {
        Observation observation = member.observation();
        Duration margin =
                Acknowledgers.of(member).filter(Acknowledgers::isGuaranteed).isPresent()
                        ? START_TIME_ERROR
                        : Duration.ZERO;
        return new Observation(
                observation.key(),
                observation.instance(),
                Optional.of(now),
                Optional.of(now),
                observation.lastSeen().map(probedAt -> probedAt.minus(margin)),
                false,
                Optional.of(REFUSED),
                Optional.of(now.minus(FAILURE_AGE)),
                FAILED_ATTEMPTS,
                observation.latency());
    }

    private static Observation withSourceLost(Member member, InstanceKey deadServer, boolean hasLagQuery) {
        Observation observation = member.observation();
        return observation
                .instance()
                .map(i -> observation.withInstance(withSourceLost(i, deadServer, hasLagQuery)))
                .orElse(observation);
    }

    private static Instance withSourceLost(Instance replica, InstanceKey deadServer, boolean hasLagQuery) {
        boolean isDirectReplica =
                replica.channels().stream().anyMatch(channel -> channel.source().equals(deadServer));
        if (!isDirectReplica) {
            return replica;
        }
        Instance disconnected = replica.withChannels(replica.channels().stream()
                .map(channel -> channel.source().equals(deadServer) ? withSourceLost(channel) : channel)
                .toList());
        // If the lag query is not set or has failed, the lag comes from the channel's status, which shows no lag once
        // the source is gone.
        boolean hasLagFromQuery = hasLagQuery
                && !replica.impairments().queryErrors().containsKey(ClassificationKeys.REPLICATION_LAG_QUERY.name());
        return hasLagFromQuery ? disconnected : disconnected.withLag(ReplicationLag.UNKNOWN);
    }

    private static ReplicationChannel withSourceLost(ReplicationChannel channel) {
        boolean wouldNoticeFailure = channel.ioThread() != ThreadState.STOPPED
                && (channel.ioThread().isRunning() || !channel.ioError().isPresent());
        return wouldNoticeFailure ? channel.withConnectionError(CONNECTION_ERROR) : channel;
    }
}
