package io.quorate.control.act.recovery.plan.failover;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.acceptingLoss;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIgnoredHosts;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withRefuseKnownDataLoss;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.regex.UserPattern;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.Preparation;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.Constraints;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RelayLogPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class DeadPrimaryPlannerTest {

    private static final RecoveryPolicy DEFAULT = RecoveryPolicy.DEFAULT;

    @Test
    void promotesTheMostAdvancedReplicaAndRepointsTheOthers() {
        assertThat(plan("""
                db1 primary refused
                + db2 io-error gtid=1-905
                + db3 io-error gtid=1-900
                + db4 io-error gtid=1-905
                """)).hasToString("""
                db2:3306 is chosen: it is the most advanced replica that may be promoted
                db4:3306 is not promoted: db2:3306 ranks higher: it is the most advanced replica that may be promoted
                db3:3306 is not promoted: it has received 5 transactions fewer than db2:3306
                1. Promote db2:3306
                   db2:3306: stop replication
                   db2:3306: reset replication
                2. Make db2:3306 writable
                   db2:3306: make it writable
                3. Repoint the other replicas to db2:3306
                   db3:3306: stop replication
                   db3:3306: replicate from db2:3306, by GTID
                   db3:3306: start replication
                   db3:3306: verify replication (at most 10 s)
                   db4:3306: stop replication
                   db4:3306: replicate from db2:3306, by GTID
                   db4:3306: start replication
                   db4:3306: verify replication (at most 10 s)
                """);
    }

    @Test
    void aPreferredReplicaCatchesUpBeforeItIsPromoted() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 io-error gtid=1-900 rule=prefer
                + db3 io-error gtid=1-905
                """);
        assertThat(plan.successor()).isEqualTo(key("db2"));
        assertThat(plan.verdicts().get(0).describe())
                .isEqualTo("db2:3306 is chosen: a preferred candidate in the primary's location; it first gets 5"
                        + " transactions from db3:3306");
        assertThat(plan.stepsUntilWritable().toString()).startsWith("""
                1. Let db2:3306 catch up from db3:3306
                   db2:3306: stop replication
                   db2:3306: replicate from db3:3306, by GTID
                   db2:3306: start replication
                   db2:3306: wait until it has executed 00000000-0000-0000-0000-000000000001:1-905 (at most 600 s)
                2. Promote db2:3306
                """);
        assertThat(plan.lostReplicas()).isEmpty();
    }

    @Test
    void countsReceivedButUnappliedTransactionsAsProgress() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 io-error gtid=1-850 retrieved=1-905
                + db3 io-error gtid=1-900 retrieved=1-900
                """);
        assertThat(plan.successor()).isEqualTo(key("db2"));
        assertThat(plan.stepsUntilWritable().toString())
                .contains(
                        "db2:3306: wait until its relay logs are applied (at most 600 s)\n"
                                + "   db2:3306: wait until it has executed 00000000-0000-0000-0000-000000000001:1-905 (at most 1 s)");
    }

    @Test
    void theSmallerRelayLogBacklogBreaksATie() {
        assertThat(plan("""
                db1 primary refused
                + db2 gtid=1-1000 retrieved=1-9000
                + db3 gtid=1-8990 retrieved=1-9000
                """).successor()).isEqualTo(key("db3"));
    }

    @Test
    void aStoppedSqlThreadIsStartedBeforeItIsWaitedFor() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 gtid=1-850 retrieved=1-905 sql-stopped
                """);
        assertThat(plan.stepsUntilWritable().toString())
                .contains("db2:3306: start the SQL thread\n   db2:3306: wait until");
    }

    @Test
    void catchesUpFromSeveralReplicasWhenTheirGtidSetsDiverge() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 gtid=1-900,9a511b7b-7059-11e2-9a24-08002762b8af:1-4 rule=prefer
                + db3 gtid=1-905
                + db4 gtid=1-900,9a511b7b-7059-11e2-9a24-08002762b8af:1-6
                """);
        assertThat(plan.successor()).isEqualTo(key("db2"));
        assertThat(plan.stepsUntilWritable().toString())
                .contains("1. Let db2:3306 catch up from db3:3306")
                .contains("2. Let db2:3306 catch up from db4:3306");
        assertThat(plan.lostReplicas()).isEmpty();
    }

    @Test
    void anErrantReplicaIsNotPromotedThoughItLooksMostAdvanced() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 gtid=1-905 errant=1-3
                + db3 gtid=1-900
                """);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(rejectionReason(plan, "db2")).contains("errant transactions").contains(":1-3");
        assertThat(plan.lossDescriptions()).isEmpty();
        assertThat(plan.lostReplicas()).isEmpty();
    }

    @Test
    void repointsAnErrantReplicaThatIsNotAhead() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 gtid=1-900 errant=1-3
                + db3 gtid=1-900
                """);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(plan.lostReplicas()).isEmpty();
        assertThat(plan.lossDescriptions()).isEmpty();
    }

    @Test
    void detectsErrantTransactionsWrittenSinceTheLastProbe() {
        String topologyText = "db1 primary refused gtid=1-900\n+ db2 gtid=1-900\n+ db3 gtid=1-900";
        PrimaryFailure failure = Plans.failure(topologyText);
        PrimaryFailure withErrantWrite =
                Plans.failure(topologyText.replace("+ db2 gtid=1-900", "+ db2 gtid=1-900,db2:1"));
        RecoveryPlan plan = Plans.plan(new DeadPrimaryPlanner(DEFAULT)
                .decide(
                        failure,
                        Measurement.of(Map.of(
                                key("db2"), position(withErrantWrite, "db2"),
                                key("db3"), position(failure, "db3")))));
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(rejectionReason(plan, "db2")).contains("errant");
    }

    @Test
    void aDelayedReplicaIsRepointedButNotPromoted() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 delay=3600s gtid=1-100 retrieved=1-900
                + db3 gtid=1-900
                """);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(rejectionReason(plan, "db2")).isEqualTo("it has a configured delay of 3600 s");
        assertThat(plan.lostReplicas()).isEmpty();
        assertThat(plan.repointing().servers()).containsExactly(key("db2"));
    }

    @Test
    void reportsTransactionsThatOnlyADelayedReplicaReceived() {
        String topologyText = """
                db1 primary refused
                + db2 delay=3600s gtid=1-100 retrieved=1-902
                + db3 gtid=1-900
                """;
        assertThat(plan(topologyText).lossDescriptions())
                .containsExactly(
                        "2 transactions that db2:3306 received cannot be copied from it and will stay only there:"
                                + " 00000000-0000-0000-0000-000000000001:901-902");
        Refusal refusal = Plans.refusal(topologyText, DEFAULT.with(withRefuseKnownDataLoss(Constraints.NONE, true)));
        assertThat(refusal.reasons())
                .containsExactly(plan(topologyText).lossDescriptions().get(0) + " (FailMasterPromotionOnKnownLoss)");
    }

    @Test
    void aLosslessCandidateBeatsAPreferredCandidate() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 version=5.7.22 gtid=1-900 rule=prefer
                + db3 version=8.0.31 gtid=1-905
                + db4 version=8.0.31 gtid=1-905
                """);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(rejectionReason(plan, "db2")).isEqualTo("promoting it would leave 5 transactions behind");
    }

    @Test
    void theSuccessorMayCatchUpFromAReplicaInAForbiddenDataCenter() {
        String topologyText = """
                db1 primary refused dc=ny gtid=1-905
                + db2 dc=sf gtid=1-905
                + db3 dc=ny gtid=1-900
                """;
        assertThat(plan(topologyText).successor()).isEqualTo(key("db2"));
        RecoveryPlan sameDataCenter = Plans.plan(topologyText, DEFAULT.with(Constraints.NONE.withSameDataCenter(true)));
        assertThat(sameDataCenter.successor()).isEqualTo(key("db3"));
        assertThat(sameDataCenter.stepsUntilWritable().toString()).startsWith("1. Let db3:3306 catch up from db2:3306");
        assertThat(rejectionReason(sameDataCenter, "db2"))
                .isEqualTo("it is in data center 'sf', not in 'ny' (PreventCrossDataCenterMasterFailover)");
    }

    @Test
    void refusesBeforeAnyChangeWhenAllReplicasAreInAnotherRegion() {
        PrimaryFailure failure = Plans.failure("""
                db1 primary refused region=east
                + db2 region=west
                + db3 region=west
                """);
        Preparation preparation =
                new DeadPrimaryPlanner(DEFAULT.with(Constraints.NONE.withSameRegion(true))).prepare(failure);
        List<String> reasons =
                preparation.foldPreparation(ioThreadStop -> List.of("the failover was not refused"), Refusal::reasons);
        assertThat(reasons)
                .containsExactly(
                        "no replica of db1:3306 may be promoted",
                        "db2:3306 is not promoted: it is in region 'west', not in 'east'"
                                + " (PreventCrossRegionMasterFailover)",
                        "db3:3306 is not promoted: it is in region 'west', not in 'east'"
                                + " (PreventCrossRegionMasterFailover)");
    }

    @Test
    void preparationStopsTheIoThreadsOfDirectReplicasOnly() {
        Preparation preparation = new DeadPrimaryPlanner(DEFAULT).prepare(Plans.failure("""
                db1 primary refused
                + db2
                  + db4
                + db3 stopped
                """));
        String planText = preparation.foldPreparation(
                ioThreadStop -> ioThreadStop.plan() + "stops " + ioThreadStop.stoppedReplicas() + "\n",
                refusal -> refusal.reasons().toString());
        assertThat(planText).isEqualTo("""
                1. Stop the replicas' I/O threads and read their positions
                   db2:3306: stop the I/O thread
                   db2:3306: read replication position
                   db3:3306: read replication position
                stops [db2:3306]
                """);
    }

    @Test
    void replicasOfADeadReplicaAreCandidatesToo() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 refused
                  + db4 io-error gtid=1-905
                    + db5 gtid=1-905
                + db3 io-error gtid=1-900
                """);
        assertThat(plan.successor()).isEqualTo(key("db4"));
        assertThat(plan.repointing().servers()).containsExactly(key("db3"));
        assertThat(plan.lostReplicas()).containsOnly(Map.entry(key("db2"), "it is unreachable"));
    }

    @Test
    void aReplicaThatAnOperatorStoppedIsMovedButStaysStopped() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 gtid=1-900
                + db3 stopped gtid=1-300
                """);
        assertThat(plan.repointing().toString()).isEqualTo("""
                1. Repoint the other replicas to db2:3306
                   db3:3306: stop the SQL thread
                   db3:3306: replicate from db2:3306, by GTID
                """);
    }

    @Test
    void aReplicaWhoseMissingTransactionsWerePurgedIsLost() {
        RecoveryPlan plan = plan("""
                db1 primary refused
                + db2 gtid=1-900 purged=1-500
                + db3 gtid=1-400
                """);
        assertThat(plan.lostReplicas().get(key("db3")))
                .startsWith("db2:3306 has purged transactions that db3:3306 never executed: ")
                .endsWith(":401-500");
    }

    @Test
    void lagLimitsAndHostFiltersExcludeCandidates() {
        String topologyText = "db1 primary refused\n+ db2 lag=700s gtid=1-905\n+ db3 lag=3s gtid=1-900";
        assertThat(Plans.plan(
                                topologyText,
                                DEFAULT.with(Constraints.NONE.withLagLimit(Optional.of(Duration.ofMinutes(10)))))
                        .successor())
                .isEqualTo(key("db3"));
        assertThat(Plans.plan(
                                topologyText,
                                DEFAULT.with(withIgnoredHosts(Constraints.NONE, List.of(UserPattern.compile("db2:")))))
                        .successor())
                .isEqualTo(key("db3"));
        assertThat(Plans.plan(topologyText, DEFAULT).successor()).isEqualTo(key("db2"));
    }

    @Test
    void anUnknownLagIsNotWithinTheLimit() {
        String topologyText = "db1 primary refused\n+ db2 lag=unknown\n+ db3 lag=1s";
        assertThat(Plans.plan(
                                topologyText,
                                DEFAULT.with(Constraints.NONE.withLagLimit(Optional.of(Duration.ofMinutes(10)))))
                        .successor())
                .isEqualTo(key("db3"));
    }

    @Test
    void unappliedRelayLogsExcludeACandidateIfThePolicySaysSo() {
        String topologyText = "db1 primary refused gtid=1-905\n+ db2 gtid=1-890 retrieved=1-905\n+ db3 gtid=1-900";
        PrimaryFailure failure = Plans.failure(topologyText).withReprobedPositionsFromTopology();
        RecoveryPlan plan = Plans.plan(
                new DeadPrimaryPlanner(DEFAULT.with(Constraints.NONE.withRelayLogPolicy(RelayLogPolicy.REFUSE)))
                        .decide(failure, Measurement.of(failure.reprobedPositions())));
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(plan.stepsUntilWritable().toString()).contains("catch up from db2:3306");
    }

    @Test
    void refusesWhenNoReplicaIsReachable() {
        assertThat(Plans.refusal("db1 primary refused\n+ db2 refused\n+ db3 timeout", DEFAULT)
                        .reasons())
                .containsExactly("no replica of db1:3306 is reachable");
    }

    @Test
    void aDesignatedSuccessorMayBeErrantButMustBeKnownAndPromotable() {
        String topologyText = "db1 primary refused\n+ db2 gtid=1-900 errant=1-2\n+ db3 gtid=1-905\n+ db4 rule=must_not";
        DeadPrimaryPlanner planner = new DeadPrimaryPlanner(DEFAULT);
        RecoveryPlan designatedPlan = Plans.plan(planner.preview(Plans.failure(topologyText, Optional.of("db2"))));
        assertThat(designatedPlan.successor()).isEqualTo(key("db2"));
        assertThat(designatedPlan.verdicts().get(0).reasons()).first().isEqualTo("an operator requested it");
        assertThat(Plans.refusal(planner.preview(Plans.failure(topologyText, Optional.of("db4"))))
                        .reasons())
                .contains("db4:3306 was requested, but its promotion rule is must_not");
        assertThat(Plans.refusal(planner.preview(Plans.failure(topologyText, Optional.of("db9"))))
                        .reasons())
                .contains("db9:3306 is not a reachable replica of the failed server");
    }

    @Test
    void aNamedSuccessorIsRefusedIfItsDelayOutlastsTheCatchUp() {
        DeadPrimaryPlanner planner = new DeadPrimaryPlanner(DEFAULT);
        Function<String, PrimaryFailure> failure =
                db2 -> Plans.failure("db1 primary refused\n+ db2 " + db2 + "\n+ db3 gtid=1-900", Optional.of("db2"));

        assertThat(planner.preview(failure.apply("delay=3600s gtid=1-100 retrieved=1-900")))
                .isNotInstanceOf(RecoveryPlan.class);
        assertThat(planner.preview(failure.apply("delay=60s gtid=1-100 retrieved=1-900")))
                .isInstanceOf(RecoveryPlan.class);
        assertThat(planner.preview(failure.apply("delay=3600s gtid=1-900 retrieved=1-900")))
                .isInstanceOf(RecoveryPlan.class);
    }

    @Test
    void aCandidateThatFailedIsNotTriedAgain() {
        PrimaryFailure failure = Plans.failure("db1 primary refused\n+ db2 gtid=1-905\n+ db3 gtid=1-900");
        Measurement measurement =
                Measurement.of(Map.of(key("db2"), position(failure, "db2"), key("db3"), position(failure, "db3")));
        DeadPrimaryPlanner planner = new DeadPrimaryPlanner(acceptingLoss(DEFAULT));
        RecoveryPlan planAfterExclusion =
                Plans.plan(planner.decide(failure, measurement.withExcludedCandidate(key("db2"), "it did not stop")));
        assertThat(planAfterExclusion.successor()).isEqualTo(key("db3"));
        assertThat(planAfterExclusion.stepsUntilWritable().toString()).contains("catch up from db2:3306");
        RecoveryPlan planAfterFailure =
                Plans.plan(planner.decide(failure, measurement.withFailure(key("db2"), "connection refused")));
        assertThat(planAfterFailure.lostReplicas()).containsEntry(key("db2"), "connection refused");
        assertThat(planAfterFailure.stepsUntilWritable().toString()).doesNotContain("catch up");
    }

    @Test
    void mariaDbPositionsAreComparedByDomain() {
        RecoveryPlan plan = plan("""
                * mariadb
                db1 primary refused gtid=0-1-880
                + db2 gtid=0-1-900 rule=prefer
                + db3 gtid=0-1-905
                + db4 gtid=0-1-890
                """);
        assertThat(plan.successor()).isEqualTo(key("db2"));
        assertThat(plan.stepsUntilWritable().toString()).contains("wait until it has executed 0-1-905");
        assertThat(plan.lostReplicas()).isEmpty();
    }

    @Test
    void aMariaDbReplicaWithLocalWritesIsErrant() {
        RecoveryPlan plan = plan("""
                * mariadb
                db1 primary refused gtid=0-1-900
                + db2 gtid=0-2-901
                + db3 gtid=0-1-900
                """);
        assertThat(plan.successor()).isEqualTo(key("db3"));
        assertThat(rejectionReason(plan, "db2")).contains("errant").contains("0-2-901");
        assertThat(plan.lostReplicas().keySet()).containsExactly(key("db2"));
        assertThat(plan.lossDescriptions()).isEmpty();
    }

    @Test
    void enablesSemiSyncBeforeTheFirstWriteIfTheSuccessorHasASemiSyncPriority() {
        RecoveryPlan plan = plan("db1 primary refused\n+ db2 semi-sync-replica priority=1");
        assertThat(plan.stepsUntilWritable().toString()).endsWith("""
                           db2:3306: enable semi-sync as source
                        2. Make db2:3306 writable
                           db2:3306: make it writable
                        """);
    }

    @Test
    void theNewPrimaryInheritsSemiSyncIfAnotherReplicaCanAcknowledge() {
        String enableSemiSyncStep = "db2:3306: enable semi-sync as source";
        String deadPrimaryAndDb2 = "db1 primary refused semi-sync-source\n+ db2 semi-sync-replica\n";
        assertThat(plan(deadPrimaryAndDb2 + "+ db3 semi-sync-replica")
                        .stepsUntilWritable()
                        .toString())
                .contains(enableSemiSyncStep);
        assertThat(plan(deadPrimaryAndDb2 + "+ db3").stepsUntilWritable().toString())
                .doesNotContain(enableSemiSyncStep);
        assertThat(plan("db1 primary refused\n+ db2 semi-sync-replica\n+ db3 semi-sync-replica")
                        .stepsUntilWritable()
                        .toString())
                .doesNotContain(enableSemiSyncStep);
    }

    @Test
    void onlyStopsOrDetachesTheSuccessorWhenPromotionIsDisabled() {
        String topologyText = "db1 primary refused\n+ db2";
        RecoveryPlan stopOnlyPlan = Plans.plan(
                topologyText,
                DEFAULT.with(new RecoveryPolicy.Promotion(
                        /* appliesMySqlPromotion= */ false, /* detachesIfNotApplied= */ false)));
        assertThat(stopOnlyPlan.stepsUntilWritable().toString())
                .isEqualTo("1. Promote db2:3306\n   db2:3306: stop replication\n");
        assertThat(stopOnlyPlan.fencing().isEmpty()).isTrue();
        RecoveryPlan detachPlan = Plans.plan(
                topologyText,
                DEFAULT.with(new RecoveryPolicy.Promotion(
                        /* appliesMySqlPromotion= */ false, /* detachesIfNotApplied= */ true)));
        assertThat(detachPlan.stepsUntilWritable().toString()).endsWith("db2:3306: detach it from db1:3306\n");
    }

    private static RecoveryPlan plan(String topologyText) {
        return Plans.plan(topologyText, DEFAULT);
    }

    private static ReplicaPosition position(PrimaryFailure failure, String name) {
        return ReplicaPosition.of(
                failure.topology().member(key(name)).flatMap(m -> m.instance()).orElseThrow());
    }

    private static String rejectionReason(RecoveryPlan plan, String name) {
        return plan.verdicts().stream()
                .filter(verdict -> verdict.key().equals(key(name)))
                .map(verdict -> String.join("; ", verdict.reasons()))
                .findFirst()
                .orElseThrow();
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }
}
