package io.quorate.supervision.peers;

import io.quorate.model.WallTime;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** How the clocks of the nodes that answer differ from this node's. Thread-safe. */
final class PeerClocks {

    /** A slower reply is not used, so a difference is accurate to half of this. */
    private static final Duration LONGEST_ROUND_TRIP = Duration.ofSeconds(1);

    /** Node clocks that differ by no more than this agree. */
    private static final Duration AGREEMENT = Duration.ofSeconds(10);

    /** Exceeds twice {@link #AGREEMENT}, so that no node both belongs to a majority and is told to follow one. */
    private static final Duration LARGEST_DEVIATION = Duration.ofSeconds(30);

    /** A node's two clocks, in milliseconds since 1970. */
    record Reading(long nodeMillis, long wallMillis) {}

    /** Both are relative to this node's own clock, so they stay valid when this node's wall clock steps. */
    private record Ahead(Duration node, Duration wall) {}

    private final InstantSource clock;
    private final Map<String, Ahead> latest = new ConcurrentHashMap<>();

    PeerClocks(InstantSource clock) {
        this.clock = clock;
    }

    Reading own() {
        Instant now = clock.instant();
        return new Reading(now.toEpochMilli(), WallTime.of(now).toEpochMilli());
    }

    /** To be called as soon as the reply has arrived. */
    void record(String node, Reading reading, Instant askedAt) {
        Duration roundTrip = Duration.between(askedAt, clock.instant());
        if (roundTrip.compareTo(LONGEST_ROUND_TRIP) <= 0) {
            long middle = askedAt.plus(roundTrip.dividedBy(2)).toEpochMilli();
            latest.put(
                    node,
                    new Ahead(
                            Duration.ofMillis(reading.nodeMillis() - middle),
                            Duration.ofMillis(reading.wallMillis() - middle)));
        }
    }

    void forget(String node) {
        latest.remove(node);
    }

    void retain(Collection<String> nodes) {
        latest.keySet().retainAll(nodes);
    }

    /** How far the node's wall clock is ahead of this node's wall clock. */
    Optional<Duration> skew(String node) {
        Reading own = own();
        return Optional.ofNullable(latest.get(node))
                .map(ahead -> ahead.wall().minusMillis(own.wallMillis() - own.nodeMillis()));
    }

    /**
     * How far this node's clock must move to agree with a majority of the voters. Empty if it is close enough, and unless
     * that majority answers, so the Raft cluster keeps its quorum while this node restarts.
     */
    Optional<Duration> correction(List<PeerNode> nodes) {
        List<PeerNode> voters = nodes.stream().filter(PeerNode::isVoter).toList();
        List<Duration> others = voters.stream()
                .flatMap(voter -> Stream.ofNullable(latest.get(voter.id())))
                .map(Ahead::node)
                .toList();
        return others.stream()
                .filter(ahead -> ahead.abs().compareTo(LARGEST_DEVIATION) > 0)
                .filter(ahead -> others.stream()
                                .filter(other -> other.minus(ahead).abs().compareTo(AGREEMENT) <= 0)
                                .count()
                        > voters.size() / 2)
                .findFirst();
    }

    /** Whether the node judges stored deadlines differently from this node. */
    boolean deviates(String node) {
        Ahead ahead = latest.get(node);
        return ahead != null && ahead.node().abs().compareTo(LARGEST_DEVIATION) > 0;
    }
}
