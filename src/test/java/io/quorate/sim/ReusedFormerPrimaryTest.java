package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator may put a former primary to another use. */
class ReusedFormerPrimaryTest {

    private static final Duration SEVERAL_POLLS = Duration.ofSeconds(15);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void staysWritableThroughARestartAndAChangeOfLeader(boolean isDetached) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.awaitRecovery();
            // Two writable servers are intended here.
            sim.servers().forEach(server -> sim.checkedCluster(server).markTampered(server));
            SimServer demoted = sim.server("db1");
            restart(sim, /* isWritable= */ false);

            if (isDetached) {
                demoted.resetReplication();
            }
            demoted.setReadOnly(false);
            sim.sleep(SEVERAL_POLLS);
            sim.faults().transferLeadership();
            restart(sim, /* isWritable= */ true);

            assertThat(demoted.isWritable()).isTrue();
        });
    }

    private static void restart(Simulation sim, boolean isWritable) {
        sim.faults().kill("db1");
        sim.faults().restart("db1", isWritable, 0);
        sim.sleep(SEVERAL_POLLS);
    }
}
