package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The cases that fail because of a known issue in docs/reference/recovery/guarantees.md. Remove each with its fix. */
class ExpectedFailuresTest {

    @Test
    void aCommitThatARestartLosesDuringAForcedFailoverStillCountsAsNotLost() {
        assertThatThrownBy(() -> RoleChangeScript.run(Flavor.MYSQL, script -> {
                    Simulation sim = script.sim();
                    sim.addCluster("db1", "db2", "db3");
                    sim.server("db1").setDurable(false);
                    sim.server("db2").setConnectRetry(Duration.ofMillis(1));
                    sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(8), values -> true);
                    script.start();
                    var _ = sim.forceFailover("db1", Optional.of("db2"));
                    sim.sleep(Duration.ofSeconds(3));
                    sim.faults().delayReceiver("db2", Duration.ofMillis(500));
                    script.commit("db1");
                    sim.sleep(Duration.ofMillis(50));
                    sim.faults().beginOutage("db3", Faults.Outage.ISOLATE);

                    script.restart("db1", /* isWritable= */ true, 1);
                    script.commit("db1");
                    sim.awaitRecovery();
                    sim.sleep(RoleChangeScript.SEVERAL_PROBES);
                }))
                .rootCause()
                .hasMessageStartingWith("COST");
    }

    /** Semi-sync has kept the commits of both servers waiting, so either server could be opened. */
    @Test
    void aLosslessFailoverWithoutASuccessorStillLeavesBothServersReadOnly() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.sleep(Duration.ofSeconds(7));
            Faults faults = sim.faults();
            faults.beforeStatement(statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE, () -> {
                faults.beginOutage("db2", Faults.Outage.ISOLATE);
                faults.runAfter(Duration.ofMillis(700), () -> faults.endOutage("db1"));
                faults.runAfter(Duration.ofSeconds(7), () -> faults.endOutage("db2"));
            });

            faults.beginOutage("db1", Faults.Outage.ISOLATE);

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.sleep(Duration.ofMinutes(2));
            assertThat(sim.servers()).noneMatch(SimServer::isWritable);
        });
    }
}
