package io.quorate.control.act.recovery.plan.failover;

import static io.quorate.control.act.operations.plan.OperationPolicyFixtures.withPseudoGtid;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withOtherFailuresPolicy;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withRefuseKnownDataLoss;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidPattern;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidSettings;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.Preparation;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Failover of a dead primary whose replicas use file and position replication. */
class WithoutGtidTest {

    private static final PseudoGtidSettings PSEUDO_GTID =
            new PseudoGtidSettings(PseudoGtidPattern.ofSubstring("_pseudo_gtid_", "asc:"), List.of(), 100);
    private static final RecoveryPolicy WITHOUT_PSEUDO_GTID = RecoveryPolicy.DEFAULT;
    private static final RecoveryPolicy WITH_PSEUDO_GTID = withOtherFailuresPolicy(
            RecoveryPolicy.DEFAULT,
            new RecoveryPolicy.OtherFailures(true, false, withPseudoGtid(OperationPolicy.DEFAULTS, PSEUDO_GTID)));

    @Test
    void replicasAtTheSamePositionResumeAtTheEndOfTheNewPrimarysBinlog() {
        RecoveryPlan plan = Plans.plan("""
                * no-gtid
                db1 primary refused
                + db2 io-error read=log.000007:900
                + db3 io-error read=log.000007:900
                """, WITHOUT_PSEUDO_GTID);
        assertThat(plan.method()).isEqualTo("MasterRecoveryPseudoGTID");
        assertThat(plan.lostReplicas()).isEmpty();
        assertThat(plan).hasToString("""
                db2:3306 is chosen: it is the most advanced replica that may be promoted
                db3:3306 is not promoted: db2:3306 ranks higher: it is the most advanced replica that may be promoted
                1. Promote db2:3306
                   db2:3306: stop replication
                   db2:3306: read binlog coordinates
                   db2:3306: reset replication
                2. Make db2:3306 writable
                   db2:3306: make it writable
                3. Repoint the other replicas to db2:3306
                   db3:3306: stop replication
                   db3:3306: replicate from db2:3306 starting at the end of db2:3306's binary log
                   db3:3306: start replication
                   db3:3306: verify replication (at most 10 s)
                """);
    }

    @Test
    void promotesTheMostAdvancedReplicaOverAPreferredReplica() {
        RecoveryPlan plan = Plans.plan("""
                * no-gtid
                db1 primary refused
                + db2 io-error read=log.000007:900 rule=prefer
                + db3 io-error read=log.000007:1200
                + db4 io-error read=log.000006:99000
                """, WITHOUT_PSEUDO_GTID);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(plan.verdicts())
                .extracting(CandidateVerdict::describe)
                .contains(
                        "db2:3306 is not promoted: promoting it would leave 300 bytes of binary log behind",
                        "db4:3306 is not promoted: promoting it would leave 1 file of binary log behind");
        assertThat(plan.lostReplicas()).containsOnlyKeys(key("db2"), key("db4"));
        assertThat(plan.lostReplicas().get(key("db2")))
                .isEqualTo("it is at log.000007:900 in the binary log of db1:3306, which cannot be mapped to the"
                        + " binary log of db3:3306 without GTIDs or Pseudo-GTID (AutoPseudoGTID)");
    }

    @Test
    void repointsALaggingReplicaByPseudoGtid() {
        RecoveryPlan plan = Plans.plan("""
                * no-gtid pseudo-gtid
                db1 primary refused
                + db2 io-error read=log.000007:900
                + db3 io-error read=log.000007:1200
                """, WITH_PSEUDO_GTID);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(plan.lostReplicas()).isEmpty();
        assertThat(plan.repointing()).hasToString("""
                1. Repoint the other replicas to db3:3306
                   db2:3306: stop replication
                   db2:3306: read replication position
                   db2:3306: find its position in the binary log of db3:3306 (at most 60 s)
                   db2:3306: replicate from db3:3306 starting at the position of db2:3306 in the binary log of db3:3306
                   db2:3306: start replication
                   db2:3306: verify replication (at most 10 s)
                """);
    }

