package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange.PublishSuccessor;
import io.quorate.model.PromotionRule;
import io.quorate.model.ServerStatus;
import io.quorate.model.UncomparedGtids;
import io.quorate.model.intent.WritesToRestore;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A failover is interrupted after it has begun to promote its candidate. */
class LeftoverCandidatesTest {

    @Test
    void aForcedFailoverWhoseResumedPromotionFailsRestoresWrites() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.RESET_REPLICATION), script::crashLeader);
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);

            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.awaitRecovery();

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void anInterruptedRollbackLosesNoCommitOfTheReturnedPrimary(Flavor flavor, boolean failsAgain) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
            sim.server("db3").setConnectRetry(Duration.ofMillis(100));
            script.start();
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);
            sim.faults().beforeStatement(on("db2", Kind.CHANGE_CHANNEL), script::crashLeader);
            sim.faults().kill("db1");
            sim.await("the leader's death", () -> sim.leader().isEmpty());
            // The rollback restarts db3 in parallel, and that statement may be the first or the second to arrive.
            sim.server("db3").startReplication(ReplicationThreads.BOTH);
            sim.faults().restart("db1", /* isWritable= */ true, 0);
            Write write = script.commit("db1");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));
            assertThat(sim.leader()).isEmpty();

            if (failsAgain) {
                sim.faults().kill("db1");
            }

            sim.sleep(SEVERAL_PROBES);
            script.awaitCluster(failsAgain ? "db2" : "db1", failsAgain ? "db3" : "db2");
            assertThat(sim.server("db2").hasRowOf(write)).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRollbackReleasesTheCommitsThatItsCandidateHasFetchedElsewhere(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            script.start();
            sim.network().cut("db1", "db2");
            List<Write> writes = List.of(
                    sim.network().addClient("first").write(sim.server("db1")),
                    sim.network().addClient("second").write(sim.server("db1")));
            sim.await("the rows on db3", () -> writes.stream().allMatch(sim.server("db3")::hasRowOf));
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(2), values -> true);
            sim.faults().beginOutage("db1", Outage.HANG);
            sim.await("the rows on db2", () -> writes.stream().allMatch(sim.server("db2")::hasRowOf));

            sim.network().heal("db1", "db2");
            sim.faults().endOutage("db1");

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.await("the commits", () -> writes.stream().allMatch(Write::isAcknowledged));
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aPrimaryThatWasFencedForASilentCandidateStaysThePrimaryUnlessThatHasWrites(Flavor flavor, boolean hasWrites) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
            script.start();
            sim.faults()
                    .onStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            hasWrites ? StatementOutcome.LOSE_REPLY : StatementOutcome.LOSE_REQUEST);
            sim.faults().kill("db1");
            sim.await("the reset", () -> sim.server("db2").source().isEmpty());
            sim.sleep(Duration.ofMillis(100));
            if (hasWrites) {
                Write write = script.commit("db2");
                sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));
            }
            sim.faults().kill("db2");
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.faults().restart("db1", /* isWritable= */ false, 0);
            sim.await(
                    "the fence", () -> sim.state().recoveries().serverStatuses().isFenced(sim.key("db1")));

            sim.faults().restart("db2", /* isWritable= */ false, hasWrites ? 1 : 0);

            sim.sleep(SEVERAL_PROBES.multipliedBy(3));
            if (hasWrites) {
                assertThat(sim.server("db1").isWritable()).isFalse();
            } else {
                script.awaitCluster("db1", "db2", "db3");
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aPrimaryThatReturnsBeforeASilentCandidateWaitsForIt(Flavor flavor, boolean hasWrites) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
            script.start();
            sim.faults()
                    .onStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            hasWrites ? StatementOutcome.LOSE_REPLY : StatementOutcome.LOSE_REQUEST);
            sim.faults().beginOutage("db1", Outage.ISOLATE);
            sim.await("the reset", () -> sim.server("db2").source().isEmpty());
            sim.sleep(Duration.ofMillis(100));
            Optional<Write> write = hasWrites ? Optional.of(script.commit("db2")) : Optional.empty();
            sim.faults().kill("db2");
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isReadOnly()).isTrue();

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster(hasWrites ? "db2" : "db1", "db3");
            assertThat(write.stream()).allMatch(sim.server("db3")::hasRowOf);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aPrimaryThatADeadLeaderHasClosedWaitsForTheCandidate(Flavor flavor, boolean hasWrites) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults().isolateLeader(Duration.ofSeconds(5)));
            sim.faults().beginOutage("db1", Outage.ISOLATE);
            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            Optional<Write> write = hasWrites ? Optional.of(script.commit("db2")) : Optional.empty();
            sim.faults().kill("db2");
            sim.faults().endOutage("db1");
            sim.await("db1 to be read-only", sim.server("db1")::isReadOnly);
            sim.sleep(SEVERAL_PROBES);

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster(hasWrites ? "db2" : "db1");
            assertThat(write.stream()).allMatch(sim.server("db2")::hasRowOf);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, 0", "MYSQL, 1", "MARIADB, 0", "MARIADB, 1"})
    void aPrimaryThatRestartsBeforeASilentCandidateIsReopenedUnlessItLostCommits(Flavor flavor, int lostCommits) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
            script.start();
            Write last = script.commit("db1");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(last));
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REQUEST);
            sim.faults().kill("db1");
            sim.await("the reset", () -> sim.server("db2").source().isEmpty());
            sim.sleep(Duration.ofMillis(100));
            sim.faults().kill("db2");
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.faults().restart("db1", /* isWritable= */ true, lostCommits);
            script.commit("db1");
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isReadOnly()).isTrue();

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isWritable()).isEqualTo(lostCommits == 0);
        });
    }

    @Test
    void aPublishedSuccessorIsNotFencedUnlessAnotherReplicaReplacesIt() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().onStatement(on("db3", Kind.CHANGE_SOURCE), StatementOutcome.LOSE_REQUEST);
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.await(
                    "the publication",
                    () -> sim.state().recoveries().serverStatuses().isFenced(sim.key("db1")));
            sim.faults().beginOutage("db2", Outage.ISOLATE);
            script.crashLeader();
            sim.awaitRecovery();

            sim.faults().endOutage("db2");

            sim.sleep(SEVERAL_PROBES);
            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aForcedFailoverIsCompletedWhenItsCandidateReturnsWithWrites(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            script.start();
            Write write = loseCandidateWithAWrite(script);
            sim.faults().stopReplica("db4", ReplicationThreads.BOTH);

            sim.faults().endOutage("db2");

            sim.sleep(SEVERAL_PROBES);
            script.awaitCluster("db2", "db3");
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
            assertThat(sim.server("db1").isReadOnly()).isTrue();
            assertThat(sim.server("db4").isReplicating()).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFailoverIsCompletedWhenItsCandidateReturnsWithWritesAfterThePrimary(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REPLY);
            sim.faults().kill("db1");
            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
            sim.faults().restart("db1", /* isWritable= */ true, 0);
            Write write = script.commit("db2");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            sim.faults().endOutage("db2");

            sim.sleep(SEVERAL_PROBES);
            script.awaitCluster("db2", "db3");
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aForcedFailoverIsCompletedAlthoughItsCandidateHasRestartedWithWrites(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            Write write = loseCandidateWithAWrite(script);
            sim.sleep(SEVERAL_PROBES);

            sim.faults().endOutage("db2");
            script.restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db2", "db3");
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }

    @Test
    void aFailoverIsNotCompletedOnceAnOperatorHasEndedItsUndo() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            loseCandidateWithAWrite(script);
            sim.commit(new MetadataChange.DeleteTag(sim.key("db1"), WritesToRestore.TAG));

            sim.faults().endOutage("db2");

            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.servers()).allMatch(SimServer::isReadOnly);
        });
    }

    @Test
    void aForcedFailoverOfAPrimaryThatHasJustStartedCanBeUndone() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            script.restart("db1", /* isWritable= */ true, 0);
            sim.faults().onStatement(on("db2", Kind.RESET_REPLICATION), StatementOutcome.FAIL);

            sim.await(sim.forceFailover("db1", Optional.empty()));

            script.awaitCluster("db1", "db2");
        });
    }

    /** The next leader cannot reach db2, and the operator has allowed no other successor. */
    private static Write loseCandidateWithAWrite(RoleChangeScript script) {
        Simulation sim = script.sim();
        sim.faults()
                .beforeStatement(
                        on("db2", Kind.MAKE_WRITABLE),
                        () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));
        var _ = sim.forceFailover("db1", Optional.of("db2"));
        sim.await("db2 to be writable", sim.server("db2")::isWritable);
        Write write = script.commit("db2");
        sim.faults().beginOutage("db2", Outage.ISOLATE);
        assertThat(sim.awaitRecovery().successor()).isEmpty();
        return write;
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSuccessorThatDiesDuringAResumedFailoverCanBeReplacedByItsReplica(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofMillis(1), script::crashLeader));
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof PublishSuccessor
                            && sim.raft().epoch() > 1
                            && sim.server("db2").isUp()) {
                        sim.faults().kill("db2");
                    }
                }
            });

            sim.faults().kill("db1");

            script.awaitCluster("db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anOldErrantTransactionOfACandidateDoesNotKeepThePrimaryReadOnly(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().writeErrantTransaction("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db2", Kind.RESET_REPLICATION), () -> {
                sim.faults().kill("db2");
                script.crashLeader();
            });
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db1").isReadOnly()).isTrue();

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db1");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void onlyANewErrantTransactionOfAResetCandidateKeepsThePrimaryReadOnly(Flavor flavor, boolean hasNewOne) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.servers().forEach(server -> server.setGtidStrictMode(false));
            script.start();
            sim.faults().writeErrantTransaction("db2");
            sim.sleep(SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().beginOutage("db2", Outage.ISOLATE)));
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            assertThat(sim.server("db2").source()).isEmpty();
            if (hasNewOne) {
                sim.faults().writeErrantTransaction("db2");
            }

            sim.faults().endOutage("db2");

            assertThat(sim.waitUntil(sim.server("db1")::isWritable, Duration.ofSeconds(30)))
                    .isEqualTo(!hasNewOne);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aResetCandidateReturnsWithItsErrantTransactionsUnlessOneIsNew(Flavor flavor, boolean hasNewOne) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.servers().forEach(server -> server.setGtidStrictMode(false));
            script.start();
            sim.faults().writeErrantTransaction("db2");
            script.commit("db1");
            sim.sleep(SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().beginOutage("db2", Outage.ISOLATE)));
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            assertThat(sim.server("db2").source()).isEmpty();
            if (hasNewOne) {
                sim.faults().writeErrantTransaction("db2");
            }

            script.crashLeader();
            sim.faults().restart("db1", /* isWritable= */ true, 0);
            Write write = script.commit("db1");
            sim.faults().endOutage("db2");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db2").hasRowOf(write)).isEqualTo(!hasNewOne);
            assertThat(sim.state()
                            .recoveries()
                            .serverStatuses()
                            .of(sim.key("db2"))
                            .filter(ServerStatus::isLeftBehind)
                            .isPresent())
                    .isEqualTo(hasNewOne);
            assertThat(sim.state().clusterIntents().unfinishedServers()).isEmpty();
        });
    }

    @Test
    void aResetCandidateDoesNotTakeOverTheClusterWhileTheSuccessorIsUnreachable() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.MAKE_WRITABLE),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofMillis(4),
                                            () -> sim.faults().beginOutage("db3", Outage.CUT_FROM_NODES)));
            sim.faults().kill("db1");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.state().clusters().findByName("db3:3306")).isPresent();

            sim.faults().endOutage("db3");
            script.awaitCluster("db3", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResumedFailoverKeepsTheCommitsThatFollowedItsRollback(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL));
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.await(
                    "the rollback",
                    () -> sim.leader().isEmpty() && sim.server("db1").isWritable());
            Write write = script.commit("db1");
            sim.awaitRecovery();

            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.servers()).allMatch(server -> server.hasRowOf(write));
        });
    }

    @Test
    void aPrimaryIsNotFencedForACandidateThatAResumedFailoverHasFoundUnpromoted() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.RESET_REPLICATION), script::crashLeader);
            sim.faults().onStatement(on("db2", Kind.RESET_REPLICATION), StatementOutcome.LOSE_REQUEST);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.START_REPLICATION),
                            () -> sim.faults().runAfter(Duration.ofMillis(1), () -> {
                                sim.faults().beginOutage("db2", Outage.ISOLATE);
                                sim.faults().restart("db1", /* isWritable= */ false, 0);
                            }));

            sim.faults().kill("db1");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.recoveries())
                    .allMatch(recovery -> recovery.successor().isEmpty());
            assertThat(sim.state().recoveries().serverStatuses().isFenced(sim.key("db1")))
                    .isFalse();
        });
    }

    @Test
    void aPrimaryIsReleasedOnceItsLostCandidateShowsThatItWasNotPromoted() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(1), values -> {
                sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
                script.crashLeader();
                return true;
            });
            sim.start();
            sim.setPromotionRule("db3", PromotionRule.MUST_NOT);
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);

            sim.faults().endOutage("db2");

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, 0", "MYSQL, 1", "MARIADB, 0", "MARIADB, 1"})
    void aPrimaryThatRestartsEarlyInItsForcedFailoverRejoinsUnlessItLostCommits(Flavor flavor, int lostCommits) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.server("db2").setConnectRetry(Duration.ofSeconds(1));
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(8), values -> true);
            script.start();
            script.commit("db1");
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.sleep(Duration.ofSeconds(3));
            sim.faults().kill("db1");
            sim.sleep(Duration.ofMillis(500));

            sim.faults().restart("db1", /* isWritable= */ true, lostCommits);
            script.commit("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isReplicating()).isEqualTo(lostCommits == 0);
            assertThat(sim.tags("db1")).doesNotContainKey("intact-restart");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, 0", "MYSQL, 1", "MARIADB, 0", "MARIADB, 1"})
    void theLastGtidsOfAForcedFailoverShowWhetherALaterRestartLostCommits(Flavor flavor, int lostCommits) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            script.commit("db1");
            sim.faults().beforeStatement(on("db2", Kind.STOP_REPLICATION), () -> {
                script.restart("db1", /* isWritable= */ true, lostCommits);
                var _ = sim.network().addClient("late").write(sim.server("db1"));
                sim.faults().runAfter(Duration.ofMillis(1), () -> script.restart("db2", /* isWritable= */ false, 0));
            });

            sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(300), values -> true);

            var _ = sim.forceFailover("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isReplicating()).isEqualTo(lostCommits == 0);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, true", "MYSQL, false", "MARIADB, true"})
    void anUnreachableReplicaIsInDoubtAfterThatRestartUnlessThePrimarySyncsItsCommits(Flavor flavor, boolean syncs) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").setDurable(syncs);
            sim.server("db2").setConnectRetry(Duration.ofSeconds(1));
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(8), values -> true);
            script.start();
            script.commit("db1");
            sim.faults().kill("db3");
            sim.sleep(SEVERAL_PROBES);
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.sleep(Duration.ofSeconds(3));
            sim.faults().kill("db1");
            sim.sleep(Duration.ofMillis(500));

            sim.faults().restart("db1", /* isWritable= */ true, /* lostTransactions= */ 0);
            script.commit("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isReplicating()).isTrue();
            assertThat(sim.state().recordOf(sim.key("db3")).has(UncomparedGtids.class))
                    .isEqualTo(!syncs);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void commitsDoNotWaitForAResetCandidateWhileRecoveriesAreDisabled(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            script.start();
            new SimOperator(sim, sim.checkedCluster(sim.server("db1"))).disableRecoveries();
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().beginOutage("db2", Outage.HANG);
                script.crashLeader();
            });
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.await(
                    "the fence", () -> sim.state().recoveries().serverStatuses().isFenced(sim.key("db2")));
            sim.faults().endOutage("db2");
            sim.await("db1 to be writable", sim.server("db1")::isWritable);

            script.commit("db1");

            script.awaitCluster("db1", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLosslessPrimaryThatADeadLeaderHasFencedIsReopenedWithSemiSync(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            script.commit("db1");
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.server("db1").disableSemiSyncSource();
                script.crashLeader();
            });
            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.await("the leader's death", () -> sim.leader().isEmpty());

            AtomicBoolean hadSemiSync = new AtomicBoolean();
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.MAKE_WRITABLE),
                            () -> hadSemiSync.set(
                                    sim.server("db1").instance().semiSync().sourceEnabled()));

            script.restart("db2", /* isWritable= */ false, 1);

            script.awaitCluster("db1", "db2");
            assertThat(hadSemiSync).isTrue();
        });
    }
}
