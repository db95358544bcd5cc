package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** db2 restarts, or its connection breaks, while Quorate makes it writable. */
class RestartedCandidateTest {

    private static boolean makesCandidateWritable(Statement statement) {
        return statement.kind() == Statement.Kind.MAKE_WRITABLE
                && statement.server().name().equals("db2");
    }

    private static void start(Simulation sim, boolean isManaged) {
        sim.addCluster("db1", "db2", "db3");
        if (isManaged) {
            RecommendedConfiguration.applyTo(sim);
        } else {
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db3").enableSemiSyncReplica();
        }
        sim.start();
        sim.setPromotionRule("db2", PromotionRule.PREFER);
        sim.sleep(Duration.ofSeconds(20));
        assertSemiSyncCommit(sim, "db1");
        sim.sleep(Duration.ofSeconds(10));
    }

    private static void restartCandidate(Simulation sim, boolean isWritable, int lostTransactions) {
        sim.faults().beforeStatement(RestartedCandidateTest::makesCandidateWritable, () -> {
            sim.faults().kill("db2");
            sim.faults().restart("db2", isWritable, lostTransactions);
        });
    }

    private static void assertSemiSyncCommit(Simulation sim, String host) {
        Write write = sim.network().addClient("client-of-" + host).write(sim.server(host));
        sim.await("a commit", write::isAcknowledged);
        assertThat(write.wasAcknowledgedByReplicas()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void aFailoverSetsUpSemiSyncAgain(boolean isManaged, boolean restartsWritable) {
        Simulation.run(sim -> {
            start(sim, isManaged);
            restartCandidate(sim, restartsWritable, 0);

            sim.faults().kill("db1");

            RecoveryRecord.Result result = sim.awaitRecovery().result().orElseThrow();
            assertThat(result.successor()).contains(sim.key("db2"));
            assertThat(result.isSuccessful()).isEqualTo(!restartsWritable);
            assertSemiSyncCommit(sim, "db2");
        });
    }

    @Test
    void aLosslessFailoverWaitsForItsCandidateToRestart() {
        Simulation.run(sim -> {
            start(sim, /* isManaged= */ true);
            sim.faults().beforeStatement(RestartedCandidateTest::makesCandidateWritable, () -> {
                sim.faults().kill("db2");
                sim.faults().runAfter(Duration.ofSeconds(10), () -> sim.faults().endOutage("db2"));
            });

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            assertSemiSyncCommit(sim, "db2");
        });
    }

    @Test
    void aCandidateThatHasLostTransactionsIsNotPromoted() {
        Simulation.run(sim -> {
            start(sim, /* isManaged= */ false);
            restartCandidate(sim, /* isWritable= */ false, 1);

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            assertThat(sim.server("db2").isWritable()).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"LOSE_REQUEST", "LOSE_REPLY"})
    void aCandidateThatStillRunsIsKept(StatementOutcome outcome) {
        Simulation.run(sim -> {
            start(sim, /* isManaged= */ true);
            sim.faults().onStatement(RestartedCandidateTest::makesCandidateWritable, outcome);

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            assertSemiSyncCommit(sim, "db2");
        });
    }

    @Test
    void aTakeoverReportsATargetThatRestartedWritable() {
        Simulation.run(sim -> {
            start(sim, /* isManaged= */ false);
            restartCandidate(sim, /* isWritable= */ true, 0);

            var _ = sim.takeOver("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isFalse();
            assertSemiSyncCommit(sim, "db2");
        });
    }

    @Test
    void aCandidateThatCannotBeReadIsNotMadeWritable() {
        Simulation.run(sim -> {
            start(sim, /* isManaged= */ false);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.SET_SEMI_SYNC
                                    && statement.text().endsWith("source_enabled = true"),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().beginOutage("db2", Faults.Outage.HANG)));
            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            sim.faults().endOutage("db2");
            assertThat(sim.server("db2").isWritable()).isFalse();
        });
    }

    /** The next leader records the candidate as read-only and without a source, which looks the same as after a restart. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSuccessorWithoutReplicasThatRestartsRightAfterItsPromotionIsReopened(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().transferLeadership()));
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofMillis(1),
                                            () -> sim.faults().kill("db2")));
            sim.faults().kill("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFailoverThatReplacesItsPublishedCandidateSurvivesAnotherLeadersDeath(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            Faults faults = sim.faults();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            faults.beforeStatement(RoleChangeScript.on("db2", Kind.MAKE_WRITABLE), () -> {
                faults.beginOutage("db3", Faults.Outage.CUT_FROM_NODES);
                faults.runAfter(Duration.ofMillis(500), () -> {
                    faults.crashLeader(Duration.ofSeconds(1));
                    script.restart("db2", /* isWritable= */ false, 1);
                    faults.endOutage("db3");
                    faults.beforeStatement(
                            statement -> statement.server().name().equals("db3")
                                    && statement.text().contains("IO_THREAD"),
                            script::crashLeader);
                });
            });

            faults.kill("db1");

            sim.await("db3 to be writable", sim.server("db3")::isWritable);
            assertThat(sim.server("db2").isReadOnly()).isTrue();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MARIADB, false", "MYSQL, true", "MARIADB, true"})
    void aResumedFailoverTakesWhatItsResetCandidateHasLostFromThatCandidatesReplica(Flavor flavor, boolean isLossless) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            if (isLossless) {
                RecommendedConfiguration.applyTo(sim);
            }
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            script.start();
            sim.setPromotionRule("db4", PromotionRule.MUST_NOT);
            sim.faults().beforeStatement(RoleChangeScript.on("db2", Kind.MAKE_WRITABLE), () -> {
                script.crashLeader();
                sim.faults().runAfter(Duration.ofMillis(200), () -> script.restart("db2", /* isWritable= */ false, 1));
            });

            Write write = script.killPrimaryAheadOf("db3");

            script.awaitCluster("db3", "db4");
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
            assertThat(sim.server("db2").isReadOnly()).isTrue();
        });
    }
}
