package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A fault hits the rollback, resumption or fence that an earlier fault has made necessary. */
class ThirdFaultTest {

    private static final Duration LEADER_DOWNTIME = Duration.ofSeconds(5);

    private static void start(Simulation sim) {
        sim.addCluster("db1", "db2", "db3", "db4");
        RecommendedConfiguration.applyTo(sim);
        sim.start();
        sim.setPromotionRule("db2", PromotionRule.PREFER);
        sim.sleep(Duration.ofSeconds(21));
    }

    private static Predicate<Statement> on(String host, Kind kind) {
        return statement ->
                statement.kind() == kind && statement.server().name().equals(host);
    }

    private static void assertLosslessCommit(Simulation sim, String primary) {
        sim.await(primary + " to be writable", sim.server(primary)::isWritable);
        Write write = sim.network().addClient("tester").write(sim.server(primary));
        sim.await("a commit", write::isAcknowledged);
        assertThat(write.wasAcknowledgedByReplicas()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackDoesNotMakeARestartedPrimaryWritableWithoutSemiSync(boolean leaderCrashes) {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            start(sim);
            sim.faults().beforeStatement(on("db1", Kind.SET_READ_ONLY), () -> {
                sim.faults().beginOutage("db1", Outage.POWER_OFF);
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(1200), () -> sim.faults().restart("db1", /* isWritable= */ false, 0));
                if (leaderCrashes) {
                    sim.faults().crashLeader(LEADER_DOWNTIME);
                }
            });
            sim.watchStatements(statement -> {
                if (on("db1", Kind.MAKE_WRITABLE).test(statement)) {
                    assertThat(statement.server().instance().semiSync().sourceEnabled())
                            .isTrue();
                }
            });

            var _ = sim.takeOver("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().successor()).isNotEqualTo(Optional.of(sim.key("db2")));
            sim.await("db1 to be writable", sim.server("db1")::isWritable);
        });
    }

