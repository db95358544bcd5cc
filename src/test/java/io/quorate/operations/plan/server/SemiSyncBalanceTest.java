package io.quorate.operations.plan.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.SemiSync;
import io.quorate.operations.plan.server.SemiSyncBalance.Candidate;
import io.quorate.operations.plan.server.SemiSyncBalance.Switch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SemiSyncBalanceTest {

    private static Candidate candidate(String host, boolean isOn, int priority) {
        return new Candidate(new InstanceKey(host, 3306), isOn, priority, PromotionRule.NEUTRAL);
    }

    private static SemiSyncBalance balanceOf(boolean... semiSyncEnabled) {
        List<Candidate> candidates = new ArrayList<>();
        for (int i = 0; i < semiSyncEnabled.length; i++) {
            candidates.add(candidate("db" + (i + 1), semiSyncEnabled[i], 10));
        }
        return SemiSyncBalance.of(candidates);
    }

    private static Switch on(String host) {
        return new Switch(new InstanceKey(host, 3306), true);
    }

    private static Switch off(String host) {
        return new Switch(new InstanceKey(host, 3306), false);
    }

    @Test
    void exactModeEnablesExactlyTheRequiredReplicaCount() {
        List<Candidate> candidates =
                new ArrayList<>(balanceOf(true, false, true, false).eligible());
        candidates.add(candidate("report", true, 0));
        assertThat(SemiSyncBalance.of(candidates).switchesForExactly(2))
                .containsExactly(on("db2"), off("db3"), off("report"));
    }

    @Test
    void switchesNothingWhenTheCountIsCorrect() {
        assertThat(balanceOf(true, false, false).switchesForExactly(1)).isEmpty();
        assertThat(balanceOf(true, false, false).switchesForAtLeast(1, 1)).isEmpty();
    }

    @Test
    void atLeastModeOnlyEnablesMissingReplicas() {
        assertThat(balanceOf(true, true, true).switchesForAtLeast(1, 3)).isEmpty();
        assertThat(balanceOf(false, true, false).switchesForAtLeast(2, 1)).containsExactly(on("db1"));
    }

    @Test
    void distrustsThePrimarysClientCountWhileCommitsWait() {
        assertThat(balanceOf(false, true).countSemiSyncReplicas(primary(2, 0))).isEqualTo(2);
        assertThat(balanceOf(false, true).countSemiSyncReplicas(primary(2, 3))).isEqualTo(1);
        assertThat(balanceOf(true, true).countSemiSyncReplicas(primary(1, 3))).isEqualTo(1);
    }

    private static SemiSync primary(int clients, int waitingSessions) {
        return new SemiSync(
                true, true, true, Duration.ofHours(1), 1, true, clients, waitingSessions, false, false, 0, false);
    }

    @Test
    void enablesNothingIfThePrimaryHasEnoughSemiSyncClients() {
        assertThat(balanceOf(false, false, true, true, true).switchesForAtLeast(1, 3))
                .isEmpty();
        assertThat(balanceOf(false, false).switchesForAtLeast(1, 1)).isEmpty();
    }

    @Test
    void priorityTakesPrecedenceOverThePromotionRule() {
        List<Candidate> candidates = List.of(
                new Candidate(new InstanceKey("db1", 3306), false, 1, PromotionRule.PREFER),
                new Candidate(new InstanceKey("db2", 3306), false, 3, PromotionRule.MUST_NOT),
                new Candidate(new InstanceKey("db3", 3306), false, 2, PromotionRule.NEUTRAL));
        assertThat(SemiSyncBalance.of(candidates).eligible())
                .extracting(c -> c.key().host())
                .containsExactly("db2", "db3", "db1");
    }

    @Test
    void equalPrioritiesAreOrderedByRuleThenName() {
        List<Candidate> candidates = List.of(
                candidate("db2", false, 5),
                candidate("db1", false, 5),
                new Candidate(new InstanceKey("db3", 3306), false, 5, PromotionRule.PREFER));
        assertThat(SemiSyncBalance.of(candidates).eligible())
                .extracting(c -> c.key().host())
                .containsExactly("db3", "db1", "db2");
    }
}
