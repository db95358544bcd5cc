package io.quorate.sim.cases;

import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import org.junit.jupiter.api.Test;

/** A source dies while a replica cannot be repointed. */
class StuckReplicaTest {

    @Test
    void aHungReplicaIsRepointedWhenItResumes() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1", "replica2");
            sim.start();
            sim.faults().beginOutage("replica1", Outage.HANG);
            cluster.awaitMoreRows(20);
            cluster.stopLoad();
            sim.faults().kill("primary");
            RecoveryRecord recovery = cluster.awaitRecovery();
            cluster.assertDowntimedAsLost("replica1");

            sim.faults().endOutage("replica1");

            cluster.assertReplicasFollowSuccessor(recovery, "replica1", "replica2");
            cluster.await("the end of the replica's downtime", () -> !cluster.isDowntimed("replica1"));
        });
    }
}
