package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ForgottenClusterTest {

    /** The alias may match the recovery filters, and only the policy has kept the cluster's failovers off. */
    @Test
    void theManualAliasDoesNotReturnWithoutThePolicy() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.start();
            String id = sim.cluster("db1").id().orElseThrow();
            sim.commit(new MetadataChange.SetAliasOverride("db1:3306", "shop"));
            sim.commit(new ClusterChange.SetPolicy(id, false, new TreeMap<>(Map.of("recoverPrimary", "false"))));
            sim.await("the alias", () -> sim.cluster("db1").alias().equals("shop"));

            sim.commit(new FleetChange.Forget(
                    List.of(sim.key("db1"), sim.key("db2")), sim.clock().instant()));
            sim.await("the removal", () -> sim.state().clusters().nameOf(id).isEmpty());
            sim.commit(new FleetChange.Discover(new TreeSet<>(List.of(sim.key("db1")))));
            sim.sleep(Duration.ofSeconds(20));

            assertThat(sim.cluster("db1").id()).isPresent();
            assertThat(sim.cluster("db1").alias()).isEqualTo("db1:3306");
        });
    }
}
