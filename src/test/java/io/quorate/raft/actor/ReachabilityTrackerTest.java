package io.quorate.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReachabilityTrackerTest {

    private static final NodeId ONE = new NodeId("n1");
    private static final NodeId TWO = new NodeId("n2");

    private final Map<NodeId, Long> lastHeard = new HashMap<>();
    private final ReachabilityTracker reachabilityTracker = new ReachabilityTracker();

    private static long seconds(long count) {
        return Duration.ofSeconds(count).toNanos();
    }

    private List<ReachabilityTracker.ReachabilityChange> checkAt(long at, NodeId... members) {
        return reachabilityTracker.check(
                Set.of(members),
                node -> lastHeard.containsKey(node) ? OptionalLong.of(lastHeard.get(node)) : OptionalLong.empty(),
                seconds(at));
    }

    @Test
    void aMemberIsReportedOnceWhenUnreachableAndOnceWhenReachableAgain() {
        lastHeard.put(ONE, seconds(105));
        assertThat(checkAt(119, ONE)).isEmpty();
        assertThat(checkAt(120, ONE))
                .containsExactly(new ReachabilityTracker.ReachabilityChange(ONE, true, Duration.ofSeconds(15)));
        assertThat(checkAt(300, ONE)).isEmpty();
        lastHeard.put(ONE, seconds(305));
        assertThat(checkAt(306, ONE))
                .containsExactly(new ReachabilityTracker.ReachabilityChange(ONE, false, Duration.ofSeconds(200)));
        assertThat(checkAt(307, ONE)).isEmpty();
    }

    @Test
    void theTimeoutStartsAtJoinTimeIfAMemberNeverSentAMessage() {
        assertThat(checkAt(100, ONE)).isEmpty();
        assertThat(checkAt(114, ONE, TWO)).isEmpty();
        assertThat(checkAt(115, ONE, TWO))
                .containsExactly(new ReachabilityTracker.ReachabilityChange(ONE, true, Duration.ofSeconds(15)));
        assertThat(checkAt(129, ONE, TWO))
                .containsExactly(new ReachabilityTracker.ReachabilityChange(TWO, true, Duration.ofSeconds(15)));
    }

    @Test
    void aRemovedMemberIsNotReported() {
        assertThat(checkAt(100, ONE)).isEmpty();
        assertThat(checkAt(115, ONE)).hasSize(1);
        assertThat(checkAt(116)).isEmpty();
        lastHeard.put(ONE, seconds(117));
        assertThat(checkAt(118, ONE)).isEmpty();
    }
}