    @Test
    void aResumedFailoverIsResumedAgainAfterALostProposal() {
        Simulation.run(sim -> {
            start(sim);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.STOP_REPLICATION), () -> sim.faults().crashLeader(LEADER_DOWNTIME));
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof RecoveryChange.RecordIntent
                            && sim.recoveries().size() == 2) {
                        sim.faults().loseNextProposalOutcome(/* isCommitted= */ false);
                    }
                }
            });

            var _ = sim.forceFailover("db1", Optional.of("db2"));

            assertLosslessCommit(sim, "db2");
            assertThat(sim.recoveries()).hasSize(3);
        });
    }

    @Test
    void aResumedForcedFailoverIsUndoneIfItLosesItsCandidate() {
        Simulation.run(sim -> {
            start(sim);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.SET_SEMI_SYNC), () -> sim.faults().crashLeader(LEADER_DOWNTIME));
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.SET_SEMI_SYNC)
                                    .and(statement -> sim.recoveries().size() == 2),
                            () -> sim.faults().beginOutage("db2", Outage.ISOLATE));

            var _ = sim.forceFailover("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.faults().endOutage("db2");
            assertLosslessCommit(sim, "db1");
        });
    }

    @Test
    void aFenceWhoseStatementIsLostIsRepeatedSoon() {
        Simulation.run(sim -> {
            start(sim);
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.sleep(Duration.ofSeconds(70));
            sim.faults().onStatement(on("db1", Kind.SET_READ_ONLY), StatementOutcome.LOSE_REQUEST);

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            assertThat(sim.waitUntil(sim.server("db1")::isReadOnly, Duration.ofSeconds(13)))
                    .isTrue();
        });
    }

    @Test
    void aPrimaryThatCameBackTooLateIsRestoredAlthoughAnotherCandidateIsLeft() {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().endOutage("db1"));
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REQUEST);

            sim.faults().beginOutage("db1", Outage.HANG);

            sim.await("the fence of db1", sim.server("db1")::isReadOnly);
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.await("db1 to be writable", sim.server("db1")::isWritable);
        });
    }

    @Test
    void aResumedFailoverDoesNotPromoteACandidateThatHasLostTheOnlyCopyOfACommit() {
        Simulation.run(sim -> {
            start(sim);
            assertLosslessCommit(sim, "db1");
            List.of("db3", "db4").forEach(host -> sim.faults().delayReceiver(host, Duration.ofMillis(600)));
            assertLosslessCommit(sim, "db1");
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().crashLeader(LEADER_DOWNTIME);
                sim.faults().kill("db2");
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(300), () -> sim.faults().restart("db2", /* isWritable= */ false, 1));
            });

            sim.faults().kill("db1");

            sim.sleep(Duration.ofMinutes(1));
            assertThat(sim.recoveries()).hasSizeGreaterThan(1);
            assertThat(sim.servers()).noneMatch(server -> server.isWritable());
            sim.faults().restart("db1", /* isWritable= */ true, 0);
            sim.sleep(Duration.ofMinutes(1));
            assertLosslessCommit(sim, "db1");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResumedFailoverDoesNotReopenACandidateThatHasLostWritesWhichItsOwnReplicaHolds(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 1);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().crashLeader(LEADER_DOWNTIME));
            sim.faults().kill("db1");
            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            Write write = script.commit("db2");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));
            sim.sleep(Duration.ofMillis(200));

            script.restart("db2", /* isWritable= */ false, 1);

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofSeconds(30)))
                    .isFalse();
        });
    }

    @Test
    void aResumedForcedFailoverSetsThePrimaryReadOnlyIfTheFirstAttemptCouldNot() {
        Simulation.run(sim -> {
            start(sim);
            sim.faults().onStatement(on("db1", Kind.SET_READ_ONLY), StatementOutcome.FAIL);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.SET_SEMI_SYNC), () -> sim.faults().crashLeader(LEADER_DOWNTIME));
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> assertThat(sim.server("db1").isReadOnly()).isTrue());

            var _ = sim.forceFailover("db1", Optional.of("db2"));

            assertLosslessCommit(sim, "db2");
        });
    }

    @Test
    void commitsThatWaitOnAPrimaryWithoutReplicasAreReported() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1");
            sim.server("db1").enableSemiSyncSource(Duration.ofSeconds(10));
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 1);
            sim.start();
            Write write = sim.network().addClient("client").write(sim.server("db1"));

            sim.sleep(Duration.ofSeconds(7));

            assertThat(write.isAcknowledged()).isFalse();
            SimNode leader = sim.awaitLeader();
            assertThat(leader.services()
                            .ports()
                            .findings()
                            .ofCluster(leader.view().clusterOf(sim.key("db1")).orElseThrow()))
                    .filteredOn(finding -> finding.severity() == FindingSeverity.CRITICAL)
                    .extracting(Finding::code)
                    .contains(FindingCode.DURABILITY_DEGRADED.apiName());
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateThatHasLostTransactionsIsReplacedAlthoughItHasAReplica(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            script.start();
            Write write = script.commit("db1");
            sim.await("the row on db4", () -> sim.server("db4").hasRowOf(write));
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                script.crashLeader();
                script.restart("db2", /* isWritable= */ false, 1);
            });

            sim.faults().kill("db1");

            script.awaitCluster("db3", "db2");
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
        });
    }

    @Test
    void aCandidateThatHasLostTransactionsIsReplacedOnlyByAServerThatHasThem() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                script.crashLeader();
                script.restart("db2", /* isWritable= */ false, 1);
            });

            Write write = script.killPrimaryAheadOf("db3");

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db4").hasRowOf(write)).isTrue();
            assertThat(sim.servers())
                    .filteredOn(server -> server.isUp() && server.isWritable())
                    .singleElement()
                    .matches(server -> server.hasRowOf(write));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatReturnsBetweenTwoAttemptsFollowsASuccessorThatWasUnreachable(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 1);
            script.start();
            sim.faults().kill("db4");
            sim.sleep(Duration.ofSeconds(3));
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.START_REPLICATION)
                                    .and(statement -> sim.server("db2").isWritable()),
                            () -> {
                                sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
                                sim.faults().restart("db4", /* isWritable= */ false, 0);
                                script.crashLeader();
                            });

            sim.faults().kill("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().endOutage("db2");

            script.awaitCluster("db2", "db3", "db4");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theCommitsOfATargetThatIsCutOffDuringAResumedTakeoverAreAcknowledged(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults().beforeStatement(on("db4", Kind.RESET_REPLICATION), script::crashLeader);
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.START_REPLICATION),
                            () -> sim.faults().beginOutage("db4", Outage.CUT_FROM_NODES));

            var _ = sim.takeOver("db1", Optional.of("db4"));

            sim.await("db4 to be writable", sim.server("db4")::isWritable);
            script.commit("db4");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, MAKE_WRITABLE",
        "MYSQL, RESET_REPLICATION",
        "MARIADB, MAKE_WRITABLE",
        "MARIADB, RESET_REPLICATION"
    })
    void aTargetThatHangsWhileTheOldPrimaryRestartsWritableIsNoSecondWriter(Flavor flavor, Kind lastStatement) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", lastStatement),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), () -> {
                                script.crashLeader();
                                sim.faults().beginOutage("db2", Outage.HANG);
                                script.restart("db1", /* isWritable= */ true, 0);
                            }));
            if (lastStatement == Kind.RESET_REPLICATION) {
                sim.faults().onStatement(on("db2", lastStatement), StatementOutcome.LOSE_REQUEST);
            }
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofMinutes(1));
            assertThat(sim.server("db2").isReadOnly()).isFalse();

            sim.faults().endOutage("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.servers()).filteredOn(server -> server.isWritable()).hasSize(1);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatReturnsBetweenTwoAttemptsOfARelocationIsNotLeftStopped(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.addReplica("db4", "db2");
            sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 1);
            script.start();
            sim.faults().kill("db4");
            sim.sleep(Duration.ofSeconds(3));
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.STOP_REPLICATION)
                                    .and(statement -> !sim.recoveries().isEmpty()),
                            () -> {
                                sim.faults().restart("db4", /* isWritable= */ false, 0);
                                sim.faults().crashLeader(Duration.ofSeconds(1));
                            });
            sim.faults().beforeStatement(on("db4", Kind.CHANGE_SOURCE), script::crashLeader);

            sim.faults().kill("db2");

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            script.awaitCluster("db1", "db3", "db4");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void anOldPrimaryThatOnlyLooksLikeACoPrimaryIsNotRecoveredAsOne(Flavor flavor, boolean returnsWritable) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(2), values -> true);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults().beginOutage("db2", Outage.POWER_OFF));
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.awaitRecovery();
            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.await(
                    "the ring",
                    () -> sim.server("db1").isReplicating() && sim.server("db2").isReplicating());

            sim.faults().kill("db1");
            if (returnsWritable) {
                sim.faults()
                        .runAfter(Duration.ofMillis(500), () -> sim.faults().restart("db1", /* isWritable= */ true, 0));
            }
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.recoveries())
                    .noneMatch(recovery -> recovery.kind() == RecoveryKind.CO_PRIMARY
                            && recovery.successor().isPresent());
            assertThat(sim.server("db2").source()).isEmpty();
            assertLosslessCommit(sim, "db2");
            assertThat(sim.servers()).filteredOn(server -> server.isWritable()).hasSize(1);
        });
    }
}
