package io.quorate.control.diagnose.supervision.peers;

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

/**
 * Tracks how the other nodes' clocks differ from this node's clocks. Each node has two: the wall clock and the "node
 * clock". The node clock decides whether stored deadlines have passed, and does not jump when the wall clock is set.
 * Thread-safe.
 */
final class PeerClocks {

    /** Slower replies are ignored, so the error of a measured clock difference is at most half of this time. */
    private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(1);

    /** Two node clocks count as equal if they differ by no more than this. */
    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    /**
     * A node whose clock differs from the majority's by more than this must correct its clock. The value is more than
     * twice {@link #TOLERANCE}, so that a node that belongs to the majority is never told to correct its clock.
     */
    private static final Duration MAX_DEVIATION = Duration.ofSeconds(30);

    /** A node's two clocks, in milliseconds since 1970. */
    record Reading(long nodeMillis, long wallMillis) {}

    /**
     * How far another node's two clocks are ahead. Both values are relative to this node's node clock, so they stay
     * valid when this node's wall clock steps.
     */
    private record ClockOffset(Duration node, Duration wall) {}

    private final InstantSource clock;
    private final Map<String, ClockOffset> offsetsByNode = new ConcurrentHashMap<>();

    PeerClocks(InstantSource clock) {
        this.clock = clock;
    }

    Reading readOwnClocks() {
        Instant now = clock.instant();
        return new Reading(now.toEpochMilli(), WallTime.of(now).toEpochMilli());
    }

    /**
     * Records a node's clock readings. Must be called as soon as the reply has arrived, because the round trip is
     * measured here.
     */
    void record(String node, Reading reading, Instant requestedAt) {
        Duration roundTrip = Duration.between(requestedAt, clock.instant());
        if (roundTrip.compareTo(MAX_ROUND_TRIP) <= 0) {
            long midpointMillis = requestedAt.plus(roundTrip.dividedBy(2)).toEpochMilli();
            offsetsByNode.put(
                    node,
                    new ClockOffset(
                            Duration.ofMillis(reading.nodeMillis() - midpointMillis),
                            Duration.ofMillis(reading.wallMillis() - midpointMillis)));
        }
    }

    void forget(String node) {
        offsetsByNode.remove(node);
    }

    void retain(Collection<String> nodes) {
        offsetsByNode.keySet().retainAll(nodes);
    }

    /** How far the node's wall clock is ahead of this node's wall clock. */
    Optional<Duration> skew(String node) {
        Reading reading = readOwnClocks();
        return Optional.ofNullable(offsetsByNode.get(node))
                .map(clockOffset -> clockOffset.wall().minusMillis(reading.wallMillis() - reading.nodeMillis()));
    }

    /**
     * How far this node's clock must move to agree with a majority of the voters; empty if the clock is close enough.
     * Also empty unless the other nodes that answer form a majority on their own: the correction restarts this node,
     * and the Raft cluster must keep its quorum meanwhile.
     */
    Optional<Duration> correction(List<PeerNode> nodes) {
        List<PeerNode> voters = nodes.stream().filter(PeerNode::isVoter).toList();
        List<Duration> voterOffsets = voters.stream()
                .flatMap(voter -> Stream.ofNullable(offsetsByNode.get(voter.id())))
                .map(ClockOffset::node)
                .toList();
        return voterOffsets.stream()
                .filter(offset -> offset.abs().compareTo(MAX_DEVIATION) > 0)
                .filter(offset -> voterOffsets.stream()
                                .filter(otherOffset ->
                                        otherOffset.minus(offset).abs().compareTo(TOLERANCE) <= 0)
                                .count()
                        > voters.size() / 2)
                .findFirst();
    }

    /**
     * Whether the node's clock differs so much from this node's clock that the two disagree on whether stored deadlines
     * have passed.
     */
    boolean hasExcessiveOffset(String node) {
        ClockOffset clockOffset = offsetsByNode.get(node);
        return clockOffset != null && clockOffset.node().abs().compareTo(MAX_DEVIATION) > 0;
    }
}
