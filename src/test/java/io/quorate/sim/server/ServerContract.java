package io.quorate.sim.server;

import static io.quorate.mysql.ReplicationThreads.BOTH;
import static io.quorate.mysql.ReplicationThreads.IO;
import static io.quorate.mysql.ReplicationThreads.SQL;
import static io.quorate.sim.server.Write.State.ACKNOWLEDGED;
import static io.quorate.sim.server.Write.State.PENDING;
import static io.quorate.sim.server.Write.State.REJECTED;
import static io.quorate.sim.server.Write.State.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogStart;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationLag;
import io.quorate.model.Secret;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerImpairments;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.mysql.BinlogEvent;
import io.quorate.mysql.FailingTransaction;
import io.quorate.mysql.ReplicationCredentials;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.ServerGateways;
import io.quorate.mysql.SourceChange;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The behavior of MySQL and MariaDB on which a failover relies. The same cases run on {@link SimServer} and on real servers, so
 * that the model cannot drift. Each case starts with a primary and two read-only replicas that have applied row 1.
 *
 * <p>Assertions are soft, so that one run on real servers shows all differences.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the first test
abstract class ServerContract {

    private static final int P = 0;
    private static final int A = 1;
    private static final int B = 2;
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<ServerGateway> opened = new ArrayList<>();
    private ServerRig rig;
    private ServerGateways gateways;
    private SoftAssertions softly;
    private ServerGateway primary;
    private ServerGateway a;
    private ServerGateway b;

    abstract ServerRig openRig();

    @BeforeAll
    void startServers() {
        rig = openRig();
    }

    @AfterAll
    void stopServers() {
        if (rig != null) {
            rig.close();
        }
    }

    @BeforeEach
    void buildTopology() throws ServerException {
        softly = new SoftAssertions();
        rig.reset();
        gateways = rig.gateways();
        primary = connect(P);
        a = connect(A);
        b = connect(B);
        for (int replica : List.of(A, B)) {
            rig.replicate(replica, P);
        }
        a.setReadOnly(true, true);
        b.setReadOnly(true, true);
        commit(P, 1);
        awaitApplied(a, primary);
        awaitApplied(b, primary);
    }

    @AfterEach
    void verify() {
        opened.forEach(ServerGateway::close);
        opened.clear();
        softly.assertAll();
    }

    // Replication.

