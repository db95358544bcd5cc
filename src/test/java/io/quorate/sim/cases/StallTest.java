package io.quorate.sim.cases;

import io.quorate.settings.DiscoveryKeys;
import io.quorate.settings.RecoveryKeys;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A primary that stalls briefly stays the primary. Its replicas reconnect before their retry interval ends. */
class StallTest {

    private static final String[] REPLICAS = {"replica1", "replica2"};

    private static void assertPrimaryKeepsItsRoleAfterAStall(Simulation sim, SimCluster cluster) {
        cluster.awaitMoreRows(10);

        sim.faults().beginOutage("primary", Outage.HANG);
        cluster.awaitFailingFor("primary", Duration.ofSeconds(4));
        sim.faults().endOutage("primary");

        cluster.assertNothingWasDone();
        cluster.assertReplicateFrom("primary", REPLICAS);
        cluster.assertNothingWasDone();
    }

    @Test
    void anAsynchronousPrimaryKeepsItsRoleAfterAShortStall() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            sim.start();

            assertPrimaryKeepsItsRoleAfterAStall(sim, cluster);
        });
    }

    @Test
    void semiSyncCommitsContinueAfterAStallWithinTheConfirmationWindow() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            Stream.of(REPLICAS).map(sim::server).forEach(SimServer::enableSemiSyncReplica);
            sim.server("primary").enableSemiSyncSource(Duration.ofDays(1));
            sim.configure(RecoveryKeys.FAILURE_CONFIRMATION_SECONDS, 15);
            sim.start();

            assertPrimaryKeepsItsRoleAfterAStall(sim, cluster);
        });
    }

    @Test
    void aPrimaryThatDiesWhileItsReplicasWaitToRetryIsReplaced() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            Stream.of(REPLICAS).forEach(name -> sim.server(name).setConnectRetry(Duration.ofMinutes(1)));
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 1);
            sim.start();
            cluster.stopLoad();
            cluster.beginDowntime("primary");
            sim.faults().kill("primary");
            sim.sleep(Duration.ofSeconds(2));
            sim.faults().restart("primary", /* isWritable= */ true, /* lostTransactions= */ 0);
            sim.sleep(Duration.ofSeconds(2));
            cluster.awaitHealthy("primary", 0);

            sim.faults().kill("primary");
            cluster.awaitFailingFor("primary", Duration.ZERO);
            cluster.endDowntime("primary");

            cluster.assertReplicasFollowSuccessor(cluster.awaitRecovery(), REPLICAS);
        });
    }
}
