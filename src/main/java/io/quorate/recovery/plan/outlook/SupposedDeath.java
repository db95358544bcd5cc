package io.quorate.recovery.plan.outlook;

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
import io.quorate.settings.ClassificationKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A cluster as it would look once one of its servers was dead beyond doubt: it has refused connections for a long time, and
 * each replica that was connected to it has lost it. Replicas that somebody stopped, that suffer from another error or that
 * do not answer stay as they are: they would notice nothing.
 */
final class SupposedDeath {

    /** Longer than anybody waits before a failure counts. */
    private static final Duration LONG_AGO = Duration.ofDays(30);

    private static final int MANY_ATTEMPTS = 1_000_000;

    private static final ProbeFailure REFUSED =
            new ProbeFailure(ProbeFailure.Kind.REFUSED, "connection refused", false);
    private static final ReplicationError LOST = new ReplicationError(2003, "connection refused");

    private SupposedDeath() {}

    /** @param asksForLag whether replicas tell their lag by a query that needs no source */
    static Topology of(InstanceKey dead, Topology topology, boolean asksForLag, Instant now) {
        return Topology.of(
                topology.name(),
                topology.members().stream()
                        .map(member ->
                                member.key().equals(dead) ? failed(member, now) : bereft(member, dead, asksForLag))
                        .toList(),
                key -> topology.member(key).map(Member::annotations).orElse(Annotations.NONE));
    }

    private static Observation failed(Member member, Instant now) {
        Observation seen = member.observation();
        return new Observation(
                seen.key(),
                seen.instance(),
                Optional.of(now),
                Optional.of(now),
                seen.lastSeen(),
                false,
                Optional.of(REFUSED),
                Optional.of(now.minus(LONG_AGO)),
                MANY_ATTEMPTS,
                seen.latency());
    }

    private static Observation bereft(Member member, InstanceKey dead, boolean asksForLag) {
        Observation seen = member.observation();
        return seen.instance().map(i -> seen.with(bereft(i, dead, asksForLag))).orElse(seen);
    }

    private static Instance bereft(Instance replica, InstanceKey dead, boolean asksForLag) {
        boolean isBelow =
                replica.channels().stream().anyMatch(channel -> channel.source().equals(dead));
        if (!isBelow) {
            return replica;
        }
        Instance cutOff = replica.withChannels(replica.channels().stream()
                .map(channel -> channel.source().equals(dead) ? bereft(channel) : channel)
                .toList());
        // Without an answer to the query, the lag is the channel's, which is unknown once the source is gone.
        boolean isAnswered = asksForLag
                && !replica.hindrances().unanswered().containsKey(ClassificationKeys.REPLICATION_LAG_QUERY.name());
        return isAnswered ? cutOff : cutOff.withLag(ReplicationLag.UNKNOWN);
    }

    private static ReplicationChannel bereft(ReplicationChannel channel) {
        boolean wouldNotice = channel.ioThread() != ThreadState.STOPPED
                && (channel.ioThread().isRunning() || !channel.ioError().isPresent());
        return wouldNotice ? channel.losingSource(LOST) : channel;
    }
}
