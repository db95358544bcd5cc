package io.quorate.control.act.recovery.plan.failover;

import static io.quorate.control.act.recovery.plan.LastResortFixtures.withFilteredReplicasAllowed;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.LastResort;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.PlanResult;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.gtid.GtidSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How GTID gaps, downtimes and stalls affect the choice of a successor. The primary {@code a} has server ID 1, and
 * {@code b} has 2.
 */
class CompleteSuccessorTest {

    private static final String WITH_GAP = "* mariadb;a refused gtid=0-2-37,0-1-42;+ b gtid=0-2-7,0-1-42";

    private final DeadPrimaryPlanner planner = new DeadPrimaryPlanner(RecoveryPolicy.DEFAULT);

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            gap on MariaDB                    | * mariadb;a refused gtid=0-2-37,0-1-42;+ b rule=prefer gtid=0-2-7,0-1-42;+ c gtid=0-2-37,0-1-42 | c
            gap is visible only on a sibling  | * mariadb;a refused gtid=0-2-7;+ b rule=prefer gtid=0-2-7;+ c gtid=0-2-37                       | c
            gap on MySQL                      | a refused gtid=1-5,b:1-37;+ b rule=prefer gtid=1-5,b:1-7;+ c gtid=1-5,b:1-37                    | c
            b lacks GTIDs with its own UUID   | a refused gtid=b:1-37;+ b rule=prefer gtid=b:1-7 read=bin.000001:4;+ c gtid=b:1-37              | c
            no catch-up from replica with gap | a refused gtid=1-40;+ b gtid=1-7,9-40;+ c gtid=1-39                                             | c
            preferred replica is downtimed    | a refused;+ b downtime=1h rule=prefer;+ c errant=1                                              | c
            sole replica is downtimed         | a refused;+ b downtime=1h                                                                       | b
            downtime is over                  | a refused;+ b downtime-over;+ c                                                                 | b
            cluster is downtimed              | * cluster-downtime=1h;a refused;+ b;+ c                                                         | b
            replica has several channels      | a refused;+ b also-from=x rule=prefer;+ c                                                       | c
            """)
    void promotesTheExpectedReplicaWithoutACatchUp(String caseName, String topologyText, String successor) {
        RecoveryPlan plan = Plans.plan(planner.preview(failure(topologyText)));

        assertThat(plan.successor()).isEqualTo(key(successor));
        assertThat(plan.catchUp().isEmpty()).isTrue();
    }

    @Test
    void theSuccessorMayCatchUpFromADowntimedReplica() {
        RecoveryPlan plan = Plans.plan(planner.preview(failure("a refused;+ b downtime=1h;+ c gtid=1-990")));

        assertThat(plan.successor()).isEqualTo(key("c"));
        assertThat(plan.leavesTransactionsBehind()).isFalse();
    }

    @Test
    void promotesAReplicaWithAGapOnlyIfItIsDesignatedAndNoCandidateHasCompleteData() {
        RecoveryPolicy allowFiltered = RecoveryPolicy.DEFAULT.with(
                RecoveryPolicy.DEFAULT.constraints().with(withFilteredReplicasAllowed(LastResort.DEFAULT, true)));

        assertThat(new DeadPrimaryPlanner(allowFiltered).preview(failure(WITH_GAP)))
                .isInstanceOf(Refusal.class);
        assertThat(planWithReplicaBDesignated(WITH_GAP)).isInstanceOf(RecoveryPlan.class);
        assertThat(planWithReplicaBDesignated(WITH_GAP + ";+ c gtid=0-2-37,0-1-42"))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void aTakeoverNeverAcceptsAGap() {
        TakeoverCandidates candidates = new TakeoverCandidates(
                failure(WITH_GAP.replace(" refused", "")).topology(), key("a"), RecoveryPolicy.DEFAULT);

        assertThat(candidates.blockingObjections(key("b"))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0-9-37,0-1-42 | true
            0-9-7,0-1-42  | false
            0-9-37,0-1-41 | false
            0-9-37,0-2-42 | false
            """)
    void verifiesTheExecutedGtidsAfterCatchUp(String executed, boolean isComplete) {
        PrimaryFailure failure =
                failure("* mariadb;a refused gtid=0-9-37,0-1-42;+ b rule=prefer gtid=0-9-7;+ c gtid=0-9-37,0-1-42");
        ReplicaPosition positionAfterCatchUp =
                new ReplicaPosition(key("b"), List.of(), Optional.of(GtidSet.parse(executed)));

        assertThat(planner.checkComplete(failure, measure(failure), positionAfterCatchUp)
                        .objection()
                        .isEmpty())
                .isEqualTo(isComplete);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            c has applied everything          | + c                                               | c
            c has received everything         | + c gtid=1-990 retrieved=1-1000                   | c
            c can catch up from d             | + c gtid=1-980;+ d rule=must_not                  | c
            only b received everything        | + c gtid=1-995                                    | ''
            c is blocked                      | + c gtid=1-990 retrieved=1-1000 waits-for=lock    | ''
            c may not be promoted             | + c rule=must_not                                 | ''
            """)
    void replacesAStalledCandidateOnlyIfNoMoreTransactionsAreLost(
            String caseName, String otherReplicas, String expectedSuccessor) {
        PrimaryFailure failure = failure("a refused;+ b rule=prefer gtid=1-990 retrieved=1-1000;" + otherReplicas);

        assertThat(successorAfterStall(failure, measure(failure))
                        .map(InstanceKey::host)
                        .orElse(""))
                .isEqualTo(expectedSuccessor);
    }

    @Test
    void switchesBackToAStalledCandidateOnlyIfItHasAppliedTheLargeTransaction() {
        String topologyText = "a refused;+ b rule=prefer gtid=1-999 retrieved=1-1000;+ c gtid=1-999 retrieved=1-1000";
        PrimaryFailure failure = failure(topologyText);
        Map<InstanceKey, String> stalledCandidates = Map.of(key("b"), "stalled");
        Measurement measurementAfterApply = measure(failure("a refused;+ b;+ c gtid=1-999 retrieved=1-1000"));
        RecoveryPlan secondPlan =
                Plans.plan(planner.decide(failure, measure(failure).withStalledCandidates(stalledCandidates)));
        StalledCatchUp stall = new StalledCatchUp(planner, failure, secondPlan);

        assertThat(secondPlan.successor()).isEqualTo(key("c"));
        assertThat(stall.measurementForAlternative(
                        measure(failure).withStalledCandidates(stalledCandidates), "stalled"))
                .isEmpty();
        assertThat(stall.measurementForAlternative(
                                measurementAfterApply.withStalledCandidates(stalledCandidates), "stalled")
                        .map(measurement ->
                                Plans.plan(planner.decide(failure, measurement)).successor()))
                .contains(key("b"));
    }

    @Test
    void disablesSemiSyncOnlyOnBlockedServersWithoutSemiSyncReplicas() {
        Map<InstanceKey, Blockage> blockedServers =
                Map.of(key("b"), Blockage.SEMI_SYNC_WAIT, key("c"), Blockage.SEMI_SYNC_WAIT);
        String topologyText = "a refused\n+ b semi-sync-active\n+ c semi-sync-active clients=1\n+ d semi-sync-active";

        assertThat(SemiSyncRelease.plan(Topologies.parse(topologyText), blockedServers)
                        .servers())
                .containsExactly(key("b"));
    }

    @Test
    void reenablesSemiSyncOnAPromotedReplicaThatHadItDisabled() {
        PrimaryFailure failure = SemiSyncRelease.withSourceSideDisabled(
                failure("a refused semi-sync-active;+ b semi-sync-active;+ c semi-sync-replica"), List.of(key("b")));

        assertThat(Plans.plan(planner.preview(failure))
                        .promotion()
                        .stages()
                        .get(0)
                        .stepsPerServer()
                        .get(0)
                        .steps())
                .contains(new Step.SetSemiSync(key("b"), Step.SetSemiSync.Side.SOURCE, true));
    }

    private Optional<InstanceKey> successorAfterStall(PrimaryFailure failure, Measurement measurement) {
        RecoveryPlan plan = Plans.plan(planner.decide(failure, measurement));
        assertThat(plan.successor()).isEqualTo(key("b"));
        return new StalledCatchUp(planner, failure, plan)
                .measurementForAlternative(measurement, "stalled")
                .map(alternativeMeasurement -> Plans.plan(planner.decide(failure, alternativeMeasurement))
                        .successor());
    }

    private PlanResult planWithReplicaBDesignated(String topologyText) {
        return planner.preview(Plans.failure(topologyText.replace(';', '\n'), Optional.of("b")));
    }

    private static PrimaryFailure failure(String topologyText) {
        return Plans.failure(topologyText.replace(';', '\n'));
    }

    private static Measurement measure(PrimaryFailure failure) {
        Map<InstanceKey, ReplicaPosition> replicaPositions = new HashMap<>();
        failure.topology()
                .replicasOf(failure.failed())
                .forEach(member -> replicaPositions.put(
                        member.key(), ReplicaPosition.of(member.instance().orElseThrow())));
        return Measurement.of(replicaPositions);
    }
}
