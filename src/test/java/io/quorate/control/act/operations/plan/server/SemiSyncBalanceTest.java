package io.quorate.control.act.operations.plan.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.server.SemiSyncBalance.RankedReplica;
import io.quorate.control.act.operations.plan.server.SemiSyncBalance.SemiSyncChange;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.SemiSync;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SemiSyncBalanceTest {

    private static RankedReplica candidate(String host, boolean isSemiSyncEnabled, int priority) {
        return new RankedReplica(new InstanceKey(host, 3306), isSemiSyncEnabled, priority, PromotionRule.NEUTRAL);
    }

    private static SemiSyncBalance balanceOf(boolean... semiSyncEnabled) {
        List<RankedReplica> candidates = new ArrayList<>();
        for (int i = 0; i < semiSyncEnabled.length; i++) {
            candidates.add(candidate("db" + (i + 1), semiSyncEnabled[i], 10));
        }
        return SemiSyncBalance.of(candidates);
    }

    private static SemiSyncChange enable(String host) {
        return new SemiSyncChange(new InstanceKey(host, 3306), true);
    }

    private static SemiSyncChange disable(String host) {
        return new SemiSyncChange(new InstanceKey(host, 3306), false);
    }

    @Test
    void exactModeEnablesExactlyTheRequiredReplicaCount() {
        List<RankedReplica> candidates =
                new ArrayList<>(balanceOf(true, false, true, false).eligible());
        candidates.add(candidate("report", true, 0));
        assertThat(SemiSyncBalance.of(candidates).changesToEnableExactly(2))
                .containsExactly(enable("db2"), disable("db3"), disable("report"));
    }

    @Test
    void exactModeKeepsReplicasWithoutAPriorityThatCommitsDependOn() {
        assertThat(SemiSyncBalance.of(List.of(
                                candidate("db1", false, 0), candidate("db2", true, 0), candidate("db3", true, 0)))
                        .changesToEnableExactly(1))
                .containsExactly(disable("db3"));
    }

    @Test
    void changesNothingWhenTheCountIsCorrect() {
        assertThat(balanceOf(true, false, false).changesToEnableExactly(1)).isEmpty();
        assertThat(balanceOf(true, false, false).changesToEnableAtLeast(1, 1)).isEmpty();
    }

    @Test
    void atLeastModeEnablesOnlyAsManyReplicasAsNeededAndDisablesNone() {
        assertThat(balanceOf(true, true, true).changesToEnableAtLeast(1, 3)).isEmpty();
        assertThat(balanceOf(false, true, false).changesToEnableAtLeast(2, 1)).containsExactly(enable("db1"));
    }

    @Test
    void usesTheLowerOfTheClientAndEnabledReplicaCountsWhileCommitsWait() {
        assertThat(balanceOf(false, true).countSemiSyncReplicas(primarySemiSync(2, 0)))
                .isEqualTo(2);
        assertThat(balanceOf(false, true).countSemiSyncReplicas(primarySemiSync(2, 3)))
                .isEqualTo(1);
        assertThat(balanceOf(true, true).countSemiSyncReplicas(primarySemiSync(1, 3)))
                .isEqualTo(1);
    }

    private static SemiSync primarySemiSync(int clients, int waitingSessions) {
        return new SemiSync(
                true, true, true, Duration.ofHours(1), 1, true, clients, waitingSessions, false, false, 0, false);
    }

    @Test
    void enablesNothingIfThePrimaryHasEnoughSemiSyncClients() {
        assertThat(balanceOf(false, false, true, true, true).changesToEnableAtLeast(1, 3))
                .isEmpty();
        assertThat(balanceOf(false, false).changesToEnableAtLeast(1, 1)).isEmpty();
    }

    @Test
    void priorityTakesPrecedenceOverThePromotionRule() {
        List<RankedReplica> candidates = List.of(
                new RankedReplica(new InstanceKey("db1", 3306), false, 1, PromotionRule.PREFER),
                new RankedReplica(new InstanceKey("db2", 3306), false, 3, PromotionRule.MUST_NOT),
                new RankedReplica(new InstanceKey("db3", 3306), false, 2, PromotionRule.NEUTRAL));
        assertThat(SemiSyncBalance.of(candidates).eligible())
                .extracting(candidate -> candidate.key().host())
                .containsExactly("db2", "db3", "db1");
    }

    @Test
    void equalPrioritiesAreOrderedByRuleThenName() {
        List<RankedReplica> candidates = List.of(
                candidate("db2", false, 5),
                candidate("db1", false, 5),
                new RankedReplica(new InstanceKey("db3", 3306), false, 5, PromotionRule.PREFER));
        assertThat(SemiSyncBalance.of(candidates).eligible())
                .extracting(candidate -> candidate.key().host())
                .containsExactly("db3", "db1", "db2");
    }
}