    @Test
    void aHealthyTopologyAgreesOnRowsPositionsAndRoles() throws ServerException {
        commit(P, 2);
        awaitApplied(a, primary);
        BinlogCoordinates end = primary.readBinlogEnd().orElseThrow();
        await("equal coordinates", () -> channel(a).executedCoordinates().equals(end));
        Instance source = primary.probe();
        Instance replica = a.probe();
        ReplicationChannel channel = replica.channel().orElseThrow();

        softly.assertThat(rig.rows(A)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(replica.gtid().executed()).isEqualTo(source.gtid().executed());
        softly.assertThat(executed(primary).count()).isEqualTo(2);
        softly.assertThat(channel.retrievedGtids()).isEqualTo(source.gtid().executed());
        softly.assertThat(channel.readCoordinates()).isEqualTo(end);
        softly.assertThat(channel.source()).isEqualTo(rig.key(P));
        softly.assertThat(channel.sourceUuid()).isEqualTo(source.serverUuid());
        softly.assertThat(channel.isReplicating() && channel.usesGtid()).isTrue();
        softly.assertThat(replica.lag()).isEqualTo(ReplicationLag.ofSeconds(0));
        softly.assertThat(replica.hindrances()).isEqualTo(ServerImpairments.NONE);
        softly.assertThat(replica.gtid().logStart()).isEmpty();
        softly.assertThat(source.replicas()).containsExactlyInAnyOrder(rig.key(A), rig.key(B));
        softly.assertThat(source.channels()).isEmpty();
        softly.assertThat(source.gtid().purged().isPresent()).isEqualTo(!isMariaDb());
        softly.assertThat(source.gtid().binlogState().isPresent()).isEqualTo(isMariaDb());
        softly.assertThat(source.settings().value("relay_log_recovery")).contains(isMariaDb() ? "OFF" : "0");
        softly.assertThat(a.netTimeout()).isEqualTo(60);
    }

    @Test
    void readOnlyRefusesClientsButNotReplication() throws ServerException {
        softly.assertThat(outcome(rig.insert(A, 9))).isEqualTo(REJECTED);
        softly.assertThat(a.readStatus().isSuperReadOnly()).isEqualTo(!isMariaDb());

        a.setReadOnly(false, false);

        softly.assertThat(a.readStatus().isReadOnly() || a.readStatus().isSuperReadOnly())
                .isFalse();
        softly.assertThat(outcome(rig.insert(A, 9))).isEqualTo(ACKNOWLEDGED);
    }

    @Test
    void offlineModeRefusesClientsAndReplicas() throws ServerException {
        if (isMariaDb()) {
            softly.assertThat(errorOf(() -> primary.clients().setOfflineMode(true)))
                    .isEqualTo(1193);
            return;
        }
        primary.clients().setOfflineMode(true);

        softly.assertThat(outcome(rig.insert(P, 2))).isEqualTo(REJECTED);
        softly.assertThat(primary.probe().settings().isOn("offline_mode")).isTrue();
        softly.assertThat(primary.readStatus().isReadOnly()).isFalse();
        await("an I/O error", () -> channel(a).ioError().isPresent());
        softly.assertThat(channel(a).ioError().number()).isEqualTo(3032);
        softly.assertThat(channel(a).ioThread()).isEqualTo(ThreadState.CONNECTING);
    }

    @Test
    void aDelayedReplicaReceivesWithoutApplying() throws ServerException {
        delay(a);
        commit(P, 2);
        awaitReceived(a, primary);

        softly.assertThat(a.awaitRelayLogsApplied("", SHORT)).isFalse();
        softly.assertThat(channel(a).isReplicating()).isTrue();
        softly.assertThat(channel(a).isSqlThreadUpToDate()).isFalse();
        softly.assertThat(rig.rows(A)).containsExactly(1L);
    }

    @Test
    void theSqlThreadStopsAtTheGivenCoordinates() throws ServerException {
        a.stopReplication("", BOTH);
        commit(P, 2);
        BinlogCoordinates until = primary.readBinlogEnd().orElseThrow();
        commit(P, 3);

        a.startUntil("", until);

        await("the SQL thread's stop", () -> !channel(a).sqlThread().isRunning());
        softly.assertThat(rig.rows(A)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(channel(a).executedCoordinates()).isEqualTo(until);
    }

    @Test
    void onlyMySqlWaitsForTransactionsThatTheServerWroteItself() throws ServerException {
        softly.assertThat(primary.awaitExecuted(executed(primary), SHORT)).isEqualTo(!isMariaDb());
    }

    // Statements that keep or delete the relay log.

    @Test
    void theRelayLogSurvivesWhileOneThreadRuns() throws ServerException {
        leaveRowInRelayLog(2);
        softly.assertThat(a.awaitRelayLogsApplied("", LONG)).isFalse();
        softly.assertThat(channel(a).lag().isKnown()).isFalse();

        a.startReplication("", SQL);
        a.stopReplication("", IO);

        softly.assertThat(a.awaitRelayLogsApplied("", LONG)).isTrue();
        softly.assertThat(rig.rows(A)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(channel(a).isStoppedByOperator()).isTrue();
    }

    @Test
    void mariaDbDeletesTheRelayLogWhenAThreadStartsWhileBothAreStopped() throws ServerException {
        leaveRowInRelayLog(2);
        a.stopReplication("", IO);
        softly.assertThat(channel(a).retrievedGtids()).contains(executed(primary));

        a.startReplication("", SQL);

        softly.assertThat(a.awaitRelayLogsApplied("", LONG)).isTrue();
        softly.assertThat(rig.rows(A).contains(2L)).isEqualTo(!isMariaDb());
        softly.assertThat(channel(a).retrievedGtids()).contains(executed(a));
    }

    @Test
    void changingTheSourceWithBothThreadsStoppedDeletesTheRelayLog() throws ServerException {
        b.stopReplication("", BOTH);
        leaveRowInRelayLog(2);
        a.stopReplication("", IO);

        a.changeSource("", byGtid(B));

        softly.assertThat(channel(a).readCoordinates().isEmpty()).isTrue();
        // MariaDB still reports the deleted transactions as retrieved, until a thread starts.
        softly.assertThat(channel(a).retrievedGtids())
                .contains(isMariaDb() ? executed(primary) : OracleGtidSet.empty());
        a.startReplication("", BOTH);
        awaitConnected(a);
        softly.assertThat(a.awaitRelayLogsApplied("", LONG)).isTrue();
        softly.assertThat(rig.rows(A)).containsExactly(1L);
    }

    @Test
    void anyOtherChangeWithBothThreadsStoppedDeletesTheRelayLogToo() throws ServerException {
        leaveRowInRelayLog(2);
        a.stopReplication("", IO);

        a.channelSettings().setDelay("", Duration.ZERO);
        a.startReplication("", SQL);

        softly.assertThat(a.awaitRelayLogsApplied("", LONG)).isTrue();
        softly.assertThat(rig.rows(A)).containsExactly(1L);
    }

    @Test
    void onlyMySqlChangesTheSourceWhileTheSqlThreadRunsAndKeepsTheRelayLog() throws ServerException {
        SourceChange hostOnly = new SourceChange(rig.key(B), SourceChange.Positioning.UNCHANGED, Optional.empty());
        delay(a);
        commit(P, 2);
        awaitReceived(a, primary);
        softly.assertThat(errorOf(() -> a.changeSource("", hostOnly))).isEqualTo(isMariaDb() ? 1198 : 3021);
        a.stopReplication("", IO);

        softly.assertThat(errorOf(() -> a.changeSource("", byGtid(B)))).isEqualTo(isMariaDb() ? 1198 : 3081);
        softly.assertThat(errorOf(() -> a.changeSource("", hostOnly))).isEqualTo(isMariaDb() ? 1198 : 0);
        softly.assertThat(executed(a).union(channel(a).retrievedGtids().orElseThrow()))
                .isEqualTo(executed(primary));
    }

    @Test
    void resetNeedsStoppedThreadsAndKeepsWhatWasExecuted() throws ServerException {
        leaveRowInRelayLog(2);
        GtidSet before = executed(a);
        softly.assertThat(errorOf(() -> a.resetReplication(""))).isEqualTo(isMariaDb() ? 1198 : 3081);
        a.stopReplication("", BOTH);

        a.resetReplication("");

        softly.assertThat(a.readStatus().channels()).isEmpty();
        softly.assertThat(executed(a)).isEqualTo(before);
        softly.assertThat(errorOf(() -> a.stopReplication("", BOTH))).isZero();
        softly.assertThat(errorOf(() -> a.resetReplication(""))).isZero();
        softly.assertThat(errorOf(() -> a.startReplication("", BOTH))).isEqualTo(1200);
    }

    // Repointing.

    @Test
    void aReplicaAndTheOldPrimaryFollowAPromotedReplica() throws ServerException {
        b.stopReplication("", BOTH);
        commit(P, 2);
        awaitApplied(a, primary);
        primary.setReadOnly(true, true);
        promote(a);
        commit(A, 3);

        repoint(b, A);
        primary.channelSettings().copyOptions("", b.channelSettings().readOptions(""));
        softly.assertThat(primary.probe().isReplica()).isFalse();
        primary.channelSettings().setCredentials("", ReplicationCredentials.of("repl", Secret.of("repl")));
        if (isMariaDb()) {
            primary.history().mergeBinlogPosition();
        }
        repoint(primary, A);

        awaitApplied(b, a);
        awaitApplied(primary, a);
        for (int server : List.of(P, A, B)) {
            softly.assertThat(rig.rows(server)).containsExactlyInAnyOrder(1L, 2L, 3L);
        }
        softly.assertThat(executed(a).count()).isEqualTo(3);
        softly.assertThat(executed(b)).isEqualTo(executed(a));
        softly.assertThat(executed(primary)).isEqualTo(executed(a));
    }

    @Test
    void onlyMariaDbRejectsAReplicaThatIsAheadOfItsNewSource() throws ServerException {
        a.stopReplication("", BOTH);
        commit(P, 2);
        awaitApplied(b, primary);
        promote(a);
        commit(A, 3);

        repoint(b, A);

        if (isMariaDb()) {
            awaitRejected(b);
        } else {
            awaitApplied(b, a);
            softly.assertThat(rig.rows(B)).containsExactlyInAnyOrder(1L, 2L, 3L);
        }
        softly.assertThat(rig.rows(A)).containsExactlyInAnyOrder(1L, 3L);
    }

    @Test
    void aReplicatedTransactionKeepsItsServerIdInTheBinaryLog() throws ServerException {
        a.binaryLogs().flush();
        BinlogCoordinates start =
                BinlogCoordinates.binary(a.readBinlogEnd().orElseThrow().file(), 0);
        commit(P, 2);
        awaitApplied(a, primary);
        promote(a);
        commit(A, 3);

        List<BinlogEvent> events = a.binaryLogs().events(start, "", 100).stream()
                .filter(event -> event.type().equals("Gtid"))
                .toList();

        Instance writer = primary.probe();
        softly.assertThat(events.stream().map(BinlogEvent::serverId))
                .containsExactly(writer.serverId(), a.probe().serverId());
        softly.assertThat(events.get(0).text())
                .endsWith(
                        isMariaDb()
                                ? "GTID 0-" + writer.serverId() + "-2"
                                : "GTID_NEXT= '" + writer.serverUuid() + ":2'");
        softly.assertThat(a.binaryLogs().events(events.get(1).coordinates(), "", 1))
                .containsExactly(events.get(1));
        softly.assertThat(errorOf(() -> a.binaryLogs().events(BinlogCoordinates.binary("none.000001", 0), "", 1)))
                .isEqualTo(1220);
    }

    @Test
    void aSourceRejectsAReplicaThatNeedsPurgedTransactions() throws ServerException {
        b.stopReplication("", BOTH);
        commit(P, 2);
        awaitApplied(a, primary);
        a.binaryLogs().flush();
        String current = a.readBinlogEnd().orElseThrow().file();
        await("the purge", () -> {
            a.binaryLogs().purgeTo(current);
            return a.binaryLogs().list().size() == 1;
        });
        softly.assertThat(a.binaryLogs().previousGtids(current)).contains(executed(a));

        repoint(b, A);

        awaitRejected(b);
        softly.assertThat(rig.rows(B)).containsExactly(1L);
    }

    @Test
    void aSourceThatLacksItsOwnTransactionsRejectsAReplicaThatHasThem() throws ServerException {
        promote(a);
        commit(A, 2);
        commit(A, 3);
        repoint(b, A);
        awaitApplied(b, a);
        b.stopReplication("", BOTH);
        await("the end of the dump thread", () -> {
            a.binaryLogs().flush();
            return a.binaryLogs().dumpThreadHosts().isEmpty();
        });
        a.history().reset();
        commit(A, 4);

        b.startReplication("", BOTH);

        awaitRejected(b);
        softly.assertThat(rig.rows(B)).containsExactlyInAnyOrder(1L, 2L, 3L);
    }

    // Divergence.

    @Test
    void anErrantTransactionStopsOnlyStrictMariaDb() throws ServerException {
        a.setReadOnly(false, true);
        commit(A, 9);
        softly.assertThat(executed(primary).contains(executed(a))).isFalse();

        commit(P, 2);

        if (isMariaDb()) {
            await("an SQL error", () -> channel(a).sqlError().isPresent());
            softly.assertThat(channel(a).sqlError().number()).isEqualTo(1950);
            softly.assertThat(rig.rows(A)).containsExactlyInAnyOrder(1L, 9L);
        } else {
            awaitApplied(a, primary);
            softly.assertThat(rig.rows(A)).containsExactlyInAnyOrder(1L, 2L, 9L);
        }
    }

    @Test
    void aDuplicateRowStopsTheSqlThreadUntilTheTransactionIsSkipped() throws ServerException {
        a.setReadOnly(false, true);
        commit(A, 2);
        commit(P, 2);
        await(
                "an SQL error",
                () -> channel(a).sqlError().isPresent()
                        && !channel(a).sqlThread().isRunning());
        FailingTransaction failing = a.history().failingTransaction("").orElseThrow();
        // Strict MariaDB checks the sequence number before the row.
        softly.assertThat(failing.errorNumber()).isEqualTo(isMariaDb() ? 1950 : 1062);
        softly.assertThat(channel(a).ioThread()).isEqualTo(ThreadState.RUNNING);

        if (isMariaDb()) {
            a.stopReplication("", BOTH);
            a.history().skipNext("");
        } else {
            a.history().injectEmpty(failing.gtid().orElseThrow());
        }
        a.startReplication("", BOTH);
        commit(P, 3);

        awaitApplied(a, primary);
        softly.assertThat(rig.rows(A)).containsExactlyInAnyOrder(1L, 2L, 3L);
        softly.assertThat(channel(a).sqlError().isPresent()).isFalse();
    }

    @Test
    void withoutStrictModeOnlyAConflictStopsAnErrantReplica() throws ServerException {
        if (isMariaDb()) {
            rig.disableGtidStrictMode(A);
        }
        a.setReadOnly(false, true);
        commit(A, 8);
        commit(A, 9);
        commit(P, 2);
        awaitApplied(a, primary);
        softly.assertThat(executed(primary).contains(executed(a))).isFalse();
        softly.assertThat(executed(a).contains(executed(primary))).isTrue();

        commit(P, 9);

        await("an SQL error", () -> channel(a).sqlError().isPresent());
        softly.assertThat(channel(a).sqlError().number()).isEqualTo(1062);
        softly.assertThat(rig.rows(A)).containsExactlyInAnyOrder(1L, 2L, 8L, 9L);
    }

    // Crashes and hangs.

    @Test
    void replicasNoticeAKilledPrimaryAtOnceAndRetryOnlyLater() throws ServerException {
        Instance before = primary.probe();
        CompletableFuture<Boolean> disconnected = new CompletableFuture<>();
        primary.onDisconnect(() -> disconnected.complete(true));

        rig.kill(P);

        softly.assertThat(rig.tasks().waitFor(disconnected, LONG)).isTrue();
        softly.assertThat(failureOf(primary::probe)).contains(ProbeFailure.Kind.REFUSED);
        await(
                "connection errors",
                () -> channel(a).isFailingToConnect() && channel(b).isFailingToConnect());
        softly.assertThat(channel(a).ioThread()).isEqualTo(ThreadState.CONNECTING);
        await("an unknown lag", () -> !channel(a).lag().isKnown());
        softly.assertThat(a.ioErrorAge("").isPresent()).isEqualTo(!isMariaDb());
        softly.assertThat(a.reconnectReplication("", SECOND)).isFalse();
        softly.assertThat(channel(a).ioError().number()).isEqualTo(2003);
        softly.assertThat(channel(a).ioError().message()).containsPattern("[( ]111[ )]");
        b.stopReplication("", BOTH);
        b.changeSource("", byGtid(A));
        softly.assertThat(channel(b).ioError().isLostConnection()).isTrue();
        b.startReplication("", BOTH);
        awaitConnected(b);
        softly.assertThat(channel(b).ioError().isPresent()).isFalse();

        Duration sinceKill = timeOf(() -> rig.start(P));

        Instance after = primary.probe();
        softly.assertThat(after.isReadOnly()).isFalse();
        softly.assertThat(after.uptime()).isLessThan(sinceKill.plus(LONG));
        softly.assertThat(after.gtid().executed()).isEqualTo(before.gtid().executed());
        softly.assertThat(after.gtid().logStart().map(BinlogStart::previous))
                .isEqualTo(before.gtid().executed());
        softly.assertThat(after.binaryLog().coordinates().number())
                .isEqualTo(before.binaryLog().coordinates().number() + 1);
        softly.assertThat(channel(a).isFailingToConnect()).isTrue();
        softly.assertThat(a.reconnectReplication("", LONG)).isTrue();
    }

    @Test
    void onlyMySqlKeepsItsRelayLogAcrossARestart() throws ServerException {
        leaveRowInRelayLog(2);
        rig.kill(P);
        rig.kill(A);

        rig.start(A);

        await("a connection error", () -> channel(a).isFailingToConnect());
        softly.assertThat(a.awaitRelayLogsApplied("", LONG)).isTrue();
        softly.assertThat(rig.rows(A).contains(2L)).isEqualTo(!isMariaDb());
        softly.assertThat(a.probe().hindrances().channelsNeverConnected()).containsExactly("");
        softly.assertThat(a.readStatus().isReadOnly()).isFalse();
    }

    @Test
    void replicasNoticeAHungPrimaryOnlyWhenTheyReconnect() throws ServerException {
        rig.hang(P);

        softly.assertThat(failureOf(() -> primary.ping(SHORT))).contains(ProbeFailure.Kind.TIMEOUT);
        softly.assertThat(channel(a).isReplicating()).isTrue();
        // MySQL reports the progress of its workers only every 300 ms.
        await("no lag", () -> channel(a).lag().equals(ReplicationLag.ofSeconds(0)));
        softly.assertThat(a.reconnectReplication("", SECOND)).isFalse();
        await("a connection error", () -> channel(a).isFailingToConnect());
        softly.assertThat(channel(a).ioError().number()).isEqualTo(2013);
        softly.assertThat(a.netTimeout()).isEqualTo(60);
        softly.assertThat(errorOf(() -> b.stopReplication("", BOTH))).isZero();
    }

    @Test
    void aReplicaGivesUpOnAHungPrimaryAfterItsNetTimeout() throws ServerException {
        a.stopReplication("", BOTH);
        a.resetReplication("");
        rig.setNetTimeout(A, SECOND);
        rig.replicate(A, P);
        awaitConnected(a);

        rig.hang(P);

        await("a connection error", () -> channel(a).isFailingToConnect());
        softly.assertThat(channel(a).ioError().number()).isEqualTo(2013);
        softly.assertThat(channel(b).isReplicating()).isTrue();
    }

    @Test
    void anIoThreadThatConnectsToAHungSourceDelaysItsStop() throws ServerException {
        a.stopReplication("", IO);
        rig.hang(P);
        a.startReplication("", IO);
        rig.tasks().sleep(SHORT);
        softly.assertThat(channel(a).ioThread()).isEqualTo(ThreadState.CONNECTING);
        softly.assertThat(channel(a).ioError().isPresent()).isFalse();
        ServerGateway second = connect(A);

        CompletableFuture<Optional<ProbeFailure.Kind>> stop =
                rig.fork(() -> failureOf(() -> second.stopReplication("", IO)));

        await(
                "a pending stop",
                () -> stop.isDone() || a.clients().blockage(false).equals(Optional.of(Blockage.STOP_PENDING)));
        softly.assertThat(rig.tasks().waitFor(stop, SHORT)).isFalse();
        second.close();
        softly.assertThat(rig.tasks().await(stop)).contains(ProbeFailure.Kind.TIMEOUT);
        rig.resume(P);
        await("the abandoned stop", () -> channel(a).ioThread() == ThreadState.STOPPED);
    }

    @Test
    void onlyMySqlInterruptsAnIoThreadThatConnectsToAHungSource() throws ServerException {
        a.stopReplication("", IO);
        rig.hang(P);
        a.startReplication("", IO);
        rig.tasks().sleep(SHORT);

        ServerGateway second = connect(A);
        CompletableFuture<Optional<ProbeFailure.Kind>> stop =
                rig.fork(() -> failureOf(() -> second.stopReplication("", IO)));

        softly.assertThat(rig.tasks().waitFor(stop, Duration.ofSeconds(10))).isEqualTo(!isMariaDb());
        rig.resume(P);
        softly.assertThat(rig.tasks().await(stop)).isEmpty();
    }

    @Test
    void aHungServerExecutesAnAbandonedStatementWhenItResumes() throws ServerException {
        rig.hang(A);
        CompletableFuture<Optional<ProbeFailure.Kind>> call =
                rig.fork(() -> failureOf(() -> a.setReadOnly(false, true)));
        await(
                "the request",
                () -> a.replyWaitTime()
                        .filter(time -> time.compareTo(SHORT) > 0)
                        .isPresent());
        a.close();
        softly.assertThat(rig.tasks().await(call)).contains(ProbeFailure.Kind.TIMEOUT);

        rig.resume(A);

        await(
                "the statement's effect",
                () -> !a.readStatus().isSuperReadOnly()
                        && (!isMariaDb() || !a.readStatus().isReadOnly()));
    }

    // Semi-sync.

    @Test
    void anAcknowledgementMeansThatTheCommitIsInARelayLog() throws ServerException {
        enableSemiSync(LONG);
        a.stopReplication("", SQL);

        commit(P, 2);

        SemiSync state = primary.probe().semiSync();
        softly.assertThat(state.sourceActive() && state.isLossless()).isTrue();
        softly.assertThat(state.sourceClients()).isEqualTo(1);
        softly.assertThat(a.probe().semiSync().replicaActive()).isTrue();
        awaitReceived(a, primary);
        softly.assertThat(rig.rows(A)).containsExactly(1L);
    }

    @Test
    void aWaitingCommitIsInvisibleButReachesAsynchronousReplicas() throws ServerException {
        GtidSet before = executed(primary);
        Supplier<Write.State> write = waitingCommit(2);

        await("the row on the asynchronous replica", () -> rig.rows(B).contains(2L));
        softly.assertThat(write.get()).isEqualTo(PENDING);
        softly.assertThat(rig.rows(P)).containsExactly(1L);
        softly.assertThat(executed(primary).countBeyond(before)).isEqualTo(isMariaDb() ? 1 : 0);
        softly.assertThat(a.probe().semiSync().replicaActive()).isFalse();

        a.startReplication("", IO);

        softly.assertThat(outcome(write)).isEqualTo(ACKNOWLEDGED);
        softly.assertThat(primary.probe().semiSync().sourceActive()).isTrue();
    }

    @Test
    void aWaitingCommitBlocksReadOnlyAndIsAcknowledgedWhenSemiSyncIsDisabled() throws ServerException {
        Supplier<Write.State> write = waitingCommit(2);

        softly.assertThat(errorOf(() -> primary.setReadOnly(true, true, SECOND)))
                .isEqualTo(1205);
        softly.assertThat(primary.readStatus().isReadOnly()).isFalse();

        primary.setSemiSyncSource(false);
        softly.assertThat(outcome(write)).isEqualTo(ACKNOWLEDGED);
    }

    @Test
    void killedClientsAreNeverToldThatTheirWaitingCommitsSucceeded() throws ServerException {
        Supplier<Write.State> write = waitingCommit(2);
        ServerGateway second = connect(P);
        CompletableFuture<Integer> readOnly = rig.fork(() -> errorOf(() -> second.setReadOnly(true, true, LONG)));
        await("a pending SET", () -> primary.clients().isSetReadOnlyPending());

        primary.clients().disconnect();

        softly.assertThat(outcome(write)).isEqualTo(UNKNOWN);
        softly.assertThat(rig.tasks().waitFor(readOnly, SECOND))
                .as("KILL ends the wait")
                .isEqualTo(isMariaDb());
        primary.setSemiSyncSource(false);
        softly.assertThat(rig.tasks().await(readOnly)).isZero();
        softly.assertThat(rig.rows(P)).containsExactlyInAnyOrder(1L, 2L);
    }

    @Test
    void afterTheTimeoutCommitsSucceedWithoutAReplicaUntilOneCatchesUp() throws ServerException {
        enableSemiSync(SHORT);
        a.stopReplication("", IO);

        commit(P, 2);

        softly.assertThat(primary.probe().semiSync().sourceActive()).isFalse();
        a.startReplication("", IO);
        await("active semi-sync", () -> primary.probe().semiSync().sourceActive());
    }

    @Test
    void aReplicaThatEnablesSemiSyncAcknowledgesOnlyLaterCommits() throws ServerException {
        Supplier<Write.State> write = waitingCommit(2);
        await("the row on the asynchronous replica", () -> rig.rows(B).contains(2L));

        b.setSemiSyncReplica(true);
        softly.assertThat(b.probe().semiSync().replicaActive()).isFalse();
        b.stopReplication("", IO);
        b.startReplication("", IO);
        awaitConnected(b);
        rig.tasks().sleep(SHORT);

        softly.assertThat(write.get()).isEqualTo(PENDING);
        primary.binaryLogs().writePseudoGtid("FLUSH TABLES `_quorate_`.`none`");
        softly.assertThat(outcome(write)).isEqualTo(ACKNOWLEDGED);
    }

    @Test
    void aRestartCommitsWhatWaitedForAnAcknowledgement() throws ServerException {
        b.stopReplication("", IO);
        Supplier<Write.State> write = waitingCommit(2);

        rig.kill(P);
        rig.start(P);

        softly.assertThat(outcome(write)).isEqualTo(UNKNOWN);
        softly.assertThat(rig.rows(P)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(primary.probe().semiSync().sourceEnabled()).isFalse();
    }

    @Test
    void theSourceSideOfSemiSyncBlocksAReplicasSqlThread() throws ServerException {
        a.configureSemiSync(new SemiSyncSettings(LONG, 1, true, true));
        a.setSemiSyncSource(true);

        commit(P, 2);

        await("a waiting SQL thread", () -> a.clients().blockage(true).equals(Optional.of(Blockage.SEMI_SYNC_WAIT)));
        softly.assertThat(a.probe().hindrances().appliersWaitFor()).startsWith("Waiting for semi-sync ACK");
        softly.assertThat(rig.rows(A)).containsExactly(1L);
        a.setSemiSyncSource(false);
        await("the row", () -> rig.rows(A).contains(2L));
    }

    /** Makes replica A the only semi-sync replica. */
    private void enableSemiSync(Duration timeout) throws ServerException {
        primary.configureSemiSync(new SemiSyncSettings(timeout, 1, true, true));
        primary.setSemiSyncSource(true);
        a.setSemiSyncReplica(true);
        a.stopReplication("", IO);
        a.startReplication("", IO);
        await("a semi-sync replica", () -> primary.probe().semiSync().sourceClients() == 1);
    }

    private Supplier<Write.State> waitingCommit(long row) throws ServerException {
        enableSemiSync(Duration.ofHours(1));
        a.stopReplication("", IO);
        Supplier<Write.State> write = rig.insert(P, row);
        await("a waiting commit", () -> primary.probe().semiSync().waitingCommits() == 1);
        return write;
    }

    // Helpers.

    private interface Condition {
        boolean holds() throws ServerException;
    }

    private boolean isMariaDb() {
        return rig.flavor() == Flavor.MARIADB;
    }

    private ServerGateway connect(int server) {
        ServerGateway gateway = gateways.forOperations(rig.key(server));
        opened.add(gateway);
        return gateway;
    }

    private void commit(int server, long row) throws ServerException {
        assertThat(outcome(rig.insert(server, row))).isEqualTo(ACKNOWLEDGED);
    }

    private Write.State outcome(Supplier<Write.State> write) throws ServerException {
        await("the client's reply", () -> write.get() != PENDING);
        return write.get();
    }

    /** Leaves replica A with a stopped SQL thread, a running I/O thread and this row in its relay log. */
    private void leaveRowInRelayLog(long row) throws ServerException {
        a.stopReplication("", SQL);
        commit(P, row);
        awaitReceived(a, primary);
    }

    private void delay(ServerGateway replica) throws ServerException {
        replica.stopReplication("", BOTH);
        replica.channelSettings().setDelay("", Duration.ofHours(1));
        replica.startReplication("", BOTH);
        awaitConnected(replica);
    }

    private void promote(ServerGateway replica) throws ServerException {
        replica.stopReplication("", BOTH);
        replica.resetReplication("");
        replica.history().continueNumbering();
        replica.setReadOnly(false, true);
    }

    private void repoint(ServerGateway replica, int source) throws ServerException {
        replica.stopReplication("", BOTH);
        replica.changeSource("", byGtid(source));
        replica.startReplicationWithShortTimeout("");
    }

    private SourceChange byGtid(int source) {
        return new SourceChange(
                rig.key(source),
                isMariaDb() ? SourceChange.Positioning.MARIADB_GTID : SourceChange.Positioning.ORACLE_GTID,
                Optional.empty());
    }

    private static ReplicationChannel channel(ServerGateway replica) throws ServerException {
        return replica.readStatus().channel("").orElseThrow();
    }

    private static GtidSet executed(ServerGateway server) throws ServerException {
        return server.readStatus().executed().orElseThrow();
    }

    private void awaitApplied(ServerGateway replica, ServerGateway source) throws ServerException {
        boolean isApplied = replica.awaitExecuted(executed(source), LONG);
        assertThat(isApplied).as("caught up: %s", channel(replica)).isTrue();
    }

    private void awaitReceived(ServerGateway replica, ServerGateway source) throws ServerException {
        GtidSet all = executed(source);
        await("the relay log", () -> {
            ReplicationStatus status = replica.readStatus();
            GtidSet received = status.channel("").orElseThrow().retrievedGtids().orElseThrow();
            return status.executed().orElseThrow().union(received).contains(all);
        });
    }

    private void awaitConnected(ServerGateway replica) throws ServerException {
        await(
                "a connection",
                () -> channel(replica).isReplicating()
                        && !channel(replica).readCoordinates().isEmpty());
    }

    private void awaitRejected(ServerGateway replica) throws ServerException {
        await("a stopped I/O thread", () -> channel(replica).ioThread() == ThreadState.STOPPED);
        softly.assertThat(channel(replica).ioError().number()).isEqualTo(isMariaDb() ? 1236 : 13114);
        softly.assertThat(channel(replica).sqlThread()).isEqualTo(ThreadState.RUNNING);
    }

    private void await(String what, Condition condition) throws ServerException {
        var deadline = rig.tasks().deadline(LONG);
        while (!condition.holds()) {
            assertThat(deadline.isOver()).as("timed out waiting for " + what).isFalse();
            rig.tasks().sleep(Duration.ofMillis(5));
        }
    }

    private Duration timeOf(Runnable action) {
        long start = rig.tasks().nanoTime();
        action.run();
        return Duration.ofNanos(rig.tasks().nanoTime() - start);
    }

    /** The server's error number; zero if the call succeeds. */
    private static int errorOf(Execution.Effect call) {
        try {
            call.apply();
            return 0;
        } catch (ServerException e) {
            assertThat(e.errorNumber()).as(e.getMessage()).isNotZero();
            return e.errorNumber();
        }
    }

    private static Optional<ProbeFailure.Kind> failureOf(Execution.Effect call) {
        try {
            call.apply();
            return Optional.empty();
        } catch (ServerException e) {
            return Optional.of(e.failure().kind());
        }
    }
}