    @Test
    void aPreferredReplicaCatchesUpByPseudoGtidBeforeItIsPromoted() {
        RecoveryPlan plan = Plans.plan("""
                * no-gtid pseudo-gtid
                db1 primary refused
                + db2 io-error read=log.000007:900 rule=prefer
                + db3 io-error read=log.000007:1200
                """, WITH_PSEUDO_GTID);
        assertThat(plan.successor()).isEqualTo(key("db2"));
        assertThat(plan.verdicts().get(0).reasons()).contains("it first gets 300 bytes of binary log from db3:3306");
        assertThat(plan.stepsUntilWritable().toString()).startsWith("""
                1. Read the binlog coordinates of db3:3306
                   db3:3306: read binlog coordinates
                2. Let db2:3306 catch up from db3:3306
                   db2:3306: stop replication
                   db2:3306: read replication position
                   db2:3306: find its position in the binary log of db3:3306 (at most 60 s)
                   db2:3306: replicate from db3:3306 starting at the position of db2:3306 in the binary log of db3:3306
                   db2:3306: replicate up to the end of db3:3306's binary log (at most 600 s)
                3. Promote db2:3306
                """);
        assertThat(plan.repointing().toString()).contains("starting at the end of db2:3306's binary log");
    }

    @Test
    void appliesRelayLogsBeforeRepointingOnlyWithoutPseudoGtid() {
        String topologyText = """
                * no-gtid pseudo-gtid
                db1 primary refused
                + db2 io-error read=log.000007:900
                + db3 io-error read=log.000007:900 exec=log.000007:400
                """;
        assertThat(Plans.plan(topologyText, WITHOUT_PSEUDO_GTID).repointing().toString())
                .contains("""
                           db3:3306: wait until its relay logs are applied (at most 600 s)
                           db3:3306: stop replication
                           db3:3306: replicate from db2:3306 starting at the end of db2:3306's binary log
                        """);
        assertThat(Plans.plan(topologyText, WITH_PSEUDO_GTID).repointing().toString())
                .doesNotContain("wait until")
                .contains("find its position");
    }

    @Test
    void reportsEventsThatOnlyAnIneligibleReplicaReceived() {
        String topologyText = """
                * no-gtid
                db1 primary refused
                + db2 io-error read=log.000007:900
                + db3 io-error read=log.000007:1200 rule=must_not
                """;
        RecoveryPlan plan = Plans.plan(topologyText, WITHOUT_PSEUDO_GTID);
        assertThat(plan.successor()).isEqualTo(key("db2"));
        assertThat(plan.lossDescriptions())
                .containsExactly("300 bytes of binary log that db3:3306 received cannot be copied from it and will stay"
                        + " only there: from log.000007:900 to log.000007:1200 in the binary log of db1:3306");
        assertThat(plan.lostReplicas())
                .containsOnly(Map.entry(
                        key("db3"),
                        "it has 300 bytes of binary log that db2:3306 cannot get: from log.000007:900 to"
                                + " log.000007:1200 in the binary log of db1:3306"));
        RecoveryPolicy refuseKnownLoss =
                WITHOUT_PSEUDO_GTID.with(withRefuseKnownDataLoss(RecoveryPolicy.Constraints.NONE, true));
        assertThat(Plans.refusal(topologyText, refuseKnownLoss).reasons())
                .containsExactly(plan.lossDescriptions().get(0) + " (FailMasterPromotionOnKnownLoss)");
    }

    @Test
    void doesNotComparePositionsInTheBinlogsOfDifferentSources() {
        RecoveryPlan plan = Plans.plan("""
                * no-gtid pseudo-gtid
                db1 primary refused
                + db2 refused
                  + db4 io-error read=log.000099:1
                + db3 io-error read=log.000007:900
                """, WITH_PSEUDO_GTID);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(plan.verdicts().get(1).describe())
                .isEqualTo("db4:3306 is not promoted: it read the binary log of db2:3306, so its position cannot be"
                        + " compared with those of the other replicas");
        assertThat(plan.repointing().toString()).contains("db4:3306: find its position in the binary log of db3:3306");
    }

