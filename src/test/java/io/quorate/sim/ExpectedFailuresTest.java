package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The cases that fail because of a known issue in docs/reference/recovery/guarantees.md. Remove each with its fix. */
class ExpectedFailuresTest {

    @Test
    void aReplicaThatOnlyFollowersReachIsStillNotPromoted() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.start();
            sim.faults().beginOutage("db2", Faults.Outage.CUT_FROM_LEADER);

            sim.faults().kill("db1");

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofMinutes(1)))
                    .isFalse();
        });
    }
}
