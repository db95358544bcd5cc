package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.LosslessEndChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.Evidence;
import io.quorate.model.LosslessEnd;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.RejectedUndo;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.WaitEnd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripted rewinds. {@link ErasureChecks} judges each statement, as it does in the seeds. */
@ParameterizedClass
@EnumSource(Flavor.class)
class RewindTest {

    private static final Duration LONGER_THAN_ANY_RETRY = Duration.ofSeconds(70);

    enum Interruption {
        LEADER_CRASH,
        SERVER_CRASH,
        LOSE_REPLY,
        LOSE_REQUEST,
        DELAY,
        FAIL
    }

    @Parameter
    Flavor flavor;

    @TempDir
    Path exports;

    private Simulation sim;
    private ErasureOperator operator;
    private SimServer oldPrimary;
    private boolean canExport = true;

    /** The script starts once db1 has failed with commits that no replica has. */
    private void afterFailover(String durability, String onReturn, Runnable beforeFailure, Runnable script) {
        afterFailover(durability, onReturn, beforeFailure, () -> sim.faults().kill("db1"), script);
    }

    private void afterFailover(
            String durability, String onReturn, Runnable beforeFailure, Runnable failure, Runnable script) {
        Simulation.run(simulation -> {
            sim = simulation;
            sim.setFlavor(flavor);
            operator = new ErasureOperator(sim, exports);
            sim.configure(DurabilityKeys.DURABILITY, durability);
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, onReturn);
            if (!canExport) {
                sim.configure(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY, "");
            }
            SimCopyHook.installShipped(sim, Duration.ofSeconds(1), target -> {});
            sim.addCluster("db1", "db2", "db3", "db4");
            oldPrimary = sim.server("db1");
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            if (durability.equals("lossless")) {
                sim.await(
                        "the guarantee",
                        () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
            }
            sim.sleep(Duration.ofSeconds(6));
            beforeFailure.run();
            List.of("db2", "db3", "db4").forEach(host -> sim.faults().delayReceiver(host, Duration.ofMillis(600)));
            sim.sleep(Duration.ofMillis(500));
            failure.run();
            sim.awaitRecovery();
            script.run();
        });
    }

    private void afterFailover(String durability, String onReturn, Runnable script) {
        afterFailover(durability, onReturn, () -> {}, script);
    }

    private void restartOldPrimary() {
        sim.faults().restart("db1", /* isWritable= */ false, 0);
        assertThat(errantWrites()).isNotEmpty();
    }

    private SimServer successor() {
        return sim.checkedCluster(oldPrimary).newestPrimary();
    }

    private SortedSet<Long> errantWrites() {
        SortedSet<Long> writes = oldPrimary.heldWrites();
        writes.removeAll(successor().heldWrites());
        return writes;
    }

    private void assertRejoins() {
        sim.waitUntil(
                () -> oldPrimary.isReplicating() && !sim.tags("db1").containsKey(PendingCopy.TAG),
                LONGER_THAN_ANY_RETRY);
        assertThat(sim.tags("db1")).doesNotContainKey(PendingCopy.TAG);
        assertThat(oldPrimary.isReplicating()).isTrue();
        SortedSet<Long> expected = successor().heldWrites();
        sim.await("it catches up", () -> oldPrimary.heldWrites().containsAll(expected));
        assertThat(errantWrites()).isEmpty();
        assertThat(sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(oldPrimary.key())
                        .filter(ServerStatus::isUnresolved))
                .isEmpty();
    }

    private void assertStaysAsItIs() {
        SortedSet<Long> writes = oldPrimary.heldWrites();
        sim.sleep(LONGER_THAN_ANY_RETRY);
        assertThat(oldPrimary.heldWrites()).isEqualTo(writes);
        assertThat(oldPrimary.isReplicating()).isFalse();
        assertThat(sim.tags("db1")).doesNotContainKey(PendingCopy.TAG);
    }

    private static void assertRefused(Optional<OperationReport> report, RefusalCode code) {
        assertThat(report)
                .get()
                .isInstanceOfSatisfying(
                        OperationReport.Refused.class,
                        refused -> assertThat(refused.refusal().code()).isEqualTo(code));
    }

