package io.quorate.consensus.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Runs 500 seeds and five million events. The system properties of {@link SimulationSeries} select longer runs. */
class RaftSimulationIT {

    @Test
    void invariantsHoldThroughFiveMillionEvents() {
        SimulationSeries series = new SimulationSeries(1_000, 500, 10_000).run();
        System.out.println("Raft simulation: " + series);
        assertThat(series.failureReport()).isEmpty();
        if (System.getProperty("simulation.seeds") == null) {
            assertThat(series.runs()).isGreaterThanOrEqualTo(500);
            assertThat(series.events()).isGreaterThanOrEqualTo(5_000_000);
        }
    }
}
