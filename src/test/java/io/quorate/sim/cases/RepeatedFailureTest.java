package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A second failure follows a failover. */
class RepeatedFailureTest {

    private static final String[] REPLICAS = {"replica1", "replica2", "replica3"};

    private static SimCluster startWithPreferredReplica1(Simulation sim) {
        SimCluster cluster = new SimCluster(sim, REPLICAS);
        sim.configure(RecoveryKeys.PRIMARY_STALL_SECONDS, 0);
        sim.start();
        sim.setPromotionRule("replica1", PromotionRule.PREFER);
        return cluster;
    }

    private static void assertReplica1IsReplacedAfterAcknowledgement(SimCluster cluster) {
        cluster.acknowledgeAll();
        RecoveryRecord secondFailover = cluster.awaitRecovery();
        cluster.assertRecordedFailure(secondFailover, "replica1", "DeadMaster");
        cluster.assertReplicasFollowSuccessor(secondFailover, "replica2", "replica3");
    }

    @Test
    void aSecondFailoverIsBlockedUntilTheFirstIsAcknowledged() {
        Simulation.run(sim -> {
            SimCluster cluster = startWithPreferredReplica1(sim);
            sim.faults().kill("primary");
            RecoveryRecord firstFailover = cluster.awaitRecovery();
            cluster.assertReplicasFollowSuccessor(firstFailover, REPLICAS);
            cluster.awaitHealthy("replica1", 2);

            sim.faults().kill("replica1");
            sim.sleep(SimCluster.OBSERVATION_PERIOD);

            assertThat(sim.recoveries()).hasSize(1);
            cluster.awaitDiagnosis("replica1", "DeadMaster", "replicas confirm the failure");
            cluster.assertWarningLogged(
                    "DeadMaster of " + sim.key("replica1") + " is not recovered", "promoted by recovery");
            assertThat(cluster.view().blockedRecoveries(sim.clock().instant()))
                    .singleElement()
                    .satisfies(blockedRecovery -> {
                        assertThat(blockedRecovery.failedServer()).isEqualTo(sim.key("replica1"));
                        assertThat(blockedRecovery.blockingRecoveryId()).isEqualTo(firstFailover.id());
                        assertThat(blockedRecovery.reason()).contains("promoted by recovery");
                    });
            assertReplica1IsReplacedAfterAcknowledgement(cluster);
        });
    }

    /** The new primary hangs before the leader has probed it as a primary. */
    @Test
    void aServerThatHangsRightAfterItsPromotionIsReplacedToo() {
        Simulation.run(sim -> {
            SimCluster cluster = startWithPreferredReplica1(sim);

            sim.faults().kill("primary");
            hangReplica1OnceItHasReplicas(sim);

            assertThat(cluster.awaitRecovery().successor()).contains(sim.key("replica1"));
            assertReplica1IsReplacedAfterAcknowledgement(cluster);
        });
    }

    /** Checks more often than {@link SimCluster#await}, so that the hang precedes the next probe. */
    private static void hangReplica1OnceItHasReplicas(Simulation sim) {
        boolean areReplicasAttached = Stream.of("replica2", "replica3")
                .map(sim::server)
                .allMatch(replica ->
                        replica.isReplicating() && replica.source().equals(Optional.of(sim.key("replica1"))));
        if (areReplicasAttached) {
            sim.faults().beginOutage("replica1", Outage.HANG);
        } else {
            sim.faults().runAfter(Duration.ofNanos(100_000), () -> hangReplica1OnceItHasReplicas(sim));
        }
    }

    /** The server hangs before the recovery has read its binlog coordinates. */
    @Test
    void aNewPrimaryThatHangsBeforeAnyReplicaConnectsIsReplaced() {
        Simulation.run(sim -> {
            SimCluster cluster = startWithPreferredReplica1(sim);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults()
                                    .runAfter(Duration.ZERO, () -> sim.faults().beginOutage("replica1", Outage.HANG)));

            sim.faults().kill("primary");

            assertThat(cluster.awaitRecovery().successor()).contains(sim.key("replica1"));
            assertReplica1IsReplacedAfterAcknowledgement(cluster);
        });
    }
}
