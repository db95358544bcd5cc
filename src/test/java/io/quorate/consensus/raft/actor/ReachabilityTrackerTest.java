package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReachabilityTrackerTest {

    private static final NodeId NODE_1 = new NodeId("n1");
    private static final NodeId NODE_2 = new NodeId("n2");

    private final Map<NodeId, Long> lastContactNanos = new HashMap<>();
    private final ReachabilityTracker reachabilityTracker = new ReachabilityTracker();

    private static long secondsAsNanos(long count) {
        return Duration.ofSeconds(count).toNanos();
    }

    private List<ReachabilityTracker.ReachabilityChange> checkAt(long nowSeconds, NodeId... members) {
        return reachabilityTracker.check(
                Set.of(members),
                node -> lastContactNanos.containsKey(node)
                        ? OptionalLong.of(lastContactNanos.get(node))
                        : OptionalLong.empty(),
                secondsAsNanos(nowSeconds));
    }

    @Test
    void aMemberIsReportedOnceWhenUnreachableAndOnceWhenReachableAgain() {
        lastContactNanos.put(NODE_1, secondsAsNanos(105));
        assertThat(checkAt(119, NODE_1)).isEmpty();
        assertThat(checkAt(120, NODE_1))
                .containsExactly(new ReachabilityTracker.ReachabilityChange(
                        NODE_1, /* isUnreachable= */ true, Duration.ofSeconds(15)));
        assertThat(checkAt(300, NODE_1)).isEmpty();
        lastContactNanos.put(NODE_1, secondsAsNanos(305));
        assertThat(checkAt(306, NODE_1))
                .containsExactly(new ReachabilityTracker.ReachabilityChange(
                        NODE_1, /* isUnreachable= */ false, Duration.ofSeconds(200)));
        assertThat(checkAt(307, NODE_1)).isEmpty();
    }

    @Test
    void theTimeoutStartsAtJoinTimeIfAMemberNeverSentAMessage() {
        assertThat(checkAt(100, NODE_1)).isEmpty();
        assertThat(checkAt(114, NODE_1, NODE_2)).isEmpty();
        assertThat(checkAt(115, NODE_1, NODE_2))
                .containsExactly(new ReachabilityTracker.ReachabilityChange(
                        NODE_1, /* isUnreachable= */ true, Duration.ofSeconds(15)));
        assertThat(checkAt(129, NODE_1, NODE_2))
                .containsExactly(new ReachabilityTracker.ReachabilityChange(
                        NODE_2, /* isUnreachable= */ true, Duration.ofSeconds(15)));
    }

    @Test
    void aRemovedMemberIsNotReported() {
        assertThat(checkAt(100, NODE_1)).isEmpty();
        assertThat(checkAt(115, NODE_1)).hasSize(1);
        assertThat(checkAt(116)).isEmpty();
        lastContactNanos.put(NODE_1, secondsAsNanos(117));
        assertThat(checkAt(118, NODE_1)).isEmpty();
    }
}
