package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.LeaderCheckHistory.Check;
import io.quorate.app.cluster.LeaderCheckHistory.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderCheckHistoryTest {

    @Test
    void reportsALeaderClaimBetweenTwoClaimsOfAnotherNode() {
        Check earlierClaim = leaderCheck(0, 10, 11);
        Check laterClaim = leaderCheck(0, 20, 21);
        Check conflictingClaim = leaderCheck(1, 12, 19);

        assertThat(history(List.of(earlierClaim, laterClaim), List.of(followerCheck(1, 1, 2), conflictingClaim))
                        .firstViolation())
                .contains(new Violation(earlierClaim, laterClaim, conflictingClaim));
    }

    @Test
    void acceptsALeaderChange() {
        assertThat(history(
                                List.of(leaderCheck(0, 10, 11), followerCheck(0, 20, 21), followerCheck(0, 30, 31)),
                                List.of(followerCheck(1, 10, 11), leaderCheck(1, 19, 22), leaderCheck(1, 30, 31)))
                        .firstViolation())
                .isEmpty();
    }

    @Test
    void acceptsOverlappingLeaderClaims() {
        assertThat(history(List.of(leaderCheck(0, 10, 13), leaderCheck(0, 20, 21)), List.of(leaderCheck(1, 12, 18)))
                        .firstViolation())
                .as("node 0 may have evaluated its first check after node 1 evaluated its own")
                .isEmpty();
        assertThat(history(List.of(leaderCheck(0, 10, 11), leaderCheck(0, 15, 21)), List.of(leaderCheck(1, 12, 18)))
                        .firstViolation())
                .as("node 0 may have evaluated its second check before node 1 evaluated its own")
                .isEmpty();
    }

    @Test
    void acceptsAClaimWhenTheOtherNodeDeniedLeadershipInBetween() {
        assertThat(history(
                                List.of(leaderCheck(0, 10, 11), followerCheck(0, 14, 15), leaderCheck(0, 20, 21)),
                                List.of(leaderCheck(1, 12, 13)))
                        .firstViolation())
                .isEmpty();
    }

    @Test
    void measuresTheLongestTimeWithoutALeader() {
        LeaderCheckHistory history = history(
                List.of(leaderCheck(0, 10, 11), followerCheck(0, 20, 21)),
                List.of(leaderCheck(1, 90, 95), leaderCheck(1, 99, 100)));
        assertThat(history.longestLeaderlessNanos()).isEqualTo(84);
        assertThat(history.leaderClaimCount()).isEqualTo(3);
    }

    private static LeaderCheckHistory history(List<Check> firstNodeChecks, List<Check> secondNodeChecks) {
        return new LeaderCheckHistory(List.of(firstNodeChecks, secondNodeChecks));
    }

    private static Check leaderCheck(int node, long callNanos, long returnNanos) {
        return new Check(node, callNanos, returnNanos, true);
    }

    private static Check followerCheck(int node, long callNanos, long returnNanos) {
        return new Check(node, callNanos, returnNanos, false);
    }
}
