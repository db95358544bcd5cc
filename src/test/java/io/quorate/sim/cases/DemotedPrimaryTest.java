package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.Downtime;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restart discards {@code SET GLOBAL read_only}, so a former primary can come back writable. */
class DemotedPrimaryTest {

    @ParameterizedTest
    @EnumSource
    void isSetReadOnlyAfterEachRestartAndKeepsReplicating(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = demote(sim, flavor);
            for (int restart = 0; restart < 2; restart++) {
                sim.sleep(SimCluster.OBSERVATION_PERIOD);
                restart(sim, /* isWritable= */ true);
                cluster.await("the fence", sim.server("primary")::isReadOnly);
            }
            cluster.awaitHealthy("replica1", 2);
            sim.settle();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300, 3_000})
    void isSetReadOnlyIfItRestartsRightAfterTheTakeover(int delayMillis) {
        Simulation.run(sim -> {
            SimCluster cluster = demote(sim, Flavor.MYSQL);
            sim.sleep(Duration.ofMillis(delayMillis));
            restart(sim, /* isWritable= */ true);
            cluster.await("the fence", sim.server("primary")::isReadOnly);
        });
    }

    @Test
    void isSetReadOnlyByANewLeaderWhileRecoveriesAreOff() {
        Simulation.run(sim -> {
            SimCluster cluster = demote(sim, Flavor.MYSQL);
            Instant now = sim.clock().instant();
            Instant end = now.plusSeconds(3600);
            sim.commit(new MetadataChange.BeginDowntime(new Downtime(sim.key("primary"), "dba", "patch", now, end)));
            sim.commit(new MetadataChange.BeginMaintenance(sim.key("primary"), "dba", "patch", now, Optional.of(end)));
            sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));
            sim.sleep(SimCluster.OBSERVATION_PERIOD);

            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofSeconds(10)));
            restart(sim, /* isWritable= */ true);

            cluster.await("the fence", sim.server("primary")::isReadOnly);
        });
    }

    @Test
    void isFencedIfItFailedBeforeItBecameAReplica() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, Flavor.MYSQL);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults().kill("primary"));
            var _ = sim.takeOver("primary", Optional.of("replica1"));
            assertThat(sim.awaitRecovery().successor()).contains(sim.key("replica1"));

            sim.faults().restart("primary", /* isWritable= */ true, 0);

            cluster.await(
                    "the fence", () -> sim.state().recoveries().serverStatuses().isFenced(sim.key("primary")));
            assertThat(cluster.writableServers()).hasSize(1);
            assertThat(sim.server("replica1").isWritable()).isTrue();
        });
    }

    @Test
    void isSetReadOnlyIfItRejoinedAfterAFailover() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            SimCluster cluster = start(sim, Flavor.MYSQL);
            sim.faults().kill("primary");
            cluster.awaitRecovery();
            sim.faults().endOutage("primary");
            cluster.await("the rejoin", sim.server("primary")::isReplicating);
            sim.sleep(SimCluster.OBSERVATION_PERIOD);

            restart(sim, /* isWritable= */ true);

            cluster.await("the fence", sim.server("primary")::isReadOnly);
        });
    }

    @Test
    void aTargetThatALateStatementMadeWritableIsSetReadOnly() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, Flavor.MYSQL);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults().crashLeader(Duration.ofSeconds(20)));
            var _ = sim.takeOver("primary", Optional.of("replica1"));
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            sim.server("replica1").setReadOnly(false);

            cluster.await("the fence", sim.server("replica1")::isReadOnly);
            assertThat(sim.server("primary").isWritable()).isTrue();
        });
    }

    private static SimCluster start(Simulation sim, Flavor flavor) {
        SimCluster cluster = new SimCluster(sim, flavor, "replica1", "replica2");
        sim.start();
        cluster.stopLoad();
        sim.sleep(SimCluster.OBSERVATION_PERIOD);
        return cluster;
    }

    private static SimCluster demote(Simulation sim, Flavor flavor) {
        SimCluster cluster = start(sim, flavor);
        var _ = sim.takeOver("primary", Optional.of("replica1"));
        assertThat(cluster.awaitRecovery().successor()).contains(sim.key("replica1"));
        return cluster;
    }

    private static void restart(Simulation sim, boolean isWritable) {
        sim.faults().kill("primary");
        sim.faults().restart("primary", isWritable, 0);
    }
}