    @ParameterizedTest
    @EnumSource(Interruption.class)
    void aRewindEndsWithoutAPersonWhicheverStatementIsInterrupted(Interruption interruption) {
        AtomicBoolean isInjected = new AtomicBoolean(true);
        int count = 0;
        while (isInjected.getAndSet(false)) {
            AtomicInteger statementsLeft = new AtomicInteger(++count);
            Predicate<Statement> isHit = statement -> statement.server() == oldPrimary
                    && statementsLeft.decrementAndGet() == 0
                    && !isInjected.getAndSet(true);
            afterFailover("lossless", "rewind", () -> {
                sim.network().setStatementTimeout(Duration.ofSeconds(10));
                restartOldPrimary();
                interrupt(interruption, isHit);

                assertRejoins();
                statementsLeft.set(0);
            });
        }
        assertThat(count).isGreaterThan(8);
    }

    private void interrupt(Interruption interruption, Predicate<Statement> isHit) {
        Faults faults = sim.faults();
        switch (interruption) {
            case LEADER_CRASH -> faults.beforeStatement(isHit, () -> faults.crashLeader(Duration.ofSeconds(5)));
            case SERVER_CRASH ->
                faults.beforeStatement(isHit, () -> {
                    faults.kill("db1");
                    faults.runAfter(Duration.ofSeconds(1), () -> faults.restart("db1", /* isWritable= */ false, 0));
                });
            default -> faults.onStatement(isHit, StatementOutcome.valueOf(interruption.name()));
        }
    }

    @Test
    void commitsThatClientsSawSucceedAreUndoneOnlyAfterAReview() {
        afterFailover("unmanaged", "rewind", () -> {
            restartOldPrimary();
            assertStaysAsItIs();
            assertRefused(
                    operator.rewind("db1", successor().name(), /* confirms= */ false), RefusalCode.ERRANT_TRANSACTIONS);

            operator.rewind("db1", successor().name(), /* confirms= */ true);

            assertRejoins();
        });
    }

