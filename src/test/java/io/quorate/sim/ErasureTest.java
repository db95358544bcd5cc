package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.model.IncompleteData;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.findings.Finding;
import io.quorate.sim.ErasureOperator.Consent;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimCloning;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripted cases of erasures. {@link ErasureChecks} also judges each erasure, as it does in the seeds. */
class ErasureTest {

    /** Longer than the lock of a crashed leader, and than the retries of an automatic rejoin. */
    private static final Duration LONGER_THAN_ANY_RETRY = Duration.ofSeconds(50);

    private static final Duration COPY_TIME = Duration.ofSeconds(2);

    @TempDir
    Path exports;

    /** The script must start the simulation. */
    private void run(Flavor flavor, BiConsumer<Simulation, ErasureOperator> script) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.network().setCloneTime(COPY_TIME);
            SimCopyHook.installTrusting(sim);
            script.accept(sim, new ErasureOperator(sim, exports));
        });
    }

    private static void start(Simulation sim, String... replicas) {
        sim.addCluster("db1", replicas);
        sim.servers().forEach(server -> sim.checkedCluster(server).markTampered(server));
        List<SimServer> members = sim.servers();
        members.forEach(server -> server.setConnectRetry(Duration.ofSeconds(1)));
        sim.addLoad(Duration.ofMillis(100)).pickOnly(members::contains);
        sim.start();
        sim.sleep(Duration.ofSeconds(2));
    }

    private static void stop(Simulation sim, String host) {
        sim.faults().stopReplica(host);
        sim.sleep(Duration.ofMillis(100));
    }

    /** Kills db1 after commits that the named replicas have not received. */
    private static RecoveryRecord failOver(Simulation sim, String... replicasBehind) {
        List.of(replicasBehind).forEach(host -> sim.faults().delayReceiver(host, Duration.ofMillis(600)));
        sim.sleep(Duration.ofMillis(500));
        sim.faults().kill("db1");
        return sim.awaitRecovery();
    }

    /** Restarts db1 so quickly that it stays the primary, and then reuses GTIDs. */
    private static void loseLastCommits(Simulation sim) {
        sim.faults().kill("db1");
        sim.faults().restart("db1", /* isWritable= */ true, 2);
    }

    private static void assertDone(Optional<OperationReport> report) {
        assertThat(report)
                .get()
                .isInstanceOfSatisfying(
                        OperationReport.FinishedRun.class,
                        run -> assertThat(run.errors()).isEmpty());
    }

    private static void assertNeverErased(Simulation sim, SimServer server) {
        sim.sleep(LONGER_THAN_ANY_RETRY);
        assertThat(SimCloning.erasures(server)).isZero();
    }

    @Test
    void aReplicaGoesOnReplicatingIfTheLastCheckRefusesToResetItsGtids() {
        run(Flavor.MYSQL, (sim, operator) -> {
            start(sim, "db2", "db3");
            sim.faults().writeErrantTransaction("db2");
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.STOP_REPLICATION,
                            sim.server("db2")::commitErrantTransaction);

            assertThat(operator.resetErrantGtids("db2"))
                    .get()
                    .isInstanceOfSatisfying(
                            OperationReport.FinishedRun.class,
                            run -> assertThat(run.isDone()).isFalse());

            sim.await("replication", sim.server("db2")::isReplicating);
        });
    }

    @Test
    void aServerIsNotErasedWhileACommitWaitsThere() {
        run(Flavor.MYSQL, (sim, operator) -> {
            start(sim, "db2", "db3");
            failOver(sim);
            sim.faults().endOutage("db1");
            sim.sleep(Duration.ofSeconds(2));
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.faults().writeErrantTransaction("db1");

            assertThat(operator.rebuild("db1", "db2", Consent.ERASE)).containsInstanceOf(OperationReport.Refused.class);
        });
    }

    @Test
    void aClonedServerThatRestartsAsASemiSyncSourceIsAttached() {
        run(Flavor.MYSQL, (sim, operator) -> {
            start(sim, "db2", "db3");
            stop(sim, "db3");
            sim.server("db3").enableSemiSyncSource(Duration.ofDays(1));
            List<Statement.Kind> statements = new ArrayList<>();
            sim.watchStatements(statement -> {
                if (SimCloning.erasures(statement.server()) > 0) {
                    statements.add(statement.kind());
                }
            });

            assertDone(operator.rebuild("db3", "db1", Consent.ERASE));

            // An applier that waits for acknowledgements cannot be stopped.
            assertThat(statements.indexOf(Statement.Kind.SET_SEMI_SYNC))
                    .isBetween(0, statements.indexOf(Statement.Kind.STOP_REPLICATION));
        });
    }

    @Test
    void aReplicaStaysStoppedIfItsGtidHistoryMayBeEmpty() {
        run(Flavor.MYSQL, (sim, operator) -> {
            start(sim, "db2", "db3");
            sim.faults().writeErrantTransaction("db2");
            for (int attempt = 0; attempt < 5; attempt++) {
                sim.faults().onStatement(statement -> statement.text().contains("gtid_purged"), StatementOutcome.FAIL);
            }
            List<Statement.Kind> statements = new ArrayList<>();
            sim.watchStatements(statement -> statements.add(statement.kind()));

            assertThat(operator.resetErrantGtids("db2")).isPresent();

            assertThat(statements)
                    .contains(Statement.Kind.CHANGE_HISTORY)
                    .doesNotContain(Statement.Kind.START_REPLICATION);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatLacksRowsIsNoDonor(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2", "db3");
            sim.server("db3").deleteRowsUnlogged();
            sim.commit(new MetadataChange.PutTag(sim.key("db3"), IncompleteData.TAG, "filtered"));
            stop(sim, "db2");
            Set<Long> rows = sim.server("db1").rows().keySet();

            assertDone(operator.rebuild("db2", "db1", Consent.ERASE));

            assertThat(sim.server("db2").rows().keySet()).containsAll(rows);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void divergedReplicasAreExportedAndRebuiltFromThePrimary(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2", "db3");
            loseLastCommits(sim);
            sim.await("the diagnosis", () -> sim.tags("db1").containsKey(ReusedGtids.TAG));
            sim.sleep(Duration.ofSeconds(1));
            sim.server("db2").startReplication(ReplicationThreads.BOTH);
            sim.server("db3").startReplication(ReplicationThreads.BOTH);
            sim.await("the divergence", () -> sim.tags("db3").containsKey(IncompleteData.TAG));
            assertThat(sim.server("db3").isReplicating()).isTrue();
            assertThat(sim.server("db3").skippedWritesOf(sim.server("db1"))).isNotEmpty();

            for (String host : List.of("db2", "db3")) {
                stop(sim, host);
                assertDone(operator.rebuild(host, "db1", Consent.ERASE));
                assertThat(sim.server(host).skippedWritesOf(sim.server("db1"))).isEmpty();
            }
            assertThat(exports).isNotEmptyDirectory();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,true", "MYSQL,false", "MARIADB,true", "MARIADB,false"})
    void aDivergedReplicaIsErasedOnlyIfItsBinaryLogsHoldTheLostCommits(Flavor flavor, boolean holdsThem) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            sim.server("db2").purgeBinaryLogs();
            sim.sleep(Duration.ofSeconds(1));
            loseLastCommits(sim);
            sim.await("the diagnosis", () -> sim.tags("db1").containsKey(ReusedGtids.TAG));
            stop(sim, "db2");
            if (!holdsThem) {
                sim.server("db2").purgeBinaryLogs();
            }

            operator.rebuild("db2", "db1", Consent.ERASE);

            assertThat(SimCloning.erasures(sim.server("db2"))).isEqualTo(holdsThem ? 1 : 0);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void semiSyncMaintenanceReconnectsNoReplicaToAPrimaryThatLostCommits(Flavor flavor) {
        run(flavor, (sim, _) -> {
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            sim.configure(RecoveryKeys.FAILURE_CONFIRMATION_SECONDS, 3);
            start(sim, "db2", "db3");
            sim.await(
                    "the guarantee",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
            sim.servers().forEach(server -> server.setConnectRetry(Duration.ofMinutes(1)));

            sim.faults().kill("db1");
            sim.sleep(Duration.ofMillis(50));
            sim.faults().restart("db1", /* isWritable= */ true, 2);
            sim.sleep(Duration.ofSeconds(30));

            assertThat(sim.server("db2").isReplicating()).isFalse();
            assertThat(sim.server("db3").isReplicating()).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatWasStoppedWhileItsPrimaryReusedGtidsIsTaggedOnceItResumes(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            sim.faults().stopReplica("db2");
            int unreceived =
                    sim.server("db1").rows().size() - sim.server("db2").rows().size();
            sim.faults().kill("db1");
            sim.faults().restart("db1", /* isWritable= */ true, unreceived + 2);
            sim.sleep(Duration.ofMinutes(2));
            assertThat(sim.tags("db1")).containsKey(ReusedGtids.TAG);

            sim.faults().startReplica("db2");

            sim.await("the divergence", () -> sim.tags("db2").containsKey(IncompleteData.TAG));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSecondRestartDoesNotHideThatTheLostCommitsArePurged(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            loseLastCommits(sim);
            sim.await("the diagnosis", () -> sim.tags("db1").containsKey(ReusedGtids.TAG));

            rebuildAfterPurgeAndRestart(sim, operator);

            assertThat(SimCloning.erasures(sim.server("db2"))).isZero();
        });
    }

    /** The primary has lost its tag by then. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSecondRestartDoesNotHideThePurgeOnceTheReplicaHasResumed(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            loseLastCommits(sim);
            sim.await("the diagnosis", () -> sim.tags("db1").containsKey(ReusedGtids.TAG));
            sim.sleep(Duration.ofSeconds(1));
            sim.server("db2").startReplication(ReplicationThreads.BOTH);
            sim.await("the divergence", () -> sim.tags("db2").containsKey(IncompleteData.TAG));
            sim.await("the tag's removal", () -> !sim.tags("db1").containsKey(ReusedGtids.TAG));

            rebuildAfterPurgeAndRestart(sim, operator);

            assertThat(SimCloning.erasures(sim.server("db2"))).isZero();
        });
    }

    private static void rebuildAfterPurgeAndRestart(Simulation sim, ErasureOperator operator) {
        stop(sim, "db2");
        sim.server("db2").purgeBinaryLogs();
        sim.faults().kill("db1");
        sim.faults().restart("db1", /* isWritable= */ true, 1);
        sim.sleep(Duration.ofSeconds(1));
        operator.rebuild("db2", "db1", Consent.ERASE);
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void commitsThatThePrimaryLostAreExportedAlthoughItHasRestartedAgain(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            sim.faults().stopReplica("db2");
            loseLastCommits(sim);
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().kill("db1");
            sim.faults().restart("db1", /* isWritable= */ true, 0);
            sim.sleep(Duration.ofSeconds(10));

            assertDone(operator.rebuild("db2", "db1", Consent.ERASE));

            assertThat(sim.hasCovered(ErasureCoverage.EXPORTED_ROWS)).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void commitsThatThePrimaryLostAreExportedAlthoughNoProbeSawTheLoss(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            List.of("node1", "node2", "node3").forEach(node -> sim.faults().crash(node, Duration.ofMinutes(2)));
            sim.faults().stopReplica("db2");
            sim.faults().kill("db1");
            sim.sleep(Duration.ofSeconds(2));
            sim.faults().restart("db1", /* isWritable= */ true, 2);
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().kill("db1");
            sim.faults().restart("db1", /* isWritable= */ true, 0);
            sim.faults().startReplica("db2");
            sim.sleep(Duration.ofMinutes(3));
            assertThat(sim.tags("db2")).doesNotContainKey(IncompleteData.TAG);
            stop(sim, "db2");

            assertDone(operator.rebuild("db2", "db1", Consent.ERASE));

            assertThat(sim.hasCovered(ErasureCoverage.EXPORTED_ROWS)).isTrue();
        });
    }

    @Test
    void aCopyOfAReplicaThatDivergesMeanwhileStaysMarked() {
        run(Flavor.MYSQL, (sim, operator) -> {
            start(sim, "db2", "db3");
            stop(sim, "db3");
            sim.faults().runAfter(COPY_TIME.dividedBy(2), () -> loseLastCommits(sim));

            operator.rebuild("db3", "db1", Consent.ERASE);
            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(sim.server("db3").skippedWritesOf(sim.server("db1"))).isNotEmpty();
            assertThat(sim.tags("db3").keySet()).containsAnyOf(PendingCopy.TAG, IncompleteData.TAG);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void aLocalWriteThatTakesTheGtidOfAGapIsExported(int secondsBeforeRebuild) {
        run(Flavor.MYSQL, (sim, operator) -> {
            start(sim, "db2", "db3");
            sim.faults().beforeStatement(RoleChangeScript.on("db1", Statement.Kind.START_REPLICATION), () -> {
                sim.faults().runAfter(Duration.ofMillis(1), () -> {
                    sim.faults().kill("db1");
                    sim.faults().restart("db1", /* isWritable= */ false, 1);
                });
            });
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.await("the gap", () -> sim.tags("db1").containsKey(IncompleteData.TAG));
            sim.sleep(Duration.ofSeconds(20));
            stop(sim, "db1");
            sim.faults().writeErrantTransaction("db1");
            sim.sleep(Duration.ofSeconds(secondsBeforeRebuild).plusMillis(100));

            assertDone(operator.rebuild("db1", "db2", Consent.ERASE));

            assertThat(exports).isNotEmptyDirectory();
        });
    }

    @Test
    void aCopyOfAPrimaryThatReusedGtidsIsMarkedIfAnotherReplicaIsPromotedMeanwhile() {
        run(Flavor.MYSQL, (sim, operator) -> {
            start(sim, "db2", "db3");
            sim.server("db3").setConnectRetry(Duration.ofMinutes(5));
            sim.sleep(Duration.ofSeconds(20));
            sim.faults().stopReplica("db2");
            sim.faults().kill("db1");
            sim.faults().restart("db1", /* isWritable= */ true, 200);
            sim.await("the reuse", () -> sim.tags("db1").containsKey(ReusedGtids.TAG));
            sim.sleep(Duration.ofSeconds(5));
            sim.faults().runAfter(COPY_TIME.plusMillis(100), () -> sim.faults().kill("db1"));

            operator.rebuild("db2", "db1", Consent.ERASE);
            sim.await(sim.forceFailover("db1", Optional.of("db3")));
            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(sim.server("db3").isWritable()).isTrue();
            assertThat(SimCloning.erasures(sim.server("db2"))).isOne();
            assertThat(sim.tags("db2")).containsKey(IncompleteData.TAG);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,false,true", "MARIADB,false,true", "MARIADB,true,true", "MARIADB,true,false"})
    void noServerIsErasedForAnotherServerAtItsSourcesAddress(Flavor flavor, boolean keepsServerId, boolean isResumed) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            stop(sim, "db2");
            sim.faults().beforeStatement(statement -> statement.server().name().equals("db2"), () -> {
                if (isResumed) {
                    sim.faults().crashLeader(Duration.ofSeconds(5));
                }
                SimServer stranger = sim.faults().reuseAddress("db1", keepsServerId);
                for (int i = 0; i < 100; i++) {
                    stranger.commitErrantTransaction();
                }
            });

            operator.rebuild("db2", "db1", Consent.ERASE);

            assertNeverErased(sim, sim.server("db2"));
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,true", "MARIADB,true", "MYSQL,false", "MARIADB,false"})
    void aFailedCopyIsCriticalIfItHoldsDataThatItsPrimaryHasLost(Flavor flavor, boolean losesData) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            stop(sim, "db2");
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.STOP_REPLICATION
                                    && SimCloning.erasures(sim.server("db2")) > 0,
                            () -> {
                                if (losesData) {
                                    sim.faults()
                                            .reuseAddress("db1", /* keepsServerId= */ false)
                                            .setReadOnly(false);
                                } else {
                                    sim.faults().kill("db1");
                                    sim.faults().restart("db1", /* isWritable= */ true, 0);
                                    sim.server("db2").commitErrantTransaction();
                                }
                            });

            operator.rebuild("db2", "db1", Consent.ERASE);
            sim.sleep(LONGER_THAN_ANY_RETRY);

            List<String> codes = sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster("db2")).stream()
                    .map(Finding::code)
                    .toList();
            assertThat(codes).contains("copy_failed");
            assertThat(codes.contains("primary_identity_changed")).isEqualTo(losesData);
        });
    }

    @Test
    void anInterruptedRewindIsCriticalIfItHoldsDataThatItsPrimaryHasLost() {
        run(Flavor.MYSQL, (sim, operator) -> {
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            start(sim, "db2");
            failOver(sim, "db2");
            sim.faults().restart("db1", /* isWritable= */ false, 0);
            sim.sleep(Duration.ofSeconds(3));
            sim.faults()
                    .beforeStatement(
                            statement -> sim.state()
                                    .recordOf(sim.key("db1"))
                                    .get(PendingCopy.class)
                                    .filter(copy -> copy.phase() == PendingCopy.Phase.RESETTING)
                                    .isPresent(),
                            () -> sim.faults()
                                    .reuseAddress("db2", /* keepsServerId= */ false)
                                    .setReadOnly(false));

            operator.rewind("db1", "db2", /* confirms= */ true);
            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster("db1")))
                    .extracting(Finding::code)
                    .contains("primary_identity_changed");
        });
    }

    @Test
    void noServerIsErasedWhileItsRestartedDonorIsAboutToWaitForIt() {
        run(Flavor.MYSQL, (sim, operator) -> {
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            start(sim, "db2");
            sim.await(
                    "the guarantee",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
            sim.faults().stopReplica("db2");
            sim.faults().kill("db1");
            sim.faults().restart("db1", /* isWritable= */ true, 0);

            operator.rebuild("db2", "db1", Consent.ERASE);

            assertNeverErased(sim, sim.server("db2"));
            assertThat(sim.server("db1").isUnableToCommit()).isTrue();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,rebuild,false", "MARIADB,rebuild,false", "MARIADB,rebuild,true"})
    void anotherServerAtTheFailedPrimarysAddressIsNotErased(Flavor flavor, String onReturn, boolean keepsServerId) {
        run(flavor, (sim, operator) -> {
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, onReturn);
            start(sim, "db2", "db3");
            failOver(sim);
            sim.sleep(Duration.ofSeconds(2));

            SimServer stranger = sim.faults().reuseAddress("db1", keepsServerId);
            for (int i = 0; i < 100; i++) {
                stranger.commitErrantTransaction();
            }

            assertNeverErased(sim, stranger);
        });
    }

    @Test
    void noServerIsErasedWhileItsDonorWaitsForIt() {
        run(Flavor.MYSQL, (sim, operator) -> {
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "rebuild");
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            start(sim, "db2");
            sim.await(
                    "the guarantee",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
            assertThat(failOver(sim, "db2").successor()).contains(sim.key("db2"));

            sim.faults().endOutage("db1");
            sim.sleep(Duration.ofSeconds(10));
            assertThat(sim.server("db2").isUnableToCommit()).isTrue();

            assertThat(operator.rebuild("db1", "db2", Consent.ERASE)).containsInstanceOf(OperationReport.Refused.class);
            assertNeverErased(sim, sim.server("db1"));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anUnsuccessfulFailoverPermitsNoAutomaticRebuild(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "rebuild");
            start(sim, "db2", "db3", "db4");
            sim.server("db4").setSqlDelay(Duration.ofHours(1));
            RecoveryRecord recovery = failOver(sim, "db2", "db3");
            assertThat(recovery.successor()).isPresent();
            assertThat(recovery.result().orElseThrow().isSuccessful()).isFalse();
            sim.sleep(Duration.ofSeconds(1));
            assertDone(
                    operator.rebuild("db4", recovery.successor().orElseThrow().host(), Consent.DISCARD));

            sim.faults().endOutage("db1");

            assertNeverErased(sim, sim.server("db1"));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aServerWithAnUnmonitoredReplicaIsNotErased(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2", "db3");
            SimServer replica = sim.addReplica("reports", "db3");
            replica.setReportsHost(false);
            stop(sim, "db3");

            assertThat(operator.rebuild("db3", "db1", Consent.DISCARD))
                    .containsInstanceOf(OperationReport.Refused.class);

            replica.stopReplication(ReplicationThreads.BOTH);
            assertDone(operator.rebuild("db3", "db1", Consent.DISCARD));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theNextLeaderDoesNotEraseAnotherServerAtTheSameAddress(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2", "db3");
            stop(sim, "db3");
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server().name().equals("db3"),
                            () -> sim.faults().crashLeader(Duration.ofSeconds(5)));
            assertThat(operator.rebuild("db3", "db1", Consent.DISCARD)).isEmpty();
            assertThat(sim.tags("db3")).containsKey(PendingCopy.TAG);

            SimServer stranger = sim.faults().reuseAddress("db3", /* keepsServerId= */ false);
            stranger.commitErrantTransaction();
            stranger.setReadOnly(true);

            assertNeverErased(sim, stranger);
        });
    }

    @Test
    void aCopyIsFinishedIfTheLeaderIsCutOffAsTheHooksEnd() {
        run(Flavor.MARIADB, (sim, operator) -> {
            AtomicBoolean isFirstTransfer = new AtomicBoolean(true);
            SimCopyHook.installShipped(sim, Duration.ofMillis(100), target -> {
                if (isFirstTransfer.getAndSet(false)) {
                    sim.faults().isolateLeader(Duration.ofSeconds(10));
                }
            });
            start(sim, "db2", "db3");
            stop(sim, "db3");

            operator.rebuild("db3", "db1", Consent.DISCARD);
            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(sim.server("db3").isReplicating()).isTrue();
            assertThat(sim.tags("db3")).doesNotContainKey(PendingCopy.TAG);
            assertThat(SimCloning.erasures(sim.server("db3"))).isOne();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,false", "MYSQL,true", "MARIADB,false", "MARIADB,true"})
    void restoringTheRecordOfAFinishedCopyErasesNothing(Flavor flavor, boolean isReplaceMode) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2", "db3");
            stop(sim, "db3");
            List<byte[]> backups = new ArrayList<>();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server().name().equals("db3"),
                            () -> backups.add(SimBackups.take(sim)));
            assertDone(operator.rebuild("db3", "db1", Consent.DISCARD));
            stop(sim, "db3");
            Write write = sim.server("db3").commitErrantTransaction();

            SimBackups.restore(sim, backups.get(0), isReplaceMode);
            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(sim.tags("db3")).doesNotContainKey(PendingCopy.TAG);
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
        });
    }

    @Test
    void aRestoreKeepsTheRecordOfAFailedCopy() {
        run(Flavor.MYSQL, (sim, operator) -> {
            start(sim, "db2", "db3");
            byte[] backup = SimBackups.take(sim);
            stop(sim, "db3");
            sim.faults().runAfter(COPY_TIME.dividedBy(2), () -> sim.faults().kill("db2"));
            operator.rebuild("db3", "db1", Consent.ERASE);
            assertThat(sim.server("db3").rows()).isEmpty();

            SimBackups.restore(sim, backup, /* isReplaceMode= */ true);

            assertThat(sim.tags("db3")).containsKey(PendingCopy.TAG);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaIsTaggedAsDivergedAlthoughEveryNodeRestartsBeforeItResumes(Flavor flavor) {
        run(flavor, (sim, operator) -> {
            start(sim, "db2");
            loseLastCommits(sim);
            sim.await("the diagnosis", () -> sim.tags("db1").containsKey(ReusedGtids.TAG));
            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofSeconds(3)));
            sim.sleep(Duration.ofSeconds(1));
            sim.server("db2").startReplication(ReplicationThreads.BOTH);
            sim.sleep(Duration.ofSeconds(30));
            assertThat(sim.tags("db2")).containsKey(IncompleteData.TAG);

            stop(sim, "db2");
            operator.rebuild("db2", "db1", Consent.ERASE);

            assertThat(SimCloning.erasures(sim.server("db2"))).isOne();
        });
    }
}
