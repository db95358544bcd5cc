package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.RelayLogStall;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The I/O thread of db2 hangs in a write to its relay log, so it neither acknowledges, notices a failure, nor stops. */
class StalledReplicaTest {
    private static final Duration DETECTION_TIME = Duration.ofSeconds(8);

    private static void start(Simulation sim, Flavor flavor, String... hosts) {
        sim.setFlavor(flavor);
        sim.addCluster("db1", hosts);
        RecommendedConfiguration.applyTo(sim);
        sim.start();
        sim.sleep(Duration.ofSeconds(21));
        assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).servers()).contains(sim.key("db2"));
    }

    private static Write commit(Simulation sim) {
        Write write = sim.network().addClient("tester").write(sim.server("db1"));
        sim.await("the commit", write::isAcknowledged);
        return write;
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, VISIBLE", "MYSQL, HIDDEN", "MARIADB, VISIBLE", "MARIADB, HIDDEN"})
    void anotherReplicaTakesItsPlaceWithinSeconds(Flavor flavor, RelayLogStall stall) {
        Simulation.run(sim -> {
            sim.addLoad(Duration.ofMillis(100));
            start(sim, flavor, "db2", "db3", "db4");

            sim.server("db2").stallRelayLog(stall);
            sim.sleep(DETECTION_TIME);

            assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).servers())
                    .containsExactly(sim.key("db3"), sim.key("db4"));
            sim.faults().kill("db1");
            RecoveryRecord failover = sim.awaitRecovery();
            assertThat(failover.successor().orElseThrow()).isIn(sim.key("db3"), sim.key("db4"));
            assertThat(failover.cost().orElseThrow().verdict()).isEqualTo(RecoveryCost.Verdict.NOTHING_LOST);

            sim.server("db2").resumeRelayLog();
            sim.await(
                    "db2 follows the successor",
                    () -> sim.server("db2").source().equals(failover.successor())
                            && sim.server("db2").isReplicating());
        });
    }

    /** MySQL can exit when it stops an I/O thread on a full disk. */
    @Test
    void itsCrashDuringTheFailoverDoesNotDelayThePromotion() {
        Simulation.run(sim -> {
            sim.addLoad(Duration.ofMillis(100));
            start(sim, Flavor.MYSQL, "db2", "db3");
            sim.server("db2").stallRelayLog(RelayLogStall.VISIBLE);
            sim.sleep(DETECTION_TIME);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server() == sim.server("db2")
                                    && statement.kind() == Statement.Kind.STOP_REPLICATION,
                            () -> sim.faults().kill("db2"));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            assertThat(sim.server("db2").isRunning()).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(RelayLogStall.class)
    void itAcknowledgesAgainOnceItsDiskWorks(RelayLogStall stall) {
        Simulation.run(sim -> {
            sim.addLoad(Duration.ofMillis(100));
            start(sim, Flavor.MYSQL, "db2", "db3");
            sim.server("db2").stallRelayLog(stall);
            sim.sleep(DETECTION_TIME);
            assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).servers()).containsExactly(sim.key("db3"));

            sim.server("db2").resumeRelayLog();
            sim.sleep(DETECTION_TIME);

            assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).servers()).hasSize(2);
            assertThat(sim.recoveries()).isEmpty();
        });
    }

    /** The old primary still runs, and reaches db2 when that replica resumes. */
    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void itCannotAcknowledgeAfterAFailoverThatCouldNotStopIt(Flavor flavor, boolean isForced) {
        Simulation.run(sim -> {
            start(sim, flavor, "db2", "db3");
            sim.server("db2").stallRelayLog(RelayLogStall.VISIBLE);
            Write early = commit(sim);

            sim.faults().beginOutage("db1", Outage.ISOLATE);
            if (isForced) {
                var _ = sim.forceFailover("db1", Optional.empty());
            }

            RecoveryRecord failover = sim.awaitRecovery();
            assertThat(failover.successor()).contains(sim.key("db3"));
            assertThat(failover.cost().orElseThrow().reason()).isEqualTo(RecoveryCost.Reason.OLD_PRIMARY_NOT_SEEN);
            assertThat(sim.server("db3").hasRowOf(early)).isTrue();
            sim.faults().endOutage("db1");
            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);
            Write late = sim.network().addClient("late").write(sim.server("db1"));
            sim.server("db2").resumeRelayLog();
            sim.sleep(Duration.ofSeconds(30));
            assertThat(late.isAcknowledged()).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, VISIBLE", "MYSQL, HIDDEN", "MARIADB, VISIBLE", "MARIADB, HIDDEN"})
    void noReplicaIsPromotedWithoutACommitThatOnlyItHasReceived(Flavor flavor, RelayLogStall stall) {
        Simulation.run(sim -> {
            start(sim, flavor, "db2", "db3");
            sim.faults().delayReceiver("db3", Duration.ofSeconds(20));
            Write write = commit(sim);
            sim.server("db2").stallRelayLog(stall);
            sim.sleep(DETECTION_TIME);
            assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).servers()).contains(sim.key("db2"));

            sim.faults().kill("db1");
            sim.sleep(Duration.ofMinutes(5));

            assertThat(sim.recoveries())
                    .isNotEmpty()
                    .allMatch(recovery -> recovery.successor()
                            .map(successor -> sim.network().server(successor).hasRowOf(write))
                            .orElse(true));
            assertThat(sim.server("db2").hasReceived(write)).isTrue();
        });
    }

    /** Nothing shows what db2 has received since the primary's last probe. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aHiddenPositionBlocksTheFailoverIfThePrimaryWasNotProbedSinceTheStall(Flavor flavor) {
        Simulation.run(sim -> {
            start(sim, flavor, "db2", "db3");
            sim.faults().delayReceiver("db3", Duration.ofSeconds(20));
            commit(sim);
            sim.server("db2").stallRelayLog(RelayLogStall.HIDDEN);

            sim.faults().kill("db1");
            sim.sleep(Duration.ofMinutes(3));

            assertThat(sim.recoveries())
                    .isNotEmpty()
                    .allMatch(recovery -> recovery.successor().isEmpty());
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void itDoesNotVouchForADeadAsynchronousPrimary(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.server("db2").stallRelayLog(RelayLogStall.VISIBLE);
            commit(sim);
            sim.sleep(Duration.ofSeconds(1));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            sim.server("db2").resumeRelayLog();
        });
    }
}
