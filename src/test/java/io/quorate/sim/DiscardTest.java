package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.model.ClearedSuperReadOnly;
import io.quorate.model.Discard;
import io.quorate.model.IncompleteData;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryCost;
import io.quorate.model.ReplicationGap;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.service.ReservedState;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.InterruptedUndo;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripted cases in which a server loses transactions, and later becomes the primary. {@link DiscardChecks} judges that promotion. */
class DiscardTest {

    private static final Duration LONGER_THAN_ANY_RETRY = Duration.ofSeconds(90);

    @TempDir
    Path exports;

    private Simulation sim;
    private ErasureOperator operator;
    private SimServer oldPrimary;

    /** No client writes after the failover, because on MariaDB such writes would use up the sequence numbers. */
    private void afterFailover(Flavor flavor, String onReturn, Runnable beforeFailure, Runnable script) {
        Simulation.run(simulation -> {
            sim = simulation;
            sim.setFlavor(flavor);
            SimCopyHook.installTrusting(sim);
            operator = new ErasureOperator(sim, exports);
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, onReturn);
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.servers().forEach(server -> server.setConnectRetry(Duration.ofSeconds(1)));
            oldPrimary = sim.server("db1");
            AtomicBoolean isLoaded = new AtomicBoolean(true);
            sim.addLoad(Duration.ofMillis(100)).pickOnly(server -> isLoaded.get());
            sim.start();
            sim.await(
                    "the guarantee",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
            sim.sleep(Duration.ofSeconds(6));
            beforeFailure.run();
            List.of("db2", "db3", "db4").forEach(host -> sim.faults().delayReceiver(host, Duration.ofMillis(600)));
            sim.sleep(Duration.ofMillis(500));
            isLoaded.set(false);
            sim.faults().kill("db1");
            sim.awaitRecovery();
            new SimOperator(sim, sim.checkedCluster(oldPrimary)).acknowledgeRecoveries();
            sim.sleep(Duration.ofSeconds(10));
            script.run();
        });
    }

    private void afterFailover(Flavor flavor, String onReturn, Runnable script) {
        afterFailover(flavor, onReturn, () -> {}, script);
    }

    private SimServer primary() {
        return sim.checkedCluster(oldPrimary).newestPrimary();
    }

    private GtidSet restartOldPrimary() {
        sim.faults().restart("db1", /* isWritable= */ false, 0);
        GtidSet errant =
                UnreplicatedTransactions.of(oldPrimary.executed(), primary().executed());
        assertThat(errant.isEmpty()).isFalse();
        return errant;
    }

    private List<Discard> records(String host) {
        return sim.state().metadata().discardRecords().of(sim.key(host));
    }

    private Discard awaitRetired(String host) {
        sim.waitUntil(
                () -> records(host).stream().anyMatch(discard -> discard.state() == Discard.State.RETIRED),
                LONGER_THAN_ANY_RETRY);
        assertThat(records(host)).extracting(Discard::state).containsExactly(Discard.State.RETIRED);
        return records(host).get(0);
    }

    private void failOverToOldPrimary() {
        oldPrimary.setPromotionRule(PromotionRule.PREFER);
        new SimOperator(sim, sim.checkedCluster(oldPrimary)).acknowledgeRecoveries();
        sim.sleep(Duration.ofSeconds(15));
        sim.faults().kill(primary().name());
        sim.await("the former primary is writable", oldPrimary::isWritable);
    }

