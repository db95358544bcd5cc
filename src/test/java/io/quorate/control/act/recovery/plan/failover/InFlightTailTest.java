package io.quorate.control.act.recovery.plan.failover;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.PlanResult;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which known losses the failover of an asynchronous cluster accepts by default. */
class InFlightTailTest {

    private static final String CONNECTED = "db1 primary gtid=1-905\n+ db2";
    private static final String LOST_ITS_SOURCE = "+ db2 io-error gtid=1-903";

    private static Observation primaryOf(String topologyText) {
        return Topologies.parse(topologyText).member(key("db1")).orElseThrow().observation();
    }

    /** The primary's last two probes, its crash, and the replicas afterwards. */
    private static PrimaryFailure crash(int earlierGtids, String lastProbe, String replicas) {
        Instance last = primaryOf(lastProbe).instance().orElseThrow();
        String afterCrash = "db1 primary refused\n" + replicas;
        Instant now = Topologies.NOW;
        Observation primary = primaryOf("db1 primary gtid=1-" + earlierGtids)
                .succeeded(last, now, now)
                .failed(primaryOf(afterCrash).failure().orElseThrow(), now, now);
        List<Observation> observations = Topologies.parse(afterCrash).members().stream()
                .map(member -> member.key().equals(key("db1")) ? primary : member.observation())
                .toList();
        Topology topology = Topology.of("db1:3306", observations, _ -> Annotations.NONE);
        return new PrimaryFailure(topology, key("db1"), Optional.empty()).withReprobedPositionsFromTopology();
    }

    private static PlanResult decide(PrimaryFailure failure, RecoveryPolicy policy) {
        return new DeadPrimaryPlanner(policy).decide(failure, Measurement.of(failure.reprobedPositions()));
    }

    private static PlanResult decide(PrimaryFailure failure) {
        return decide(failure, RecoveryPolicy.DEFAULT);
    }

    private static void assertWaitsForConsent(PrimaryFailure failure) {
        assertThat(Plans.refusal(decide(failure)).remedy()).isPresent();
    }

    @Test
    void theTailOfAReplicaThatKeptUpIsLostAndReported() {
        RecoveryPlan plan = Plans.plan(decide(crash(800, CONNECTED, LOST_ITS_SOURCE)));
        assertThat(plan.loss().orElseThrow().count()).contains(2L);
    }

    @Test
    void aStatedRefusalCoversTheTailToo() {
        RecoveryPolicy strict = RecoveryPolicy.DEFAULT.with(
                RecoveryPolicyFixtures.withRefuseKnownDataLoss(RecoveryPolicy.Constraints.NONE, true));
        assertThat(decide(crash(800, CONNECTED, LOST_ITS_SOURCE), strict)).isInstanceOf(Refusal.class);
    }

    @Test
    void aReplicaThatWasAWholeProbeBehindIsNotPromoted() {
        assertWaitsForConsent(crash(904, CONNECTED, LOST_ITS_SOURCE));
    }

    @Test
    void aReplicaThatWasNotConnectedIsNotPromoted() {
        assertWaitsForConsent(crash(800, "db1 primary gtid=1-905", LOST_ITS_SOURCE));
        assertWaitsForConsent(crash(800, CONNECTED, "+ db2 io-stopped gtid=1-903"));
    }

    @Test
    void withoutAnEarlierProbeNothingShowsThatTheReplicaKeptUp() {
        PrimaryFailure failure = Plans.failure("db1 primary refused gtid=1-905\n" + LOST_ITS_SOURCE);
        assertWaitsForConsent(failure.withReprobedPositionsFromTopology());
    }

    @Test
    void aTailThatOnlyAFilteredReplicaReceivedDoesNotBlockTheFailover() {
        String replicas = "+ db2 io-error gtid=1-905\n+ db3 io-error filtered gtid=1-907";
        assertThat(Plans.plan(decide(crash(800, CONNECTED, replicas))).replicasAhead())
                .containsExactly(key("db3"));
    }

    @Test
    void aLosslessSemiSyncPrimaryNeedsNoConsentForCommitsThatStillWaited() {
        PrimaryFailure failure =
                Plans.failure("db1 primary refused gtid=1-905 semi-sync-active semi-sync-timeout=50d clients=1\n"
                        + LOST_ITS_SOURCE + " semi-sync-replica");
        assertThat(decide(failure.withReprobedPositionsFromTopology())).isInstanceOf(RecoveryPlan.class);
    }
}
