package io.quorate.sim;

import static io.quorate.sim.RollingRestartTest.assertNothingIsLeft;
import static io.quorate.sim.RollingRestartTest.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.jobs.JobRequest;
import io.quorate.sim.SimJobs.LeaderLoss;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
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

    /** {@code PreemptionTest} covers the steps of the takeover. */
    @ParameterizedTest
    @CsvSource({"block,db2 db3", "continue,db2 db3", "continue,db2"})
    void writesResumeWithoutLossIfThePrimaryFailsAtAnyStep(String onTooFewReplicas, String replicas) {
        List<LosslessChecks> checks = new ArrayList<>();
        SimJobs.runWithFaultAtEveryStep(
                sim -> {
                    RollingRestartAvailabilityTest.addCluster(sim, "lossless", onTooFewReplicas, replicas.split(" "));
                    JobRequest request = start(sim, Map.of());
                    checks.add(0, new LosslessChecks(sim));
                    return request;
                },
                sim -> sim.servers().stream()
                        .filter(server -> server.isWritable()
                                && sim.state().recoveries().running().isEmpty())
                        .forEach(primary -> sim.faults().kill(primary.name())),
                (sim, job) -> {
                    assertThat(sim.servers())
                            .allMatch(server -> server.restartBehavior().restarts() <= 1);
                    assertNothingIsLeft(sim);
                    checks.remove(0).check();
                    // The preview of a pair says that no failover is possible while a server is down.
                    if (sim.servers().size() > 2) {
                        int earlierWrites = sim.network().writes().size();
                        sim.addLoad(Duration.ofMillis(500));
                        sim.await(
                                "a commit",
                                () -> sim.network().writes().stream()
                                        .skip(earlierWrites)
                                        .anyMatch(Write::isAcknowledged));
                    }
                });
    }
}
