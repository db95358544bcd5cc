package io.quorate.sim;

import static io.quorate.sim.RollingRestartTest.addLosslessCluster;
import static io.quorate.sim.RollingRestartTest.assertNothingIsLeft;
import static io.quorate.sim.RollingRestartTest.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimJobs.LeaderLoss;
import io.quorate.sim.server.SimServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The faults at every step of a rolling restart for which {@link RollingRestartTest} has no time. */
@Tag("long")
class RollingRestartFaultsIT {

    @ParameterizedTest
    @CsvSource({"CRASH,false", "CRASH,true", "TRANSFER,true", "PAUSE,true"})
    void eachServerRestartsOnceIfTheLeaderIsLostAtAnyStep(LeaderLoss loss, boolean isUpgrade) {
        RollingRestartTest.loseTheLeaderAtEveryStep(loss, isUpgrade, RollingRestartTest::addLosslessCluster);
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN_COMMIT,true", "UNKNOWN_DROP,false"})
    void theOutcomeOfAnyCommitMayBeUnknown(LeaderLoss loss, boolean isUpgrade) {
        RollingRestartTest.loseTheLeaderAtEveryStep(loss, isUpgrade, RollingRestartTest::addLosslessCluster);
    }

    /** The simulation's invariants check that no commit is lost and that one server is writable. */
    @Test
    void thePrimaryMayFailAtAnyStep() {
        SimJobs.runWithFaultAtEveryStep(
                sim -> {
                    addLosslessCluster(sim);
                    sim.addReplica("db4", "db1");
                    return start(sim, Map.of());
                },
                sim -> sim.servers().stream()
                        .filter(SimServer::isWritable)
                        .forEach(primary -> sim.faults().kill(primary.name())),
                (sim, job) -> {
                    assertThat(sim.servers())
                            .allMatch(server -> server.restartBehavior().restarts() <= 1);
                    assertNothingIsLeft(sim);
                });
    }
}
