package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failover waits for no timeout when the servers already show the answer, and overlooks no replica. */
class SelectionTest {

    @ParameterizedTest
    @CsvSource({"MYSQL, 1000, false", "MARIADB, 1000, false", "MYSQL, 2, true"})
    void aDonorWhoseSqlThreadFailsIsRestartedOrGivenUp(Flavor flavor, int failures, boolean isComplete) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "best", "donor");
            sim.start();
            sim.setPromotionRule("best", PromotionRule.PREFER);
            sim.faults().slowApplier("donor", Duration.ofMillis(500));
            sim.faults().delayReceiver("best", Duration.ofSeconds(1));
            cluster.awaitMoreRows(8);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.CHANGE_SOURCE,
                            () -> sim.server("donor").setLockWaitTimeouts(failures));
            sim.faults().kill("primary");

            RecoveryRecord recovery = cluster.awaitRecovery();

            assertThat(durationOf(recovery)).isLessThan(Duration.ofSeconds(10));
            assertThat(recovery.successor()).contains(sim.key("best"));
            assertThat(recovery.result().orElseThrow().isSuccessful())
                    .as("the donor's transactions are copied")
                    .isEqualTo(isComplete);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aHangingStatusQueryIsAwaitedOnlyIfItsReplicaMayHaveTheOnlyCopy(int acknowledgements) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1", "replica2", "replica3", "replica4");
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, acknowledgements);
            sim.start();
            sim.sleep(Duration.ofSeconds(20));
            SimServer slow = sim.servers().stream()
                    .filter(server -> server.instance().semiSync().replicaActive())
                    .findFirst()
                    .orElseThrow();
            slow.delayStatusQueries(Duration.ofSeconds(15));
            sim.faults().kill("primary");

            RecoveryRecord recovery = cluster.awaitRecovery();

            assertThat(durationOf(recovery).toSeconds() < 10).isEqualTo(acknowledgements == 2);
            assertThat(cluster.acknowledgedWrites()).allMatch(cluster.successorOf(recovery)::hasRowOf);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aTakeoverMovesNoReplicaBelowATargetThatLacksItsTransactions(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "target", "ahead");
            sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ZERO, values -> {
                sim.faults().delayReceiver("target", Duration.ofSeconds(20));
                return true;
            });
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofMillis(500), values -> true);
            sim.start();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.STOP_REPLICATION,
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofMillis(20),
                                            () -> sim.faults().kill("primary")));

            var _ = sim.takeOver("primary", Optional.of("target"));
            cluster.await(
                    "the failover",
                    () -> sim.recoveries().size() == 2
                            && !sim.recoveries().get(1).isRunning());

            SimServer successor = cluster.successorOf(sim.recoveries().get(1));
            assertThat(successor.rows())
                    .containsAllEntriesOf(sim.server("ahead").rows());
            assertThat(sim.recoveries().get(1).result().orElseThrow().isSuccessful())
                    .isTrue();
        });
    }

    @Test
    void aTakeoverWaitsForItsTargetUpToTheLagLimit() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "target", "ahead");
            sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ZERO, values -> {
                sim.faults().delayReceiver("target", Duration.ofSeconds(15));

                return true;
            });
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofMillis(500), values -> true);
            sim.start();

            var _ = sim.takeOver("primary", Optional.of("target"));
            RecoveryRecord takeover = cluster.awaitRecovery();

            assertThat(takeover.successor()).contains(sim.key("target"));
            assertThat(durationOf(takeover)).isGreaterThan(Duration.ofSeconds(12));
        });
    }

    private static Duration durationOf(RecoveryRecord recovery) {
        return Duration.between(recovery.startedAt(), recovery.ended().orElseThrow());
    }
}
