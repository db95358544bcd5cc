package io.quorate.control.act.recovery.plan.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import org.junit.jupiter.api.Test;

/** Tests how candidates are ranked. In {@code SIX_REPLICAS}, a higher number in the name means more transactions. */
class CandidateOrderTest {

    private static final String SIX_REPLICAS = """
            db1 primary refused
            + i710 gtid=1-710
            + i720 gtid=1-720
            + i730 gtid=1-730
            + i810 gtid=1-810
            + i820 gtid=1-820
            + i830 gtid=1-830
            """;

    @Test
    void promotesTheMostAdvancedReplicaAndRepointsTheOthers() {
        RecoveryPlan plan = plan(SIX_REPLICAS);
        assertThat(plan.successor()).isEqualTo(key("i830"));
        assertThat(plan.repointing().servers()).hasSize(5);
        assertThat(plan.lostReplicas()).isEmpty();
    }

    @Test
    void skipsAReplicaThatDoesNotLogReplicatedTransactions() {
        RecoveryPlan plan =
                plan(SIX_REPLICAS.replace("i830", "i830 no-log-updates").replace("i820", "i820 no-binlog"));
        assertThat(plan.successor()).isEqualTo(key("i810"));
        assertThat(plan.lostReplicas().keySet()).containsExactly(key("i820"), key("i830"));
        assertThat(plan.repointing().servers()).hasSize(3);
        assertThat(plan.lossDescriptions())
                .containsExactly(
                        "20 transactions that i830:3306 received cannot be copied from it and will stay"
                                + " only there: 00000000-0000-0000-0000-000000000001:811-830",
                        "10 transactions that i820:3306 received cannot be copied from it and will stay"
                                + " only there: 00000000-0000-0000-0000-000000000001:811-820");
    }

    @Test
    void skipsAReplicaWithANewerVersionThanTheMajority() {
        RecoveryPlan plan = plan("* version=5.6.40\n"
                + SIX_REPLICAS.replace("i830 gtid=1-830", "i830 gtid=1-820 version=5.7.22 rule=prefer"));
        assertThat(plan.successor()).isEqualTo(key("i820"));
        assertThat(plan.lostReplicas()).isEmpty();
    }

    @Test
    void replicasWithAnOlderVersionAreLostWhenTheMajorityRunsANewerVersion() {
        RecoveryPlan plan = plan("* version=5.7.22\n"
                + SIX_REPLICAS.replace("i710", "i710 version=5.6.40").replace("i720", "i720 version=5.6.40"));
        assertThat(plan.successor()).isEqualTo(key("i830"));
        assertThat(plan.lostReplicas().keySet()).containsExactly(key("i710"), key("i720"));
        assertThat(plan.lostReplicas().get(key("i710"))).isEqualTo("i710:3306 (5.6) is older than i830:3306 (5.7)");
    }

    @Test
    void prefersTheOlderVersionWhenVersionsAreEvenlySplit() {
        String evenSplit = SIX_REPLICAS
                .replace("1-730", "1-830")
                .replace("i830", "i830 version=5.7.22")
                .replace("i820", "i820 version=5.7.22")
                .replace("i810", "i810 version=5.7.22");
        assertThat(plan("* version=5.6.40\n" + evenSplit).successor()).isEqualTo(key("i730"));
    }

    @Test
    void prefersStatementFormatWhenBinlogFormatsAreEvenlySplit() {
        String evenSplit = SIX_REPLICAS
                .replace("1-730", "1-830")
                .replace("i830", "i830 format=ROW")
                .replace("i820", "i820 format=ROW")
                .replace("i810", "i810 format=ROW");
        assertThat(plan("* format=STATEMENT\n" + evenSplit).successor()).isEqualTo(key("i730"));
    }

    @Test
    void neverPromotesAReplicaWithRuleMustNot() {
        RecoveryPlan plan = plan(SIX_REPLICAS.replace("i830", "i830 rule=must_not"));
        assertThat(plan.successor()).isEqualTo(key("i820"));
        assertThat(plan.lostReplicas()).isEmpty();
        assertThat(plan.verdicts())
                .extracting(CandidateVerdict::describe)
                .contains("i830:3306 is not promoted: its promotion rule is must_not");
    }

    @Test
    void ranksReplicationProgressAboveThePromotionRule() {
        String topologyText = SIX_REPLICAS.replace("i830", "i830 rule=prefer_not");
        CandidateSet candidateSet = candidates(topologyText);
        assertThat(CandidateOrder.sort(candidateSet, Plans.failure(topologyText)))
                .first()
                .extracting(Candidate::key)
                .isEqualTo(key("i830"));
    }

    @Test
    void thePromotionRuleBreaksATieInProgress() {
        String equalProgress = """
                db1 primary refused
                + a rule=prefer_not
                + b rule=neutral
                + c rule=prefer
                + d rule=must
                """;
        assertThat(plan(equalProgress).successor()).isEqualTo(key("d"));
        assertThat(plan(equalProgress.replace("+ d rule=must\n", "")).successor())
                .isEqualTo(key("c"));
        assertThat(plan("db1 primary refused\n+ a rule=prefer_not\n+ b").successor())
                .isEqualTo(key("b"));
    }

    @Test
    void theOlderVersionAndTheSameDataCenterBreakATie() {
        assertThat(
                        plan("db1 primary refused\n+ a version=8.0.31\n+ b version=5.7.22\n+ c version=8.0.31\n+ d version=5.7.22")
                                .successor())
                .isEqualTo(key("b"));
        assertThat(plan("db1 primary refused dc=ny\n+ a dc=sf\n+ b dc=ny").successor())
                .isEqualTo(key("b"));
    }

    private static RecoveryPlan plan(String topologyText) {
        return Plans.plan(topologyText, RecoveryPolicy.DEFAULT);
    }

    private static CandidateSet candidates(String topologyText) {
        return Plans.candidates(topologyText);
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }
}
