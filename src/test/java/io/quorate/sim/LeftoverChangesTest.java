package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange.PublishSuccessor;
import io.quorate.control.act.reconcile.plan.ReconnectIntent;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.model.Downtime;
import io.quorate.model.PendingRestart;
import io.quorate.model.PendingUndo;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A change that Quorate itself has begun never leaves a server for a person to repair. */
class LeftoverChangesTest {

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatAJobRestartsDuringAFailoverFollowsTheSuccessor(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.commit(new MetadataChange.PutTag(sim.key("db3"), PendingRestart.TAG, "job 1"));
            sim.faults().kill("db3");
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.sleep(Duration.ofSeconds(5));

            sim.faults().endOutage("db3");

            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aPromotedServerGetsItsNetTimeoutBack(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.START_REPLICATION), script::crashLeader);

            sim.faults().beginOutage("db1", Outage.POWER_OFF);

            script.awaitCluster("db2");
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db2").isNetTimeoutLowered()).isFalse();
            assertThat(sim.tags("db2")).doesNotContainKey(ForcedReconnect.TAG);
        });
    }

    @Test
    void aMaintenanceDoesNotHoldUpTheReconnectThatConfirmsAFailure() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.commit(new MetadataChange.BeginMaintenance(
                    sim.key("db2"), "dba", "patching", sim.clock().instant(), Optional.empty()));
            sim.faults().beforeStatement(on("db2", Kind.SET_NET_TIMEOUT), script::crashLeader);

            sim.faults().beginOutage("db1", Outage.POWER_OFF);

            script.awaitCluster("db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRejoinIsRepeatedAfterAFailedStatement(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults().onStatement(on("db1", Kind.START_REPLICATION), StatementOutcome.FAIL);

            sim.faults().endOutage("db1");

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void anErrorOfTheOldSourceDoesNotKeepARepointedReplicaStopped() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db3").setConnectRetry(Duration.ofSeconds(1));
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(3), values -> true);
            script.start();
            sim.faults().beforeStatement(on("db3", Kind.CHANGE_SOURCE), script::crashLeader);

            sim.faults().kill("db1");
            sim.sleep(Duration.ofMillis(500));
            sim.faults().restart("db1", /* isWritable= */ false, 1);

            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverSucceedsIfTheConvergenceRepairsAFailedStep(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().onStatement(on("db1", Kind.START_REPLICATION), StatementOutcome.FAIL);

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
            assertThat(sim.server("db1").isReplicating()).isTrue();
            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void aResumedTakeoverWaitsForItsLeaseBeforeItGivesUpOnAServer() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.STOP_REPLICATION), () -> {
                script.crashLeader();
                sim.faults()
                        .beforeStatement(
                                on("db1", Kind.SET_READ_ONLY),
                                () -> sim.faults().suspendLease(Duration.ofSeconds(1)));
            });

            var unused = sim.takeOver("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
            assertThat(sim.server("db2").source()).isEmpty();
        });
    }

    @Test
    void aForcedFailoverWhoseResumedPromotionFailsRestoresWrites() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.RESET_REPLICATION), script::crashLeader);
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);

            var unused = sim.forceFailover("db1", Optional.of("db2"));
            sim.awaitRecovery();

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @Test
    void aPublishedSuccessorIsNotFencedUnlessAnotherReplicaReplacesIt() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().onStatement(on("db3", Kind.CHANGE_SOURCE), StatementOutcome.LOSE_REQUEST);
            var unused = sim.forceFailover("db1", Optional.of("db2"));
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
            sim.commit(new MetadataChange.DeleteTag(sim.key("db1"), PendingUndo.TAG));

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

    @Test
    void aResumedFailoverListsAReplicaWhoseThreadFailsAsLost() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().beforeStatement(on("db3", Kind.CHANGE_SOURCE), () -> {
                script.crashLeader();
                sim.server("db3").setLockWaitTimeouts(100);
                sim.network().addClient("late").write(sim.server("db2"));
            });

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().result().orElseThrow().lostReplicas())
                    .containsExactly(sim.key("db3"));
        });
    }

    /** The next leader cannot reach db2, and the operator has allowed no other successor. */
    private static Write loseCandidateWithAWrite(RoleChangeScript script) {
        Simulation sim = script.sim();
        sim.faults()
                .beforeStatement(
                        on("db2", Kind.MAKE_WRITABLE),
                        () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));
        var unused = sim.forceFailover("db1", Optional.of("db2"));
        sim.await("db2 to be writable", sim.server("db2")::isWritable);
        Write write = script.commit("db2");
        sim.faults().beginOutage("db2", Outage.ISOLATE);
        assertThat(sim.awaitRecovery().successor()).isEmpty();
        return write;
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anOldPrimaryThatRestartsWritableBelowItsAttachedTargetIsNotThePrimaryAgain(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            loseBothServersOfATakeover(sim);

            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.faults().restart("db1", /* isWritable= */ true, 0);

            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isReadOnly()).isTrue();
            assertThat(sim.server("db2").source()).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTargetThatFailsWhileAttachedRejoinsBelowItsSuccessor(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            loseBothServersOfATakeover(sim);
            script.awaitCluster("db3");

            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.faults().restart("db1", /* isWritable= */ false, 0);

            sim.sleep(SEVERAL_PROBES);
            script.awaitCluster("db3", "db1", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverIsNotRolledBackIfAReplicaHoldsAWriteThatItsTargetHasLost(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));
            var unused = sim.takeOver("db1", Optional.of("db2"));
            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            Write write = script.commit("db2");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));

            script.restart("db2", /* isWritable= */ false, 1);
            sim.awaitRecovery();

            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.servers()).allMatch(SimServer::isReadOnly);
            sim.await(sim.forceFailover("db2", Optional.empty()));
            sim.await(
                    "the write on a primary",
                    () -> sim.servers().stream().anyMatch(server -> server.isWritable() && server.hasRowOf(write)));
        });
    }

    /** Leaves db1 and db2 down, each with the other as its source. */
    private static void loseBothServersOfATakeover(Simulation sim) {
        sim.faults()
                .beforeStatement(
                        statement -> sim.server("db2").isWritable()
                                && statement.server().name().equals("db2"),
                        () -> sim.faults().kill("db2"));
        sim.faults()
                .beforeStatement(
                        on("db1", Kind.START_REPLICATION), () -> sim.faults().kill("db1"));
        var unused = sim.takeOver("db1", Optional.of("db2"));
        sim.awaitRecovery();
    }

    /** The steps are the freeze, the statement that stops the replica, and the change of its source. */
    @ParameterizedTest
    @CsvSource({
        "MYSQL, db2, STOP_REPLICATION",
        "MYSQL, db3, STOP_REPLICATION",
        "MYSQL, db3, CHANGE_SOURCE",
        "MARIADB, db2, STOP_REPLICATION",
        "MARIADB, db3, STOP_REPLICATION",
        "MARIADB, db3, CHANGE_SOURCE"
    })
    void aReplicaThatAnOperatorStartsDuringAFailoverEndsRunning(Flavor flavor, String host, Kind statement) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.faults()
                    .beforeStatement(
                            on(host, statement), () -> sim.server("db3").startReplication(ReplicationThreads.BOTH));

            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatAnOperatorStartsDuringATakeoverKeepsRunning(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ofSeconds(1), values -> {
                sim.faults().startReplica("db3");
                return true;
            });

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            script.awaitCluster(sim.checkedClusters().get(0).newestPrimary().name(), "db3");
        });
    }

    static IntStream stepsOfAResumedFailover() {
        return IntStream.rangeClosed(1, 10);
    }

    @ParameterizedTest
    @MethodSource("stepsOfAResumedFailover")
    void aReplicaThatAnOperatorStartsDuringAResumedFailoverKeepsRunning(int step) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofMillis(1), () -> {
                                script.crashLeader();
                                sim.faults()
                                        .atStep(
                                                step,
                                                () -> true,
                                                () -> sim.faults().startReplica("db3"));
                            }));

            sim.faults().kill("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.server("db3").isReplicating())
                    .isEqualTo(!sim.faults().wasStopped(sim.server("db3")));
        });
    }

    @Test
    void anErrantTransactionOfADeadIntermediateSourceDoesNotHoldBackItsReplica() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.addReplica("db4", "db2");
            sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
            script.start();
            sim.faults().writeErrantTransaction("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beginOutage("db3", Outage.ISOLATE);
            sim.faults().kill("db2");
            sim.awaitRecovery();

            sim.faults().endOutage("db3");

            script.awaitCluster("db1", "db3", "db4");
        });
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

    @Test
    void aReplicaThatFailsRightAfterATakeoverHasMovedItFollowsTheNextFailover() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().kill("db4"));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.setPromotionRule("db3", PromotionRule.PREFER);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().kill("db2");
            script.awaitCluster("db3", "db1");

            sim.faults().restart("db4", /* isWritable= */ false, 0);

            script.awaitCluster("db3", "db4");
        });
    }

    @Test
    void aTargetThatReturnsWithItsOldSourceIsNotOpenedWithoutSemiSync() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.STOP_REPLICATION), () -> {
                sim.faults().beginOutage("db2", Outage.POWER_OFF);
                sim.faults().runAfter(Duration.ofMillis(5), script::crashLeader);
            });
            var unused = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofMinutes(1));

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            assertThat(script.commit("db2").wasAcknowledgedByReplicas()).isTrue();
        });
    }

    @Test
    void aHungReplicaFollowsAlthoughTheSuccessorDiedWithTheLeader() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
            script.start();
            sim.faults().beginOutage("db4", Outage.HANG);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.START_REPLICATION)
                                    .and(start -> sim.server("db2").isWritable()),
                            () -> {
                                sim.faults().kill("db2");
                                script.crashLeader();
                            });
            sim.faults().kill("db1");
            script.awaitCluster("db3");

            sim.faults().endOutage("db4");

            script.awaitCluster("db3", "db4");
        });
    }

    @Test
    void aFormerPrimaryThatRestartsAsASemiSyncSourceDuringItsDemotionReplicates() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            startWithSemiSyncInOptionFile(script);
            sim.faults().beforeStatement(on("db1", Kind.START_REPLICATION), () -> {
                sim.faults().kill("db1");
                sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(800), () -> sim.faults().restart("db1", /* isWritable= */ false, 0));
                sim.faults()
                        .runAfter(Duration.ofMillis(2700), () -> sim.faults().endOutage("db2"));
            });
            sim.addLoad(Duration.ofMillis(100));

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void theDowntimeOfALostReplicaDoesNotLeaveItsApplierBlockedBySemiSync() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            startWithSemiSyncInOptionFile(script);
            sim.addLoad(Duration.ofMillis(100));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().stopReplica("db1");
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().kill("db1");
            sim.faults().kill("db2");
            sim.await("the promotion", sim.server("db3")::isWritable);
            sim.sleep(Duration.ofSeconds(3));

            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.faults().restart("db1", /* isWritable= */ false, 0);

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db1").instance().semiSync().sourceEnabled()).isFalse();
        });
    }

    @Test
    void aDeadFormerReplicaDoesNotKeepSemiSyncEnabledOnTheFormerPrimary() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            startWithSemiSyncInOptionFile(script);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().kill("db3"));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            script.restart("db1", /* isWritable= */ false, 0);

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db1").instance().semiSync().sourceEnabled()).isFalse();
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
            var unused = sim.forceFailover("db1", Optional.of("db2"));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db1").isReadOnly()).isTrue();

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db1");
        });
    }

    @Test
    void aResetCandidateThatCannotRejoinIsReportedAsLeftBehind() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().writeErrantTransaction("db2");
            sim.sleep(SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults().beginOutage("db2", Outage.HANG));
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            sim.faults().restart("db1", /* isWritable= */ true, 0);
            sim.faults().endOutage("db2");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db2").source()).isEmpty();
            assertThat(sim.state().recoveries().serverStatuses().of(sim.key("db2")))
                    .hasValueSatisfying(
                            status -> assertThat(status.isLeftBehind()).isTrue());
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
    void aRepointThatFailsOnceIsRepeated(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().onStatement(on("db3", Kind.CHANGE_SOURCE), StatementOutcome.FAIL);

            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
        });
    }

    @Test
    void aRestartedNodeDoesNotDoubtAReplicaForAnOldRestart() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            script.restart("db3", /* isWritable= */ false, 0);
            sim.sleep(SEVERAL_PROBES);
            sim.sleep(SEVERAL_PROBES);

            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofSeconds(1)));
            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
        });
    }

    @Test
    void aTargetThatReturnsWithItsOldSourceKeepsTheCluster() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), () -> {
                                sim.faults().beginOutage("db1", Outage.ISOLATE);
                                sim.faults().beginOutage("db2", Outage.ISOLATE);
                            }));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.commit(new MetadataChange.BeginMaintenance(
                    sim.key("db2"), "dba", "check", sim.clock().instant(), Optional.empty()));

            sim.faults().endOutage("db1");
            sim.faults().endOutage("db2");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.state().clusters().findByName("db2:3306")).isPresent();
        });
    }

    @Test
    void aLostFenceIsRepeatedWithoutWaitingForItsTimeout() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().kill("db1");
            script.awaitCluster("db2");
            sim.sleep(Duration.ofMinutes(2));
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.SET_READ_ONLY),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofSeconds(3),
                                            () -> assertThat(sim.server("db1").isReadOnly())
                                                    .isTrue()));
            sim.faults().onStatement(on("db1", Kind.SET_READ_ONLY), StatementOutcome.LOSE_REQUEST);

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            sim.await("the fence", sim.server("db1")::isReadOnly);
            sim.sleep(SEVERAL_PROBES);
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
            var unused = sim.forceFailover("db1", Optional.of("db2"));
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
    void aLostRenameOfTheClusterIsRepeatedAtOnce() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            AtomicInteger publications = new AtomicInteger();
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof ClusterChange.RenameCluster && publications.getAndIncrement() == 0) {
                        sim.faults().loseNextProposalOutcome(/* isCommitted= */ false);
                    }
                }
            });

            sim.faults().kill("db1");
            sim.awaitRecovery();

            assertThat(sim.state().clusters().findByName("db2:3306")).isPresent();
        });
    }

    @Test
    void theReplicasOfADeadIntermediateSourceAreNotMovedBelowTheFencedPrimary() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db3");
            sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().beginOutage("db3", Outage.POWER_OFF);
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(500), () -> sim.faults().restart("db1", /* isWritable= */ false, 0));
            });

            sim.faults().kill("db1");
            sim.sleep(Duration.ofMinutes(2));

            assertThat(sim.server("db4").source()).isNotEqualTo(Optional.of(sim.key("db1")));
        });
    }

    @Test
    void anEarlierDowntimeDoesNotKeepTheOldPrimaryOfATakeoverOut() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            Instant now = sim.clock().instant();
            sim.commit(new MetadataChange.BeginDowntime(
                    new Downtime(sim.key("db1"), "dba", "patching", now, now.plus(Duration.ofHours(2)))));
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));
            script.loseServerAt("db1", Kind.STOP_REPLICATION);
            var unused = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(SEVERAL_PROBES);

            sim.faults().endOutage("db1");

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void theOldPrimaryRejoinsOnceAHungTargetHasLeftIt() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().beginOutage("db2", Outage.HANG)));
            sim.faults().beforeStatement(on("db1", Kind.STOP_REPLICATION), () -> {
                sim.faults().kill("db1");
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(5500), () -> sim.faults().restart("db1", /* isWritable= */ false, 0));
            });
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(Duration.ofMillis(10_100));

            sim.faults().endOutage("db2");

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void aReconnectThatStopsAReplicaJustAfterItsMoveStartsItAgain() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            script.start();
            sim.server("db3").stopReplication(ReplicationThreads.IO);

            sim.commit(new MetadataChange.PutTag(
                    sim.key("db3"), ReconnectIntent.TAG, new ReconnectIntent(sim.key("db1"), 60, false).text()));

            script.awaitCluster("db1", "db2", "db3");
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
    void aTargetThatRestartsDuringItsOwnFailoverIsReopened() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.START_REPLICATION),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofMillis(20),
                                            () -> sim.faults().kill("db2")));
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(2), values -> true);
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.await(
                    "the failover",
                    () -> sim.state().recoveries().running().stream()
                            .anyMatch(recovery -> recovery.intent()
                                    .flatMap(RecoveryRecord.RecoveryIntent::successor)
                                    .isPresent()));

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    private static void startWithSemiSyncInOptionFile(RoleChangeScript script) {
        Simulation sim = script.sim();
        sim.addCluster("db1", "db2", "db3");
        sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
        sim.server("db2").enableSemiSyncReplica();
        sim.server("db3").enableSemiSyncReplica();
        script.start();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void pendingHooksAreFinishedAfterAGapInTheNewLeadersLease(int gapSeconds) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            AtomicInteger runs = new AtomicInteger();
            sim.hooks().set(HookPoint.POST_PRIMARY_FAILOVER, Duration.ofMillis(100), values -> {
                int run = runs.incrementAndGet();
                if (run == 1) {
                    script.crashLeader();
                } else if (run == 2) {
                    sim.faults().suspendLease(Duration.ofSeconds(gapSeconds));
                }
                return true;
            });
            script.start();

            sim.faults().kill("db1");

            sim.await("the second run", () -> runs.get() >= 2);
            sim.await("the hooks", () -> sim.recoveries().stream().noneMatch(RecoveryRecord::hasPendingHooks));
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

    @Test
    void aReplicaThatTheFreezeCouldNotStopIsComparedBeforeItIsRepointed() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db3").setConnectRetry(Duration.ofSeconds(1));
            sim.addLoad(Duration.ofMillis(50));
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ZERO, values -> {
                sim.faults().onStatement(on("db3", Kind.STOP_REPLICATION), StatementOutcome.FAIL);
                return true;
            });
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().onStatement(on("db3", Kind.STOP_REPLICATION), StatementOutcome.LOSE_REQUEST);
                sim.network().heal("db1", "db3");
            });

            sim.faults().beginOutage("db1", Outage.ISOLATE);

            assertThat(sim.awaitRecovery().result().orElseThrow().lostReplicas())
                    .containsExactly(sim.key("db3"));
            assertThat(sim.server("db3").source()).contains(sim.key("db1"));
        });
    }

    @Test
    void aLackOfSemiSyncReplicasDoesNotKeepARestartedPrimaryReadOnly() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofSeconds(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults().stopReplica("db2");

            script.restart("db1", /* isWritable= */ false, 0);

            script.awaitCluster("db1", "db3");
        });
    }
}
