package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.Transition;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cases that fail because of a known issue in docs/reference/recovery/guarantees.md. Remove each with its fix. */
class ExpectedFailuresTest {

    @ParameterizedTest(name = "{3}")
    @CsvSource({
        "216, 2, WHOLE, a candidate stays stopped below its donor after an aborted failover",
        "375, 2, WHOLE, a resumed failover that aborts starts only the candidate's I/O thread",
        "534, 2, WHOLE, a reset candidate is not attached to the next one",
        "562, 2, WHOLE, a replica that hung in an aborted failover stays stopped",
        "1063, 2, WHOLE, a replica that was cut off during its relocation stays stopped",
        "1110, 2, WHOLE, the target of a resumed takeover keeps its source"
    })
    void stillFails(long seed, int addedFaults, Invariant invariant, String issue) {
        assertThat(Scenario.run(Plan.draw(seed), addedFaults).failure())
                .as(issue)
                .hasValueSatisfying(failure -> assertThat(failure).hasMessageStartingWith(invariant + ":"));
    }

    @Test
    void theOldAndTheNewPrimaryStillBothStayFenced() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.start();
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof RecoveryChange.PublishSuccessor) {
                        sim.faults().kill("db2");
                    }
                }

                @Override
                public void committed(String node, Change change, Transition transition) {
                    if (change instanceof RecoveryChange.PublishSuccessor) {
                        sim.faults().crashLeader(Duration.ofSeconds(1));
                    }
                }
            });
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults().endOutage("db1");
            sim.faults().endOutage("db2");
            sim.sleep(Duration.ofMinutes(1));

            assertThat(sim.servers())
                    .allMatch(
                            server -> sim.state().recoveries().serverStatuses().isFenced(server.key()));
        });
    }
}
