package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.LeaderCheckHistory.Check;
import io.quorate.cluster.LeaderCheckHistory.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderAnswersTest {

    @Test
    void reportsALeaderClaimBetweenTwoClaimsOfAnotherNode() {
        Check before = yes(0, 10, 11);
        Check after = yes(0, 20, 21);
        Check between = yes(1, 12, 19);

        assertThat(answers(List.of(before, after), List.of(no(1, 1, 2), between))
                        .firstViolation())
                .contains(new Violation(before, after, between));
    }

    @Test
    void acceptsALeaderChange() {
        assertThat(answers(
                                List.of(yes(0, 10, 11), no(0, 20, 21), no(0, 30, 31)),
                                List.of(no(1, 10, 11), yes(1, 19, 22), yes(1, 30, 31)))
                        .firstViolation())
                .isEmpty();
    }

    @Test
    void acceptsOverlappingLeaderClaims() {
        assertThat(answers(List.of(yes(0, 10, 13), yes(0, 20, 21)), List.of(yes(1, 12, 18)))
                        .firstViolation())
                .as("node 0 may have evaluated its first check after node 1 evaluated its own")
                .isEmpty();
        assertThat(answers(List.of(yes(0, 10, 11), yes(0, 15, 21)), List.of(yes(1, 12, 18)))
                        .firstViolation())
                .as("node 0 may have evaluated its second check before node 1 evaluated its own")
                .isEmpty();
    }

    @Test
    void acceptsAClaimWhenTheOtherNodeDeniedLeadershipInBetween() {
        assertThat(answers(List.of(yes(0, 10, 11), no(0, 14, 15), yes(0, 20, 21)), List.of(yes(1, 12, 13)))
                        .firstViolation())
                .isEmpty();
    }

    @Test
    void measuresTheLongestTimeWithoutALeader() {
        LeaderCheckHistory answers =
                answers(List.of(yes(0, 10, 11), no(0, 20, 21)), List.of(yes(1, 90, 95), yes(1, 99, 100)));
        assertThat(answers.longestGap()).isEqualTo(84);
        assertThat(answers.positiveCount()).isEqualTo(3);
    }

    private static LeaderCheckHistory answers(List<Check> first, List<Check> second) {
        return new LeaderCheckHistory(List.of(first, second));
    }

    private static Check yes(int node, long call, long returned) {
        return new Check(node, call, returned, true);
    }

    private static Check no(int node, long call, long returned) {
        return new Check(node, call, returned, false);
    }
}
