package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExactSemiSyncTest {

    @Test
    void anEarlierAdjustmentDoesNotBlockTheReplacementOfAFailedAcknowledger() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "first", "second", "third");
            sim.configure(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS, true);
            sim.server("primary").enableSemiSyncSource(Duration.ofDays(1));
            for (String replica : List.of("first", "second", "third")) {
                sim.server(replica).setSemiSyncPriority(1);
                sim.server(replica).enableSemiSyncReplica();
            }
            sim.start();
            assertThat(cluster.awaitRecovery().failure().analysis()).isEqualTo("MasterWithTooManySemiSyncReplicas");

            for (String acknowledger : List.of("first", "second")) {
                sim.faults().kill(acknowledger);
                Write write = sim.network().addClient("after-" + acknowledger).write(sim.server("primary"));

                assertThat(sim.waitUntil(write::isAcknowledged, Duration.ofMinutes(1)))
                        .isTrue();
                assertThat(cluster.awaitRecovery().failure().analysis()).isEqualTo("LockedSemiSyncMaster");
            }
        });
    }

    @Test
    void tooManySemiSyncReplicasDoNotKeepARestartedPrimaryReadOnly() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "first", "second");
            sim.configure(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS, true);
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.server("primary").enableSemiSyncSource(Duration.ofDays(1));
            for (String replica : List.of("first", "second")) {
                sim.server(replica).setSemiSyncPriority(1);
                sim.server(replica).enableSemiSyncReplica();
            }
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            sim.start();
            cluster.awaitRecovery();

            List.of("primary", "first", "second").forEach(sim.faults()::kill);
            List.of("primary", "first", "second")
                    .forEach(host -> sim.faults().restart(host, /* isWritable= */ false, 0));

            assertThat(sim.waitUntil(sim.server("primary")::isWritable, Duration.ofMinutes(1)))
                    .isTrue();
        });
    }
}
