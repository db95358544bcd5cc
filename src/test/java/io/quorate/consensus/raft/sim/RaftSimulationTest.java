package io.quorate.consensus.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A short simulation. {@link RaftSimulationIT} is the long version. */
class RaftSimulationTest {

    @Test
    void invariantsHoldUnderFaultsAndTheClusterRecovers() {
        SimulationSeries series = new SimulationSeries(1, 100, 2_000).run();
        assertThat(series.failureReport()).isEmpty();
    }

    @Test
    void losesNothingWhenDisksAreRolledBack() {
        SimulationSeries series = new SimulationSeries(1, 60, 10_000).runWithRollbacks();
        System.out.println("Raft simulation with rollbacks: " + series);
        assertThat(series.failureReport()).isEmpty();
        if (System.getProperty("simulation.seeds") == null) {
            assertThat(series.incarnationChanges()).isPositive();
            assertThat(series.rollbacks() - series.incarnationChanges()).isGreaterThan(5);
        }
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        SeededRun first = SeededRun.of(4, 1_500, BugInjector.NONE);
        SeededRun second = SeededRun.of(4, 1_500, BugInjector.NONE);
        assertThat(second).isEqualTo(first);
    }
}