    @Test
    void aWriteAfterTheRestartEndsTheProof() {
        afterFailover("lossless", "rewind", () -> {
            restartOldPrimary();
            sim.faults().writeErrantTransaction("db1");

            assertStaysAsItIs();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writesUnderTheFreedGtidsAreNotUndone(boolean reusesAll) {
        afterFailover("lossless", "rewind", () -> {
            restartOldPrimary();
            int freed = errantWrites().size();
            AtomicBoolean isReset = new AtomicBoolean();
            sim.network().setStatementTimeout(Duration.ofSeconds(5));
            sim.faults()
                    .onStatement(
                            statement -> statement.text().startsWith("set the GTIDs") && !isReset.getAndSet(true),
                            StatementOutcome.LOSE_REPLY);
            sim.await("the reset", isReset::get);
            sim.sleep(Duration.ofMillis(500));

            for (int i = 0; i < (reusesAll ? freed : 1); i++) {
                sim.faults().writeErrantTransaction("db1");
            }
            SortedSet<Long> written = errantWrites();
            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(written).isNotEmpty();
            assertThat(oldPrimary.heldWrites()).containsAll(written);
            assertThat(sim.state().metadata().losslessEndOf(oldPrimary.key())).isEmpty();
        });
    }

    @Test
    void aRotationBeforeTheCrashKeepsTheProof() {
        afterFailover(
                "lossless",
                "rewind",
                () -> {},
                () -> {
                    oldPrimary.rotateBinlog();
                    sim.faults().kill("db1");
                },
                () -> {
                    restartOldPrimary();

                    assertRejoins();
                });
    }

    @Test
    void aRotationAfterTheLastProbeKeepsTheProofOfAFence() {
        Runnable rotateAndFail = () -> {
            sim.nodeNames().forEach(node -> sim.network().cut(node, "db1"));
            oldPrimary.rotateBinlog();
            sim.sleep(Duration.ofMillis(300));
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
        };
        afterFailover("lossless", "rewind", () -> {}, rotateAndFail, () -> {
            sim.nodeNames().forEach(node -> sim.network().heal(node, "db1"));
            sim.faults().endOutage("db1");

            assertRejoins();
        });
    }

    private void afterIsolation(Runnable script) {
        afterFailover(
                "lossless", "rewind", () -> {}, () -> sim.faults().beginOutage("db1", Faults.Outage.ISOLATE), script);
    }

    @Test
    void aPrimaryThatWasCutOffIsRewoundAlthoughItsFenceSuspendsSemiSync() {
        afterIsolation(() -> {
            sim.faults().endOutage("db1");

            assertRejoins();
        });
    }

    enum Ending {
        KEEPS_RUNNING,
        KILLED,
        SHUT_DOWN
    }

    @ParameterizedTest
    @CsvSource({
        "SHUTDOWN, SHUT_DOWN, REFUTED",
        "SHUTDOWN, KILLED, UNKNOWN",
        "SEMI_SYNC_DISABLED, KILLED, UNKNOWN",
        "SEMI_SYNC_DISABLED, KEEPS_RUNNING, REFUTED",
        "FALLBACK, KILLED, UNKNOWN",
        "FALLBACK, KEEPS_RUNNING, UNKNOWN",
        "KILLED_STATEMENT, KILLED, UNKNOWN"
    })
    void commitsWhoseWaitMayHaveEndedAreNotUndone(WaitEnd way, Ending ending, Evidence expected) {
        afterIsolation(() -> {
            sim.faults().endWaits("db1", way);
            sim.sleep(Duration.ofMillis(500));
            if (ending != Ending.KEEPS_RUNNING) {
                Runnable end = ending == Ending.KILLED ? oldPrimary::kill : oldPrimary::finishShutdown;
                end.run();
                oldPrimary.start(/* writable= */ false);
            }
            sim.faults().endOutage("db1");
            sim.sleep(Duration.ofSeconds(1));

            assertStaysAsItIs();
            assertThat(evidence()).isEqualTo(expected);
        });
    }

    @Test
    void commitsThatTheFenceReleasedAreUndoneAfterALaterShutdown() {
        afterFailover(
                "lossless", "attach", () -> {}, () -> sim.faults().beginOutage("db1", Faults.Outage.ISOLATE), () -> {
                    sim.faults().endOutage("db1");
                    sim.sleep(Duration.ofSeconds(10));
                    oldPrimary.finishShutdown();
                    oldPrimary.start(/* writable= */ false);
                    sim.sleep(Duration.ofSeconds(10));

                    assertThat(evidence()).isEqualTo(Evidence.PROVEN);
                });
    }

    @Test
    void theTagOfAnEarlierReleaseProvesNothing() {
        afterFailover("lossless", "rewind", () -> {
            LosslessEnd end =
                    sim.state().metadata().losslessEndOf(oldPrimary.key()).orElseThrow();
            String tag = "file:%s;probed:%s;gtids:%s;needsRelease:false"
                    .formatted(
                            end.failure().binlogFile(),
                            end.failure().probedAt(),
                            end.successorsGtids().orElseThrow().toLine());
            SimLog log = sim.awaitLeader().log();
            sim.await(log.propose(new LosslessEndChange.DropLosslessEnd(oldPrimary.key(), end.recoveryUid()))
                    .toCompletableFuture());
            sim.await(log.propose(new MetadataChange.PutTag(oldPrimary.key(), ReservedTags.OBSOLETE, tag))
                    .toCompletableFuture());

            restartOldPrimary();

            assertStaysAsItIs();
        });
    }

    /** On MariaDB, the primary's position lies beyond the sequence number of such a transaction. */
    @Test
    void theProofOfAFailedPrimaryDoesNotCoverATransactionOfAnotherServer() {
        afterFailover("lossless", "never", () -> {
            restartOldPrimary();
            sim.await("the proof", () -> evidence() == Evidence.PROVEN);
            Member returned = sim.awaitLeader().view().member(oldPrimary.key()).orElseThrow();
            GtidSet foreign =
                    GtidSet.parse(flavor == Flavor.MARIADB ? "0-99-2" : "99999999-9999-9999-9999-999999999999:2");

            assertThat(LosslessEnd.wereUnacknowledged(
                            returned, foreign, successor().instance()))
                    .isEqualTo(Evidence.UNKNOWN);
        });
    }

    /** On MariaDB, only the start time tells such a server from the one whose rows were undone. */
    @Test
    void aTwinThatTakesTheAddressAfterTheUndoKeepsItsBinaryLogs() {
        afterFailover("lossless", "rewind", () -> {
            SimServer backup = sim.addSpareServer("spare");
            restartOldPrimary();
            backup.loadBackupOf(oldPrimary);
            AtomicBoolean isTwinReset = new AtomicBoolean();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.CHANGE_HISTORY
                                    && statement.server().isNewAtAddress(),
                            () -> isTwinReset.set(true));
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void committed(String node, Change change, Transition transition) {
                    boolean isUndone = transition
                            .state()
                            .recordOf(oldPrimary.key())
                            .get(PendingCopy.class)
                            .filter(copy -> copy.phase() == PendingCopy.Phase.RESETTING)
                            .isPresent();
                    if (isUndone && !oldPrimary.isRetired()) {
                        SimServer twin =
                                sim.faults().reuseAddress("db1", /* keepsServerId= */ flavor == Flavor.MARIADB);
                        twin.loadBackupOf(backup);
                        twin.setReadOnly(true);
                    }
                }
            });

            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(sim.server("db1").isNewAtAddress()).isTrue();
            assertThat(isTwinReset).isFalse();
        });
    }

