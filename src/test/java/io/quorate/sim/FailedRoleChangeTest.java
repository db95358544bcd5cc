package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.server.ResetReplica;
import io.quorate.control.act.operations.plan.server.StopReplica;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.intent.WritesToRestore;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failover or takeover from db1 to db2 promotes no server, after it has set db1 read-only or has reset db2. */
class FailedRoleChangeTest {

    private static final Duration SEVERAL_PROBES = Duration.ofSeconds(20);

    enum Setup {
        RECOMMENDED,
        RECOMMENDED_ON_MARIADB,
        BLOCKING,
        UNMANAGED_SEMI_SYNC,
        ASYNCHRONOUS,
        RECOVERS_READ_ONLY_PRIMARY
    }

    enum RoleChange {
        TAKEOVER,
        FORCED_FAILOVER
    }

    private static void start(Simulation sim, Setup setup) {
        sim.setFlavor(setup == Setup.RECOMMENDED_ON_MARIADB ? Flavor.MARIADB : Flavor.MYSQL);
        sim.addCluster("db1", "db2", "db3");
        sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
        switch (setup) {
            case RECOMMENDED, RECOMMENDED_ON_MARIADB -> RecommendedConfiguration.applyTo(sim);
            case BLOCKING -> {
                RecommendedConfiguration.applyTo(sim);
                sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            }
            case UNMANAGED_SEMI_SYNC -> {
                sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
                sim.server("db2").enableSemiSyncReplica();
                sim.server("db3").enableSemiSyncReplica();
            }
            case RECOVERS_READ_ONLY_PRIMARY -> {
                RecommendedConfiguration.applyTo(sim);
                sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            }
            case ASYNCHRONOUS -> {}
        }
        sim.start();
        sim.sleep(SEVERAL_PROBES);
        sim.await("a commit", write(sim, "db1")::isAcknowledged);
    }

    private static Write write(Simulation sim, String host) {
        return sim.network().addClient("client" + sim.network().writes().size()).write(sim.server(host));
    }

    private static Predicate<Statement> on(String host, Kind kind) {
        return statement ->
                statement.kind() == kind && statement.server().name().equals(host);
    }

    private static void runAndFail(Simulation sim, RoleChange change) {
        Optional<String> target = Optional.of("db2");
        var _ = change == RoleChange.TAKEOVER ? sim.takeOver("db1", target) : sim.forceFailover("db1", target);
        sim.awaitRecovery();
        assertThat(sim.recoveries())
                .filteredOn(recovery -> recovery.kind().replacesPrimary())
                .allMatch(recovery -> recovery.successor().isEmpty());
    }

