package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Servers restart or stall while the pre-failover hook runs. */
class DuringRecoveryTest {

    private static void start(Simulation sim) {
        sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(2), values -> true);
        sim.start();
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void thePrimaryKeepsItsRoleIfItRestartsWhileHooksRun(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "replica1", "replica2");
            start(sim);
            cluster.awaitMoreRows(20);
            sim.faults().kill("primary");
            cluster.awaitHook(HookPoint.PRE_FAILOVER);

            sim.faults().restart("primary", /* isWritable= */ true, 0);
            for (String replica : List.of("replica1", "replica2")) {
                sim.server(replica).stopReplication(ReplicationThreads.IO);
                cluster.startReplication(replica);
            }

            RecoveryRecord recovery = cluster.awaitRecovery();
            cluster.assertRefused(recovery, "the primary came back before anything was done");
            assertThat(recovery.result().orElseThrow().participants()).isEmpty();
            cluster.awaitHook(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
            cluster.assertReplicateFrom("primary", "replica1", "replica2");
            assertThat(cluster.writableServers()).containsExactly("primary");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void promotesAnotherReplicaWhenTheBestCandidatesNetworkStalls(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "best", "replica2", "replica3");
            start(sim);
            cluster.killPrimaryWithLaggingReplicas("replica2", "replica3");
            cluster.awaitHook(HookPoint.PRE_FAILOVER);

            sim.faults().beginOutage("best", Outage.ISOLATE);

            RecoveryRecord recovery = cluster.awaitRecovery();
            assertThat(recovery.result().orElseThrow().lostReplicas()).contains(sim.key("best"));
            cluster.assertReplicasFollowSuccessor(recovery, "replica2", "replica3");
            cluster.assertDowntimedAsLost("primary", "best");
        });
    }

    @Test
    void aNamedSuccessorWaitsForAnAutomaticAttemptThatFails() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1", "replica2");
            AtomicInteger attempts = new AtomicInteger();
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(2), values -> attempts.incrementAndGet() > 1);
            sim.start();
            sim.faults().kill("primary");
            cluster.awaitHook(HookPoint.PRE_FAILOVER);

            sim.await(sim.recover("primary", Optional.of("replica2")));

            assertThat(cluster.writableServers()).containsExactly("replica2");
        });
    }
}
