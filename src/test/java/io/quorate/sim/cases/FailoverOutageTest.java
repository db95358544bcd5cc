package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.WriteOutage;
import io.quorate.sim.Simulation;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Compares the outage that is derived from a recovery's stored sentences with what happened in the simulation. */
class FailoverOutageTest {

    @Test
    void theOutageOfAFailoverRunsFromTheFirstFailedProbeUntilTheSuccessorIsWritable() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1", "replica2");
            sim.start();
            cluster.awaitHealthy("primary", 2);
            Instant killedAt = sim.clock().instant();
            sim.faults().kill("primary");

            RecoveryRecord recovery = cluster.awaitRecovery();

            Duration outage = WriteOutage.of(recovery, sim.state().recoveries().stepsOf(recovery.uid()))
                    .orElseThrow();
            assertThat(outage)
                    .isPositive()
                    .isLessThanOrEqualTo(
                            Duration.between(killedAt, recovery.ended().orElseThrow()));
            assertThat(recovery.needsAcknowledgement()).isTrue();
        });
    }
}