    /** Quorate cannot tell whether db2 has become writable. */
    private static void loseTarget(Simulation sim, RoleChange change, StatementOutcome outcome) {
        sim.faults()
                .beforeStatement(
                        on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().beginOutage("db2", Outage.ISOLATE));
        sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), outcome);
        runAndFail(sim, change);
    }

    private static void operate(Simulation sim, Operation operation) {
        OperationReport report = sim.await(sim.awaitLeader()
                .controlPlane()
                .operations()
                .run(OperationRequest.of(operation, "dba"))
                .toCompletableFuture());
        assertThat(report)
                .isInstanceOfSatisfying(
                        OperationReport.FinishedRun.class,
                        run -> assertThat(run.isDone()).isTrue());
    }

    private static void assertWholeCluster(Simulation sim, Setup setup, String primary) {
        sim.await(primary + " to be writable", sim.server(primary)::isWritable);
        sim.sleep(SEVERAL_PROBES);
        for (int i = 0; i < 2; i++) {
            Write write = write(sim, primary);
            sim.await("a commit", write::isAcknowledged);
            sim.await(
                    "the row on every server", () -> sim.servers().stream().allMatch(server -> server.hasRowOf(write)));
            assertThat(write.wasAcknowledgedByReplicas()).isEqualTo(setup != Setup.ASYNCHRONOUS);
        }
        sim.sleep(SEVERAL_PROBES);
        assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server(primary));
        assertThat(sim.server(primary).source()).isEmpty();
        assertThat(sim.servers()).noneMatch(server -> sim.tags(server.name()).containsKey(WritesToRestore.TAG));
        sim.settle();
    }

    private static void assertStaysReadOnly(Simulation sim) {
        assertThat(sim.waitUntil(sim.server("db1")::isWritable, Duration.ofMinutes(1)))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(Setup.class)
    void aForcedFailoverRestoresWritesBeforeItEnds(Setup setup) {
        Simulation.run(sim -> {
            start(sim, setup);
            new SimOperator(sim, sim.checkedClusters().get(0)).beginClusterDowntime();
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.SET_READ_ONLY), () -> sim.faults().kill("db2"));

            runAndFail(sim, RoleChange.FORCED_FAILOVER);

            assertThat(sim.server("db1").isWritable()).isTrue();
            sim.await("a commit", write(sim, "db1")::isAcknowledged);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResumedForcedFailoverKeepsThePrimaryIfTheCandidateHasLostCommits(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2");
            sim.start();
            for (int i = 0; i < 3; i++) {
                sim.await("a commit", write(sim, "db1")::isAcknowledged);
            }
            sim.sleep(SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().crashLeader(Duration.ofSeconds(5));
                sim.faults().kill("db2");
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(300), () -> sim.faults().restart("db2", /* isWritable= */ false, 1));
            });

            runAndFail(sim, RoleChange.FORCED_FAILOVER);

            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db1"));
        });
    }

    @Test
    void theNextLeaderRestoresWrites() {
        Simulation.run(sim -> {
            start(sim, Setup.RECOMMENDED);
            sim.faults().beforeStatement(on("db1", Kind.SET_READ_ONLY), () -> {
                sim.faults().kill("db2");
                sim.faults().crashLeader(Duration.ofSeconds(5));
            });

            runAndFail(sim, RoleChange.FORCED_FAILOVER);

            assertThat(sim.recoveries()).hasSize(2);
            assertThat(sim.server("db1").isWritable()).isTrue();
        });
    }

    @Test
    void aPrimaryThatWasSetReadOnlySinceItsLastProbeStaysReadOnly() {
        Simulation.run(sim -> {
            start(sim, Setup.RECOMMENDED);
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.SET_READ_ONLY), () -> sim.faults().kill("db2"));
            sim.server("db1").setReadOnly(true);

            runAndFail(sim, RoleChange.FORCED_FAILOVER);

            assertStaysReadOnly(sim);
        });
    }

    @ParameterizedTest
    @EnumSource(Setup.class)
    void aCandidateThatWasResetReplicatesAgain(Setup setup) {
        Simulation.run(sim -> {
            start(sim, setup);
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);

            runAndFail(sim, RoleChange.FORCED_FAILOVER);

            assertWholeCluster(sim, setup, "db1");
        });
    }

    @ParameterizedTest
    @EnumSource(Setup.class)
    void aPrimaryThatCameBackTooLateIsRestoredIfTheCandidateFails(Setup setup) {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            start(sim, setup);
            sim.faults().beforeStatement(on("db2", Kind.RESET_REPLICATION), () -> {
                sim.faults().endOutage("db1");
                write(sim, "db1");
            });
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REQUEST);

            sim.faults().beginOutage("db1", Outage.ISOLATE);
            sim.await("the fence of db1", sim.server("db1")::isReadOnly);
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            assertWholeCluster(sim, setup, "db1");
        });
    }

    @ParameterizedTest
    @EnumSource(Setup.class)
    void aPrimaryIsRestoredAlthoughTheFailoverHasDisabledItsSemiSync(Setup setup) {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            start(sim, setup);
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().endOutage("db1");
                sim.faults().runAfter(Duration.ofMillis(100), () -> write(sim, "db1"));
            });
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REQUEST);

            sim.faults().beginOutage("db1", Outage.HANG);

            sim.await("the fence of db1", sim.server("db1")::isReadOnly);
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            assertThat(sim.server("db1").isWritable()).isTrue();
            assertWholeCluster(sim, setup, "db1");
        });
    }

    /** db1 restarts just as db2 is promoted, and db2 then loses a transaction. */
    private static void restartDuringPromotion(Simulation sim, boolean isWritable, int lostTransactions) {
        sim.sleep(SEVERAL_PROBES);
        sim.faults()
                .beforeStatement(
                        on("db2", Kind.RESET_REPLICATION),
                        () -> sim.faults().restart("db1", isWritable, lostTransactions));
        sim.faults()
                .beforeStatement(
                        on("db1", Kind.SET_READ_ONLY),
                        () -> new RoleChangeScript(sim).restart("db2", /* isWritable= */ false, 1));
        sim.faults().kill("db1");
        assertThat(sim.awaitRecovery().successor()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Setup.class)
    void aPrimaryThatRestartedWritableIsRestoredWithItsSemiSync(Setup setup) {
        Simulation.run(sim -> {
            start(sim, setup);

            restartDuringPromotion(sim, /* isWritable= */ true, 0);

            assertThat(sim.server("db1").isWritable()).isTrue();
            assertWholeCluster(sim, setup, "db1");
        });
    }

    @ParameterizedTest
    @CsvSource({"false,0", "true,1"})
    void aPrimaryThatRestartedReadOnlyOrLostATransactionIsNotRestored(boolean isWritable, int lostTransactions) {
        Simulation.run(sim -> {
            start(sim, Setup.ASYNCHRONOUS);

            restartDuringPromotion(sim, isWritable, lostTransactions);

            assertStaysReadOnly(sim);
        });
    }

    static Stream<Arguments> roleChangesAndSetups() {
        return Stream.of(RoleChange.values())
                .flatMap(change -> Stream.of(Setup.values()).map(setup -> Arguments.of(change, setup)));
    }

    @ParameterizedTest
    @MethodSource("roleChangesAndSetups")
    void writesResumeOnceTheTargetProvesToBeReadOnly(RoleChange change, Setup setup) {
        Simulation.run(sim -> {
            start(sim, setup);
            loseTarget(sim, change, StatementOutcome.LOSE_REQUEST);
            // That setting overrules the wait for a fenced candidate. The target of a takeover has no fence.
            if (setup != Setup.RECOVERS_READ_ONLY_PRIMARY || change == RoleChange.TAKEOVER) {
                assertStaysReadOnly(sim);
            }
            sim.faults().crashLeader(Duration.ofSeconds(5));

            sim.faults().endOutage("db2");

            assertWholeCluster(sim, setup, "db1");
        });
    }

    @ParameterizedTest
    @EnumSource(Setup.class)
    void aTakeoverIsCompletedOnceTheTargetProvesToBeWritable(Setup setup) {
        Simulation.run(sim -> {
            start(sim, setup);
            loseTarget(sim, RoleChange.TAKEOVER, StatementOutcome.LOSE_REPLY);
            Write earlyWrite = write(sim, "db2");
            assertStaysReadOnly(sim);

            sim.faults().endOutage("db2");

            assertWholeCluster(sim, setup, "db2");
            assertThat(sim.server("db1").hasRowOf(earlyWrite)).isTrue();
            assertThat(earlyWrite.wasAcknowledgedByReplicas()).isEqualTo(setup != Setup.ASYNCHRONOUS);
            assertThat(sim.recoveries())
                    .filteredOn(RecoveryRecord::isPlanned)
                    .map(RecoveryRecord::successor)
                    .containsExactly(Optional.empty(), Optional.of(sim.key("db2")));
        });
    }

    @ParameterizedTest
    @EnumSource(Setup.class)
    void aTakeoverIsRolledBackOnceThePrimaryAnswersAgain(Setup setup) {
        Simulation.run(sim -> {
            start(sim, setup);

            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.SET_READ_ONLY),
                            () -> sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES));
            sim.faults().onStatement(on("db1", Kind.SET_READ_ONLY), StatementOutcome.LOSE_REPLY);
            runAndFail(sim, RoleChange.TAKEOVER);
            assertThat(sim.server("db1").isReadOnly()).isTrue();

            sim.faults().endOutage("db1");

            assertWholeCluster(sim, setup, "db1");
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"STOP_REPLICATION", "MAKE_WRITABLE"})
    void theOwnReplicasOfALostCandidateAreNoProofOfItsPromotion(Kind lastStatement) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.start();
            Predicate<Statement> fatalStatement =
                    on("db2", lastStatement).and(statement -> !statement.text().contains("IO_THREAD"));
            sim.faults().beforeStatement(fatalStatement, () -> sim.faults().kill("db2"));
            runAndFail(sim, RoleChange.FORCED_FAILOVER);
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").isWritable()).isEqualTo(lastStatement != Kind.MAKE_WRITABLE);

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            sim.await("db1 to be writable", sim.server("db1")::isWritable);
            Write write = write(sim, "db1");
            sim.await(
                    "the row on every server", () -> sim.servers().stream().allMatch(server -> server.hasRowOf(write)));
        });
    }

    @Test
    void aTakeoverIsResumedAlthoughTheReplyToItsResumptionIsLost() {
        Simulation.run(sim -> {
            start(sim, Setup.RECOVERS_READ_ONLY_PRIMARY);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.STOP_REPLICATION), () -> sim.faults().crashLeader(Duration.ofSeconds(5)));
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof RecoveryChange.ReplaceRecovery
                            && sim.recoveries().size() == 1) {
                        sim.faults().loseNextProposalOutcome(/* isCommitted= */ true);
                    }
                }
            });

            var _ = sim.takeOver("db1", Optional.of("db2"));

            assertWholeCluster(sim, Setup.RECOVERS_READ_ONLY_PRIMARY, "db2");
            assertThat(sim.recoveries()).hasSize(3);
        });
    }

    @Test
    void aRollbackThatKeepsFailingIsNotRepeatedForEver() {
        Simulation.run(sim -> {
            start(sim, Setup.RECOMMENDED);
            loseTarget(sim, RoleChange.TAKEOVER, StatementOutcome.LOSE_REQUEST);
            for (int i = 0; i < 2_000; i++) {
                sim.faults().onStatement(on("db1", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);
            }

            sim.faults().endOutage("db2");
            sim.sleep(Duration.ofMinutes(4));

            assertThat(sim.recoveries()).hasSize(4);
            assertThat(sim.tags("db1")).doesNotContainKey(WritesToRestore.TAG);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"attach", "never"})
    void aResetCandidateWithoutWritesRejoinsBelowAnotherSuccessorUnderEveryPolicy(String onReturn) {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, onReturn);
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults().onStatement(on("db2", Kind.RESET_REPLICATION), StatementOutcome.LOSE_REPLY);

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db2").isReplicating()).isTrue();
            assertThat(sim.tags("db2")).doesNotContainKey(WritesToRestore.TAG);
        });
    }

    @Test
    void aResumedFailoverUndoesTheCatchUpOfTheInterruptedOne() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(5), values -> true);
            sim.faults().delayReceiver("db2", Duration.ofMillis(300));
            Write write = write(sim, "db1");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));
            sim.faults().kill("db1");
            sim.await("the catch-up", () -> sim.server("db2").source().equals(Optional.of(sim.key("db3"))));
            sim.faults().crashLeader(Duration.ofSeconds(5));
            sim.await("the resumption", () -> sim.recoveries().size() == 2);

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            assertWholeCluster(sim, Setup.ASYNCHRONOUS, "db1");
            assertThat(sim.server("db2").source()).contains(sim.key("db1"));
        });
    }

    /** No background repair disables source-side semi-sync in a cluster without automatic failover. */
    @Test
    void aResumedRollbackUnblocksTheApplierOfItsTarget() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            start(sim, Setup.UNMANAGED_SEMI_SYNC);
            loseTarget(sim, RoleChange.TAKEOVER, StatementOutcome.LOSE_REQUEST);

            sim.faults().endOutage("db2");

            assertWholeCluster(sim, Setup.UNMANAGED_SEMI_SYNC, "db1");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoverNonWriteableMasterWaitsForTheTargetEvenAfterTheUndoIsGivenUp(boolean primaryRestarts) {
        Simulation.run(sim -> {
            start(sim, Setup.RECOVERS_READ_ONLY_PRIMARY);
            loseTarget(sim, RoleChange.TAKEOVER, StatementOutcome.LOSE_REPLY);

            if (primaryRestarts) {
                sim.faults().kill("db1");
                sim.faults().restart("db1", /* isWritable= */ false, 0);
            } else {
                sim.sleep(WritesToRestore.TIME_LIMIT);
            }

            assertStaysReadOnly(sim);
            sim.faults().endOutage("db2");
            assertStaysReadOnly(sim);
            assertThat(sim.tags("db1")).doesNotContainKey(WritesToRestore.TAG);
        });
    }

    enum Obstacle {
        TARGET_HAS_A_COMMIT,
        PRIMARY_RESTARTED,
        THIRD_SERVER_PROMOTED,
        THIRD_SERVER_WAS_PROMOTED,
        OPERATOR_SETS_READ_ONLY,
        TAG_REMOVED,
        DOWNTIME,
        MAINTENANCE,
        RECOVERIES_DISABLED,
        TIME_LIMIT
    }

    static Stream<Arguments> roleChangesAndObstacles() {
        return Stream.of(RoleChange.values())
                .flatMap(change -> Stream.of(Obstacle.values()).map(obstacle -> Arguments.of(change, obstacle)));
    }

    @ParameterizedTest
    @MethodSource("roleChangesAndObstacles")
    void thePrimaryStaysReadOnly(RoleChange change, Obstacle obstacle) {
        Simulation.run(sim -> {
            start(sim, Setup.RECOMMENDED);
            SimOperator operator = new SimOperator(sim, sim.checkedClusters().get(0));
            loseTarget(sim, change, StatementOutcome.LOSE_REQUEST);
            assertThat(sim.tags("db1")).containsKey(WritesToRestore.TAG);
            switch (obstacle) {
                case TARGET_HAS_A_COMMIT -> sim.faults().writeErrantTransaction("db2");
                case PRIMARY_RESTARTED -> {
                    sim.faults().kill("db1");
                    sim.faults().restart("db1", /* isWritable= */ false, 0);
                }
                case THIRD_SERVER_PROMOTED, THIRD_SERVER_WAS_PROMOTED -> {
                    operate(sim, new StopReplica(sim.key("db3")));
                    operate(sim, new ResetReplica(sim.key("db3")));
                    sim.server("db3").setReadOnly(false);
                    if (obstacle == Obstacle.THIRD_SERVER_WAS_PROMOTED) {
                        sim.await("a commit", write(sim, "db3")::isAcknowledged);
                        sim.server("db3").setReadOnly(true);
                    }
                }
                case OPERATOR_SETS_READ_ONLY -> operate(sim, new SwitchReadOnly(sim.key("db1"), true));
                case TAG_REMOVED -> sim.commit(new MetadataChange.DeleteTag(sim.key("db1"), WritesToRestore.TAG));
                case DOWNTIME -> operator.beginDowntime(sim.server("db1"));
                case MAINTENANCE -> operator.beginMaintenance(sim.server("db1"));
                case RECOVERIES_DISABLED -> operator.disableRecoveries();
                case TIME_LIMIT -> sim.sleep(WritesToRestore.TIME_LIMIT);
            }

            sim.faults().endOutage("db2");

            assertStaysReadOnly(sim);
            if (operator.endRestraints()) {
                assertWholeCluster(sim, Setup.RECOMMENDED, "db1");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPrimaryThatRestartsJustBeforeAForcedFailoverClosesItEndsAsItStarted(boolean isWritable) {
        Simulation.run(sim -> {
            start(sim, Setup.ASYNCHRONOUS);
            sim.faults().beginOutage("db1", Outage.POWER_OFF);
            sim.faults().runAfter(Duration.ofMillis(1500), () -> sim.faults().restart("db1", isWritable, 0));
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.SET_READ_ONLY), () -> sim.faults().kill("db2"));

            runAndFail(sim, RoleChange.FORCED_FAILOVER);
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db1").isWritable()).isEqualTo(isWritable);
        });
    }
}