    private Evidence evidence() {
        Member returned = sim.awaitLeader().view().member(oldPrimary.key()).orElseThrow();
        GtidSet errant =
                UnreplicatedTransactions.of(oldPrimary.executed(), successor().executed());
        return LosslessEnd.wereUnacknowledged(returned, errant, successor().instance());
    }

    enum Sequel {
        ENABLED_AGAIN,
        ENABLED_AGAIN_AND_RESTARTED_AFTER_THE_FENCE,
        LOG_ROTATED
    }

    @ParameterizedTest
    @EnumSource(Sequel.class)
    void commitsThatAnOperatorHasReleasedAreNotUndone(Sequel sequel) {
        afterIsolation(() -> {
            oldPrimary.disableSemiSyncSource();
            if (sequel == Sequel.LOG_ROTATED) {
                oldPrimary.setReadOnly(true);
                oldPrimary.rotateBinlog();
            } else {
                oldPrimary.enableSemiSyncSource();
            }
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().endOutage("db1");
            sim.await(
                    "the fence",
                    () -> sim.state()
                            .recoveries()
                            .serverStatuses()
                            .of(oldPrimary.key())
                            .filter(status -> status.state() == ServerStatus.State.FENCED)
                            .isPresent());
            sim.sleep(Duration.ofSeconds(7));
            if (sequel == Sequel.ENABLED_AGAIN_AND_RESTARTED_AFTER_THE_FENCE) {
                sim.faults().kill("db1");
                restartOldPrimary();
            }

            assertThat(errantWrites()).isNotEmpty();
            assertStaysAsItIs();
            assertRefused(
                    operator.rewind("db1", successor().name(), /* confirms= */ false), RefusalCode.ERRANT_TRANSACTIONS);
        });
    }

    @Test
    void anOperatorNeedsNoReviewIfThereIsProof() {
        afterFailover("lossless", "attach", () -> {
            restartOldPrimary();
            assertStaysAsItIs();

            operator.rewind("db1", successor().name(), /* confirms= */ false);

            assertRejoins();
        });
    }

    @Test
    void aStoppedReplicaIsRewoundIfItsErrantTransactionIsItsLast() {
        afterFailover("lossless", "rewind", () -> {
            sim.faults().endOutage("db1");
            assertRejoins();
            sim.sleep(Duration.ofSeconds(10));
            sim.faults().stopReplica("db1");
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().writeErrantTransaction("db1");
            assertThat(errantWrites()).isNotEmpty();

            operator.rewind("db1", successor().name(), /* confirms= */ true);

            assertRejoins();
        });
    }

    @Test
    void whatCannotBeUndoneIsRefusedEvenAfterAReview() {
        afterFailover("lossless", "attach", () -> {
            oldPrimary.logStatements();
            restartOldPrimary();
            assertStaysAsItIs();

            assertRefused(
                    operator.rewind("db1", successor().name(), /* confirms= */ true), RefusalCode.ERRANT_TRANSACTIONS);
        });
    }

    private void assertWasCopied() {
        assertThat(TestTags.entryIn(sim.tags("db1"), LastCopy.class).map(LastCopy::copy))
                .hasValueSatisfying(copy -> {
                    assertThat(copy.isRewind()).isFalse();
                    assertThat(copy.request().options().replacesRewind()).isTrue();
                    assertThat(copy.export()).isNotEmpty();
                });
    }

