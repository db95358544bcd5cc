package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.sim.Simulation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Settings that prevent an automatic failover. */
class SwitchesTest {

    private static final String[] REPLICAS = {"replica1", "replica2"};

    @Test
    void aDowntimedPrimaryIsNotRecovered() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            sim.start();
            cluster.beginDowntime("primary");

            sim.faults().kill("primary");
            sim.sleep(SimCluster.OBSERVATION_PERIOD);

            cluster.assertNothingWasDone();
            Diagnosis diagnosis = cluster.awaitDiagnosis("primary", "DeadMaster", "replicas confirm the failure");
            assertThat(diagnosis.isDowntimed()).isTrue();
            assertThat(sim.state().recoveries().detections()).isEmpty();
        });
    }

    @Test
    void aFailureIsReportedButNotRecoveredWhenNoFilterMatchesTheCluster() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of("alias=another"));
            sim.start();

            sim.faults().kill("primary");
            sim.sleep(SimCluster.OBSERVATION_PERIOD);

            cluster.assertNothingWasDone();
            cluster.awaitDiagnosis("primary", "DeadMaster", "replicas confirm the failure");
            cluster.assertWarningLogged(
                    "DeadMaster of " + sim.key("primary") + " is not recovered", "RecoverMasterClusterFilters");
            assertThat(sim.state().recoveries().detections()).isNotEmpty();
            assertThat(sim.cluster("primary")
                            .recoveryRefusalReason(sim.key("primary"))
                            .orElseThrow())
                    .contains("no filter for automatic recovery covers the cluster", "RecoverMasterClusterFilters");
        });
    }
}