    private static boolean isRetiring(Statement statement) {
        return statement.text().startsWith("commit an empty")
                || statement.text().equals(TransactionHistory.STATEMENT_WITHOUT_EFFECT);
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,rewind,REWIND", "MARIADB,rewind,REWIND", "MYSQL,rebuild,CLONE", "MARIADB,rebuild,COPY_HOOKS"})
    void aReturnedPrimaryIssuesNoDiscardedGtid(Flavor flavor, String onReturn, Discard.Method method) {
        afterFailover(flavor, onReturn, () -> {
            GtidSet errant = restartOldPrimary();
            sim.waitUntil(oldPrimary::isReplicating, LONGER_THAN_ANY_RETRY);

            failOverToOldPrimary();

            Discard discard = awaitRetired("db1");
            assertThat(discard.method()).isEqualTo(method);
            assertThat(discard.gtids()).isEqualTo(errant);
            assertThat(Path.of(discard.export().orElseThrow().file())).isRegularFile();
        });
    }

    @Test
    void theCopyOfAnOldPrimaryIsNoEvidenceOfLostCommits() {
        afterFailover(Flavor.MARIADB, "attach", () -> SimCopyHook.installSlow(sim, Duration.ofSeconds(7)), () -> {
            restartOldPrimary();
            sim.sleep(Duration.ofSeconds(12));

            operator.rebuild("db1", primary().name(), ErasureOperator.Consent.ERASE);

            awaitRetired("db1");

            assertThat(sim.recoveries())
                    .flatMap(recovery ->
                            recovery.cost().stream().map(RecoveryCost::reason).toList())
                    .containsExactly(RecoveryCost.Reason.NEVER_ACKNOWLEDGED);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,rewind", "MARIADB,rewind", "MYSQL,rebuild", "MARIADB,rebuild"})
    void theNextLeaderFinishesWhicheverStatementIsInterrupted(Flavor flavor, String onReturn) {
        AtomicBoolean isInjected = new AtomicBoolean(true);
        int count = 0;
        while (isInjected.getAndSet(false)) {
            AtomicInteger statementsLeft = new AtomicInteger(++count);
            afterFailover(flavor, onReturn, () -> {
                GtidSet errant = restartOldPrimary();
                sim.faults()
                        .beforeStatement(
                                statement -> (statement.server() == oldPrimary || isRetiring(statement))
                                        && statementsLeft.decrementAndGet() == 0
                                        && !isInjected.getAndSet(true),
                                () -> sim.faults().crashLeader(Duration.ofSeconds(5)));

                Discard discard = awaitRetired("db1");

                statementsLeft.set(0);
                assertThat(discard.gtids()).isEqualTo(errant);
                failOverToOldPrimary();
            });
        }
        assertThat(count).isGreaterThan(8);
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFurtherFailoverPassesOverTheServerUntilItsGtidsAreRetired(Flavor flavor) {
        afterFailover(flavor, "rewind", () -> {
            SimServer second = primary();
            oldPrimary.setPromotionRule(PromotionRule.PREFER);
            sim.faults()
                    .beforeStatement(DiscardTest::isRetiring, () -> sim.faults().kill(second.name()));
            restartOldPrimary();

            sim.await("another failover", () -> primary() != second);

            assertThat(primary()).isNotSameAs(oldPrimary);
            awaitRetired("db1");
        });
    }

    @Test
    void aResetRetiresTheErrantGtidsOfAReplica() {
        afterFailover(Flavor.MYSQL, "attach", () -> {
            SimServer replica = primary().connectedReplicas().get(0);
            GtidSet errant = replica.commitErrantTransaction().gtid().orElseThrow();
            sim.checkedCluster(replica).markTampered(replica);

            operator.resetErrantGtids(replica.name());

            assertThat(records(replica.name()))
                    .extracting(Discard::method, Discard::state, Discard::gtids)
                    .containsExactly(tuple(Discard.Method.RESET, Discard.State.RETIRED, errant));
            assertThat(replica.executed().contains(errant)).isTrue();
        });
    }

    @Test
    void aRefusedErasureLeavesNoRecordAndRetiresNothing() {
        afterFailover(Flavor.MYSQL, "attach", () -> {
            SimServer replica = primary().connectedReplicas().get(0);
            GtidSet errant = replica.commitErrantTransaction().gtid().orElseThrow();
            sim.checkedCluster(replica).markTampered(replica);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.STOP_REPLICATION,
                            replica::commitErrantTransaction);

            operator.resetErrantGtids(replica.name());
            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(records(replica.name())).isEmpty();
            assertThat(primary().executed().contains(errant)).isFalse();
        });
    }

    @Test
    void anotherServerWithTheDiscardedTransactionsIsMarkedAsDiverged() {
        afterFailover(Flavor.MYSQL, "attach", () -> {
            SimServer replica = primary().connectedReplicas().get(0);
            SimServer holder = primary().connectedReplicas().get(1);
            Stream.of(replica, holder).forEach(sim.checkedCluster(replica)::markTampered);
            Write errant = replica.commitErrantTransaction();
            holder.stopReplication(ReplicationThreads.BOTH);
            holder.replicateFrom(replica);
            sim.await("the transaction", () -> holder.hasRowOf(errant));
            holder.stopReplication(ReplicationThreads.BOTH);
            holder.replicateFrom(primary());
            sim.sleep(LONGER_THAN_ANY_RETRY);

            operator.resetErrantGtids(replica.name());

            assertThat(awaitRetired(replica.name()).possibleHolders()).containsExactly(holder.key());
            assertThat(sim.tags(holder.name()))
                    .containsEntry(IncompleteData.TAG, TagText.format(IncompleteData.of(ReplicationGap.diverged())));
            assertThat(sim.state().metadata().discardRecords().possibleHolders())
                    .isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void superReadOnlyReturnsIfTheLeaderDiesDuringTheUndoAndTheRewindIsNotResumed(boolean isBegunByLastRelease) {
        afterFailover(Flavor.MYSQL, "rewind", () -> {
            AtomicBoolean isInterrupted = new AtomicBoolean();
            sim.faults().beforeStatement(statement -> statement.text().startsWith("undo"), () -> {
                sim.faults().crashLeader(Duration.ofSeconds(5));
                isInterrupted.set(true);
            });
            restartOldPrimary();
            sim.await("the undo", isInterrupted::get);
            sim.sleep(Duration.ofSeconds(1));
            InterruptedUndo.leaveSuperReadOnlyOff(oldPrimary);
            assertThat(oldPrimary.instance().isSuperReadOnly()).isFalse();
            sim.await(sim.awaitLeader()
                    .log()
                    .propose(new RecoveryChange.SetRecoveriesDisabled(true))
                    .toCompletableFuture());

            assertThat(sim.tags("db1")).containsKey(ClearedSuperReadOnly.TAG);
            if (isBegunByLastRelease) {
                sim.commit(new MetadataChange.DeleteTag(oldPrimary.key(), ClearedSuperReadOnly.TAG));
            }

            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(sim.tags("db1")).containsKey(PendingCopy.TAG).doesNotContainKey(ClearedSuperReadOnly.TAG);
            assertThat(oldPrimary.instance().isSuperReadOnly()).isTrue();
        });
    }

    @Test
    void theTagOfAnInterruptedRewindStaysUntilTheTransactionsAreGone() {
        afterFailover(Flavor.MYSQL, "rewind", () -> {
            Change untag = new MetadataChange.DeleteTag(oldPrimary.key(), PendingCopy.TAG);
            AtomicBoolean isInterrupted = new AtomicBoolean();
            sim.faults().beforeStatement(statement -> statement.text().startsWith("undo"), () -> {
                sim.faults().crashLeader(Duration.ofSeconds(5));
                isInterrupted.set(true);
            });
            restartOldPrimary();
            sim.await("the undo", isInterrupted::get);

            assertThat(new ReservedState(sim.state()).refusal(untag)).isPresent();

            awaitRetired("db1");
            assertThat(sim.tags("db1")).doesNotContainKey(PendingCopy.TAG);
        });
    }

    @Test
    void nothingIsDiscardedUntilEveryNodeCanStoreTheRecord() {
        afterFailover(Flavor.MYSQL, "attach", () -> {
            SimServer replica = primary().connectedReplicas().get(0);
            GtidSet errant = replica.commitErrantTransaction().gtid().orElseThrow();
            sim.checkedCluster(replica).markTampered(replica);
            sim.raft().supportedFormat = Formats.V7;

            assertThat(operator.resetErrantGtids(replica.name())).containsInstanceOf(OperationReport.Refused.class);
            assertThat(replica.executed().contains(errant)).isTrue();

            sim.raft().supportedFormat = Formats.V8;
            operator.resetErrantGtids(replica.name());

            assertThat(awaitRetired(replica.name()).gtids()).isEqualTo(errant);
        });
    }

    private void loseReplica() {
        sim.faults().kill("db4");
        sim.sleep(Duration.ofSeconds(30));
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,false", "MARIADB,false", "MYSQL,true", "MARIADB,true"})
    void aReplicaThatFetchesTheWaitingCommitsFromTheFencedPrimaryReturnsWithIt(Flavor flavor, boolean hasBacklog) {
        afterFailover(flavor, "rewind", this::loseReplica, () -> {
            SimServer replica = sim.server("db4");
            restartOldPrimary();
            sim.sleep(Duration.ofSeconds(10));
            sim.nodeNames().forEach(node -> sim.network().cut(node, "db4"));
            if (hasBacklog) {
                replica.setApplyTime(Duration.ofMillis(40));
            }
            sim.faults().endOutage("db4");
            sim.await(
                    "the transactions",
                    () -> sim.network().writes().stream()
                            .filter(oldPrimary::hasRowOf)
                            .allMatch(replica::hasReceived));
            sim.sleep(Duration.ofSeconds(1));
            sim.network().healAll();

            awaitRetired("db1");

            for (SimServer server : List.of(oldPrimary, replica)) {
                sim.await(server + " replicates", server::isReplicating);
                assertThat(server.source()).contains(primary().key());
                sim.await(
                        server + " has the primary's rows",
                        () -> server.rows().equals(primary().rows()));
            }
            failOverToOldPrimary();
        });
    }

    @Test
    void aReplicaWithAWriteOfItsOwnIsNotRewound() {
        afterFailover(Flavor.MYSQL, "rewind", this::loseReplica, () -> {
            SimServer replica = sim.server("db4");
            sim.checkedCluster(replica).markTampered(replica);
            restartOldPrimary();
            sim.nodeNames().forEach(node -> sim.network().cut(node, "db4"));
            sim.faults().endOutage("db4");
            sim.await("the transactions", () -> replica.rows().equals(oldPrimary.rows()));
            Write own = replica.commitErrantTransaction();
            sim.network().healAll();

            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(replica.hasRowOf(own)).isTrue();
            assertThat(sim.state().metadata().discardRecords().all()).isEmpty();
        });
    }
}
