package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** No recovery acts on a former primary as if that server were still the primary. */
class ReplacedPrimaryTest {

    @Test
    void aFencedReplicaOfADeadFormerPrimaryIsNotPromoted() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, Flavor.MYSQL, "target", "replica1", "replica2");
            sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
            sim.start();
            sim.faults().beforeStatement(statement -> statement.kind() == Statement.Kind.RESET_REPLICATION, () -> {
                sim.faults().kill("target");
                sim.faults().kill("primary");
            });
            sim.await(sim.takeOver("primary", Optional.of("target")));
            cluster.awaitRecovery();
            SimServer successor = cluster.successorOf(cluster.awaitRecovery());
            sim.sleep(Duration.ofSeconds(3));

            // The target's replication was not reset, so the target restarts as a replica of the dead former primary.
            sim.faults().restart("target", /* isWritable= */ false, 0);

            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            assertThat(sim.recoveries()).hasSize(2);
            assertThat(sim.server("target").isWritable()).isFalse();
            assertThat(successor.isWritable()).isTrue();
        });
    }

    @Test
    void aTakeoverIsRefusedIfAFailoverReplacedThePrimaryDuringItsChecks() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, Flavor.MYSQL, "replica1", "replica2", "replica3");
            sim.configure(RecoveryKeys.PRIMARY_STALL_SECONDS, 1);
            sim.start();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.SET_NET_TIMEOUT
                                    && statement.server().isNetTimeoutLowered(),
                            () -> sim.faults().beginOutage("primary", Outage.ISOLATE));
            CompletableFuture<RecoveryOutcome> takeover = sim.takeOver("primary", Optional.of("replica3"));
            RecoveryRecord failover = cluster.awaitRecovery();
            assertThat(failover.kind()).isEqualTo(RecoveryKind.PRIMARY);

            sim.faults().endOutage("primary");

            sim.await(takeover);
            RecoveryRecord refusedTakeover = cluster.awaitRecovery();
            assertThat(refusedTakeover.successor()).isEmpty();
            assertThat(refusedTakeover.intent()).isEmpty();
            assertThat(cluster.successorOf(failover).source()).isEmpty();
        });
    }
}
