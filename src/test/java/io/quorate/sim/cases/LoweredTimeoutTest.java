package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The next leader restores a {@code replica_net_timeout} that a crashed leader had lowered. */
class LoweredTimeoutTest {

    private static final long DEFAULT_TIMEOUT_SECONDS = 60;

    @Test
    void netTimeoutIsRestoredIfTheLeaderCrashesWhileRecheckingAConnectionError() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, Flavor.MYSQL, "replica1", "replica2");
            sim.start();
            AtomicBoolean hasCrashed = new AtomicBoolean();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.STOP_REPLICATION
                                    && statement.server().netTimeoutSeconds() == 1
                                    && sim.recoveries().stream().anyMatch(RecoveryRecord::isRunning),
                            () -> {
                                hasCrashed.set(true);
                                sim.faults().crashLeader(Duration.ofSeconds(5));
                            });

            // The replicas notice the failure before the leader does. The leader cannot tell whether their errors
            // predate the failure, so it rechecks them.
            sim.faults().pauseLeader(Duration.ofMillis(300));
            sim.faults().kill("primary");

            cluster.await("the leader's crash", hasCrashed::get);
            cluster.await(
                    "a successor",
                    () -> sim.recoveries().stream()
                            .anyMatch(recovery -> recovery.successor().isPresent()));
            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            assertThat(sim.server("replica1").netTimeoutSeconds()).isEqualTo(DEFAULT_TIMEOUT_SECONDS);
            assertThat(sim.server("replica2").netTimeoutSeconds()).isEqualTo(DEFAULT_TIMEOUT_SECONDS);
        });
    }

    @Test
    void netTimeoutIsRestoredIfTheLeaderCrashesDuringATakeoverLoginCheck() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, Flavor.MYSQL, "replica1", "replica2");
            sim.start();
            SimServer primary = sim.server("primary");
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.SET_NET_TIMEOUT,
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().crashLeader(Duration.ofSeconds(5))));

            var _ = sim.takeOver("primary", Optional.of("replica1"));

            cluster.await("a lowered timeout", () -> primary.netTimeoutSeconds() < DEFAULT_TIMEOUT_SECONDS);
            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            assertThat(primary.netTimeoutSeconds()).isEqualTo(DEFAULT_TIMEOUT_SECONDS);
            cluster.assertNothingWasDone();
        });
    }

    @Test
    void aTakeoverLowersNoTimeoutThatItCouldNotRecord() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, Flavor.MYSQL, "replica1", "replica2");
            sim.start();
            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.SET_NET_TIMEOUT,
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().crashLeader(Duration.ofSeconds(5))));
            sim.faults().loseNextProposalOutcome(/* isCommitted= */ false);

            var _ = sim.takeOver("primary", Optional.of("replica1"));

            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            assertThat(sim.server("primary").netTimeoutSeconds()).isEqualTo(DEFAULT_TIMEOUT_SECONDS);
            cluster.assertNothingWasDone();
        });
    }
}