    @Test
    void aCopyReplacesARewindThatIsRefused() {
        afterFailover("lossless", "rewind", () -> {
            oldPrimary.logStatements();
            restartOldPrimary();

            assertRejoins();
            assertWasCopied();
        });
    }

    @Test
    void aCopyReplacesAnUndoThatKeepsFailing() {
        afterFailover("lossless", "rewind", () -> {
            AtomicInteger rejections = new AtomicInteger();
            rejectEveryUndo(rejections);
            restartOldPrimary();

            assertRejoins();
            assertThat(rejections).hasValue(5);
            assertWasCopied();
        });
    }

    private void rejectEveryUndo(AtomicInteger count) {
        RejectedUndo rejection = new RejectedUndo(oldPrimary);
        sim.faults().beforeStatement(statement -> statement.text().startsWith("undo"), () -> {
            count.incrementAndGet();
            rejection.begin();
            sim.faults().runAfter(Duration.ofSeconds(1), () -> {
                rejection.end();
                rejectEveryUndo(count);
            });
        });
    }

    @Test
    void theNextLeaderFinishesThatCopy() {
        afterFailover("lossless", "rewind", () -> {
            oldPrimary.logStatements();
            restartOldPrimary();
            sim.await("the record", () -> sim.tags("db1").containsKey(PendingCopy.TAG));
            sim.faults().crashLeader(Duration.ofSeconds(5));

            assertRejoins();
            assertWasCopied();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"unmanaged", "lossless"})
    void nothingIsCopiedWithoutTheProof(String durability) {
        afterFailover(durability, "rewind", () -> {
            oldPrimary.logStatements();
            restartOldPrimary();
            if (durability.equals("lossless")) {
                sim.faults().writeErrantTransaction("db1");
            }

            assertStaysAsItIs();
        });
    }

    @Test
    void aRefusedRewindIsNotAdvised() {
        canExport = false;
        afterFailover("lossless", "rewind", () -> {
            oldPrimary.logStatements();
            restartOldPrimary();
            assertStaysAsItIs();

            assertThat(sim.awaitLeader()
                            .services()
                            .ports()
                            .findings()
                            .ofCluster(sim.cluster(successor().name())))
                    .anyMatch(finding -> finding.code().equals("unacknowledged_transactions"))
                    .noneMatch(finding -> finding.action().description().contains("--rewind"));
        });
    }

    @Test
    void aRewindWaitsForAReplicaThatMayHaveTheSameTransactions() {
        Runnable loseReplica = () -> {
            sim.faults().kill("db4");
            sim.sleep(Duration.ofSeconds(30));
        };
        afterFailover("lossless", "rewind", loseReplica, () -> {
            restartOldPrimary();
            assertStaysAsItIs();

            sim.network().cut("db4", "db1");
            sim.faults().endOutage("db4");

            assertRejoins();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"undo", "RESET", "set the GTIDs"})
    void aRewindContinuesBelowTheNextPrimary(String statementText) {
        afterFailover("lossless", "rewind", () -> {
            SimServer second = successor();
            operatorAcknowledges();
            restartOldPrimary();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.text().startsWith(statementText),
                            () -> sim.faults().kill(second.name()));
            sim.await("another failover", () -> successor() != second);

            assertRejoins();
        });
    }

    private void operatorAcknowledges() {
        new SimOperator(sim, sim.checkedCluster(oldPrimary)).acknowledgeRecoveries();
        sim.sleep(Duration.ofSeconds(10));
    }

    @Test
    void aServerWithoutItsGtidsDoesNotSimplyRejoin() {
        afterFailover("lossless", "rewind", () -> {
            restartOldPrimary();
            sim.faults().onStatement(statement -> statement.text().startsWith("RESET"), StatementOutcome.LOSE_REPLY);
            sim.network().setStatementTimeout(Duration.ofSeconds(5));
            sim.await(
                    "the failure",
                    () -> TestTags.entryIn(sim.tags("db1"), PendingCopy.class)
                            .filter(record -> !record.error().isEmpty())
                            .isPresent());
            sim.sleep(Duration.ofMillis(500));

            OperationReport report = sim.await(sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(OperationRequest.of(
                            new Rejoin(oldPrimary.key(), successor().key()), "operator"))
                    .toCompletableFuture());

            assertRefused(Optional.of(report), RefusalCode.WRONG_STATE);
            assertRejoins();
        });
    }
}
