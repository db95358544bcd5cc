package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryRecord;
import io.quorate.settings.RecoveryKeys;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.SimServer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A former primary returns after a failover. */
class RejoinTest {

    @Test
    void automaticRejoinAttachesTheFormerPrimaryAndALostReplica() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1", "replica2", "replica3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            sim.start();
            cluster.awaitMoreRows(1);
            cluster.stopLoad();
            sim.faults().kill("replica3");
            sim.faults().kill("primary");
            RecoveryRecord recovery = cluster.awaitRecovery();
            SimServer newPrimary = cluster.successorOf(recovery);

            sim.faults().endOutage("replica3");
            sim.faults().restart("primary", /* isWritable= */ true, /* lostTransactions= */ 0);

            cluster.awaitHealthy(newPrimary.name(), 3);
            for (String name : List.of("primary", "replica3")) {
                String expectedStepMessage = sim.key(name) + " rejoined: it replicates from " + newPrimary.key();
                cluster.await(expectedStepMessage, () -> sim.timeline(recovery).contains(expectedStepMessage));
                assertThat(cluster.isDowntimed(name))
                        .as("whether %s is downtimed", name)
                        .isFalse();
            }
            cluster.assertReplicasFollowSuccessor(recovery, "primary", "replica1", "replica2", "replica3");
        });
    }
}
