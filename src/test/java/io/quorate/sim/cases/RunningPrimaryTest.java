package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.SimServer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Recoveries of a running primary. */
class RunningPrimaryTest {

    @Test
    void aReadOnlyPrimaryIsMadeWritableUnlessItIsInMaintenance() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.start();
            SimServer primary = sim.server("primary");
            sim.commit(new MetadataChange.BeginMaintenance(
                    primary.key(), "ann", "checks", sim.clock().instant(), Optional.empty()));
            primary.setReadOnly(true);
            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            assertThat(sim.recoveries()).isEmpty();

            sim.commit(new MetadataChange.EndMaintenance(
                    sim.state().metadata().maintenances().get(primary.key()).id()));

            RecoveryRecord recovery = cluster.awaitRecovery();
            assertThat(recovery.kind()).isEqualTo(RecoveryKind.WRITABILITY);
            cluster.assertRecordedFailure(recovery, "primary", "NoWriteableMasterStructureWarning");
            assertThat(cluster.successorOf(recovery)).isEqualTo(primary);
            assertThat(primary.isReadOnly()).isFalse();
            assertThat(primary.instance().isSuperReadOnly()).isFalse();

            // The primary is recorded as its own successor, which must not block a failover.
            sim.faults().kill("primary");
            cluster.assertReplicasFollowSuccessor(cluster.awaitRecovery(), "replica1");
        });
    }
}