    @Test
    void theSuccessorCatchesUpFromABinlogServer() {
        RecoveryPlan plan = Plans.plan("""
                * no-gtid
                db1 primary refused
                + db2 io-error read=log.000007:900
                + relay maxscale read=log.000007:1200
                """, WITHOUT_PSEUDO_GTID);
        assertThat(plan.successor()).isEqualTo(key("db2"));
        assertThat(plan.stepsUntilWritable().toString()).startsWith("""
                1. Let db2:3306 catch up from relay:3306
                   db2:3306: stop replication
                   db2:3306: read replication position
                   db2:3306: replicate from relay:3306 starting at the executed position of db2:3306
                   db2:3306: replicate up to log.000007:1200 (at most 600 s)
                """);
        assertThat(plan.lostReplicas())
                .containsOnly(Map.entry(key("relay"), "it is a binlog server that holds the binary log of db1:3306"));
    }

    @Test
    void comparesReplicasOfABinlogServerByThePrimarysCoordinates() {
        RecoveryPlan plan = Plans.plan("""
                * no-gtid
                db1 primary refused
                + relay maxscale read=log.000007:1200
                  + db2 io-error read=log.000007:900
                  + db3 io-error read=log.000007:1200
                """, WITHOUT_PSEUDO_GTID);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(plan.lostReplicas()).containsOnlyKeys(key("relay"), key("db2"));
    }

    /** A writable co-primary may have logged writes that never reached the dead primary's replicas. */
    @Test
    void replicasAreLostWhenThePromotedCoPrimaryWasWritable() {
        String topologyText = """
                * no-gtid
                db1 co-primary=db2 refused
                + db2 io-error read=log.000007:900 %s
                + db3 io-error read=log.000007:900
                """;
        DeadPrimaryPlanner planner = new DeadPrimaryPlanner(WITHOUT_PSEUDO_GTID);
        RecoveryPlan readOnlyPlan = Plans.plan(planner.preview(
                Plans.failure(topologyText.formatted("read-only")).asCoPrimaryFailure(WITHOUT_PSEUDO_GTID, List.of())));
        assertThat(readOnlyPlan.successor()).isEqualTo(key("db2"));
        assertThat(readOnlyPlan.repointing().toString()).contains("starting at the end of db2:3306's binary log");
        RecoveryPlan writablePlan = Plans.plan(planner.preview(
                Plans.failure(topologyText.formatted("writable")).asCoPrimaryFailure(WITHOUT_PSEUDO_GTID, List.of())));
        assertThat(writablePlan.successor()).isEqualTo(key("db2"));
        assertThat(writablePlan.lostReplicas()).containsOnlyKeys(key("db3"));
    }

    @Test
    void aSingleReplicaIsPromoted() {
        assertThat(Plans.plan("* no-gtid\ndb1 primary refused\n+ db2", WITHOUT_PSEUDO_GTID)
                        .successor())
                .isEqualTo(key("db2"));
    }

    @Test
    void preparationWaitsForRelayLogsButOnlyBrieflyOnALaggingReplica() {
        Preparation preparation = new DeadPrimaryPlanner(WITHOUT_PSEUDO_GTID).prepare(Plans.failure("""
                * no-gtid
                db1 primary refused
                + db2 io-error
                + db3 io-error lag=900s
                """));
        assertThat(preparation.foldPreparation(
                        ioThreadStop -> ioThreadStop.plan().toString(), Refusal::toString))
                .isEqualTo("""
                1. Stop the replicas' I/O threads and read their positions
                   db2:3306: stop the I/O thread
                   db2:3306: wait until its relay logs are applied (at most 10 s)
                   db2:3306: read replication position
                   db3:3306: stop the I/O thread
                   db3:3306: wait until its relay logs are applied (at most 1 s)
                   db3:3306: read replication position
                """);
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }
}
