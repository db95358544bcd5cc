package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.sim.Faults;
import io.quorate.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The nodes start while a replica hangs, and the primary dies before their first probe of that replica has ended. */
class PartialViewTest {

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyDetectionCoversAllReplicas(long seed) {
        Simulation.run(seed, sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.start();
            sim.sleep(Duration.ofSeconds(5));
            sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));

            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofSeconds(1)));
            sim.faults().beginOutage("db4", Faults.Outage.HANG);
            sim.sleep(Duration.ofMillis(1200));
            sim.faults().kill("db1");
            sim.sleep(Duration.ofSeconds(30));

            assertThat(sim.state().recoveries().detections())
                    .extracting(detection -> detection.failure().replicas())
                    .containsOnly(List.of(sim.key("db2"), sim.key("db3"), sim.key("db4")));
            sim.faults().endOutage("db4");
            sim.commit(new RecoveryChange.SetRecoveriesDisabled(false));
        });
    }
}
