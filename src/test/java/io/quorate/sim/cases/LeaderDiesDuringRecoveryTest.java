package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The recovering leader crashes and stays down. The next leader must finish the recovery. */
class LeaderDiesDuringRecoveryTest {

    private static final String[] REPLICAS = {"replica1", "replica2", "replica3"};
    private static final Duration DOWNTIME = Duration.ofHours(1);

    /** Crashes the leader one step later each time, until the recovery ends before the crash. */
    @Test
    void theNextLeaderFinishesAnInterruptedRecovery() {
        AtomicBoolean hasCrashed = new AtomicBoolean(true);
        int steps = 0;
        while (hasCrashed.getAndSet(false)) {
            int step = ++steps;
            Simulation.run(step, sim -> {
                SimCluster cluster = new SimCluster(sim, REPLICAS);
                sim.start();
                cluster.stopLoad();
                sim.faults().atStep(step, () -> {
                    hasCrashed.set(true);
                    sim.faults().crashLeader(DOWNTIME);
                });

                sim.faults().kill("primary");

                assertFinished(sim, cluster, step);
            });
        }
        assertThat(steps).isGreaterThan(20);
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, 0, STOP_REPLICATION, replica1",
        "MYSQL, 1, STOP_REPLICATION, replica2",
        "MYSQL, 1, START_REPLICATION,",
        "MARIADB, 0, START_REPLICATION, replica1",
        "MARIADB, 1, STOP_REPLICATION, replica2",
        "MARIADB, 1, START_REPLICATION,"
    })
    void aSuccessorThatRestartedIsMadeWritableOnlyIfItLostNothing(
            Flavor flavor, int lostCount, Statement.Kind crashAt, String expectedPrimary) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, REPLICAS);
            sim.start();
            sim.setPromotionRule("replica1", PromotionRule.PREFER);
            sim.setPromotionRule("replica3", PromotionRule.MUST_NOT);
            cluster.awaitMoreRows(5);
            cluster.stopLoad();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == crashAt
                                    && sim.server("replica1").isWritable(),
                            () -> sim.faults().crashLeader(DOWNTIME));
            sim.faults().kill("primary");
            cluster.await("the crash", () -> sim.leader().isEmpty());

            sim.faults().kill("replica1");
            sim.faults().restart("replica1", /* isWritable= */ false, lostCount);
            sim.awaitRecovery();

            assertThat(isSuccessful(sim.recoveries().get(1))).isEqualTo(expectedPrimary != null);
            assertThat(sim.servers().stream().filter(SimServer::isWritable).map(SimServer::name))
                    .containsExactlyElementsOf(
                            Stream.ofNullable(expectedPrimary).toList());
            assertThat(sim.state().recoveries().serverStatuses().isFenced(sim.key("primary")))
                    .isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateThatCopiedFromAReplicaThatMustNotBePromotedIsStillPromoted(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "replica1", "replica2");
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(8), values -> true);
            sim.start();
            sim.setPromotionRule("replica2", PromotionRule.MUST_NOT);
            cluster.killPrimaryWithLaggingReplicas("replica1");
            cluster.awaitHook(HookPoint.FENCING);
            // The next leader has probed the candidate since it was repointed.
            sim.sleep(Duration.ofSeconds(6));
            assertThat(sim.server("replica1").source()).contains(sim.key("replica2"));

            sim.faults().crashLeader(DOWNTIME);

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(recovery.successor()).contains(sim.key("replica1"));
            cluster.assertReplicasFollowSuccessor(recovery, "replica1", "replica2");
        });
    }

    private static void assertFinished(Simulation sim, SimCluster cluster, int step) {
        cluster.await(
                "a successful recovery after a crash at step " + step,
                () -> successfulRecoveries(sim).stream().anyMatch(recovery -> !recovery.hasPendingHooks()));

        cluster.assertReplicasFollowSuccessor(successfulRecoveries(sim).get(0), REPLICAS);
        assertThat(successfulRecoveries(sim))
                .as("successes after a crash at step %d", step)
                .hasSize(1);
        assertThat(sim.recoveries())
                .filteredOn(recovery -> !isSuccessful(recovery))
                .allSatisfy(interruptedRecovery -> assertThat(interruptedRecovery
                                .acknowledgement()
                                .orElseThrow()
                                .comment())
                        .contains("did not finish the recovery"));
    }

    private static List<RecoveryRecord> successfulRecoveries(Simulation sim) {
        return sim.recoveries().stream()
                .filter(LeaderDiesDuringRecoveryTest::isSuccessful)
                .toList();
    }

    private static boolean isSuccessful(RecoveryRecord recovery) {
        return recovery.result().filter(RecoveryRecord.Result::isSuccessful).isPresent();
    }
}
