package io.quorate.sim.server;

import static io.quorate.adapters.mysql.ReplicationThreads.BOTH;
import static io.quorate.adapters.mysql.ReplicationThreads.IO;
import static io.quorate.adapters.mysql.ReplicationThreads.SQL;
import static io.quorate.sim.server.Write.State.ACKNOWLEDGED;
import static io.quorate.sim.server.Write.State.PENDING;
import static io.quorate.sim.server.Write.State.REJECTED;
import static io.quorate.sim.server.Write.State.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.BinlogEvent;
import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.FailingTransaction;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.ServerException;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
 * The behavior of MySQL and MariaDB on which a failover relies. The same tests run on {@link SimServer} and on real
 * servers, so that the model cannot diverge from them. Each test starts with a primary and two read-only replicas that
 * have applied row 1.
 *
 * <p>Assertions are soft, so that one run on real servers shows all differences.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the first test
abstract class ServerContract {

    private static final int PRIMARY_INDEX = 0;
    private static final int REPLICA_A_INDEX = 1;
    private static final int REPLICA_B_INDEX = 2;
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(200);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<ServerGateway> openGateways = new ArrayList<>();
    private ContractServerFixture servers;
    private ServerGateways gateways;
    private SoftAssertions softly;
    private ServerWriter primary;
    private ServerWriter replicaA;
    private ServerWriter replicaB;

    abstract ContractServerFixture createFixture();

    @BeforeAll
    void startServers() {
        servers = createFixture();
    }

    @AfterAll
    void stopServers() {
        if (servers != null) {
            servers.close();
        }
    }

    @BeforeEach
    void buildTopology() throws ServerException {
        softly = new SoftAssertions();
        servers.reset();
        gateways = servers.gateways();
        primary = connect(PRIMARY_INDEX);
        replicaA = connect(REPLICA_A_INDEX);
        replicaB = connect(REPLICA_B_INDEX);
        for (int replica : List.of(REPLICA_A_INDEX, REPLICA_B_INDEX)) {
            servers.replicate(replica, PRIMARY_INDEX);
        }
        replicaA.setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(30));
        replicaB.setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(30));
        commit(PRIMARY_INDEX, 1);
        awaitApplied(replicaA, primary);
        awaitApplied(replicaB, primary);
    }

    @AfterEach
    void closeGatewaysAndAssertAll() {
        openGateways.forEach(ServerGateway::close);
        openGateways.clear();
        softly.assertAll();
    }

    // Replication.

    @Test
    void aHealthyPrimaryAndReplicaReportMatchingRowsPositionsAndRoles() throws ServerException {
        commit(PRIMARY_INDEX, 2);
        awaitApplied(replicaA, primary);
        BinlogCoordinates end = primary.readBinlogEnd().orElseThrow();
        await("equal coordinates", () -> channel(replicaA).executedCoordinates().equals(end));
        Instance source = primary.probe();
        Instance replica = replicaA.probe();
        ReplicationChannel channel = replica.channel().orElseThrow();

        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(replica.gtid().executed()).isEqualTo(source.gtid().executed());
        softly.assertThat(executedGtids(primary).count()).isEqualTo(2);
        softly.assertThat(channel.retrievedGtids()).isEqualTo(source.gtid().executed());
        softly.assertThat(channel.readCoordinates()).isEqualTo(end);
        softly.assertThat(channel.source()).isEqualTo(servers.key(PRIMARY_INDEX));
        softly.assertThat(channel.sourceUuid()).isEqualTo(source.serverUuid());
        softly.assertThat(channel.isReplicating() && channel.usesGtid()).isTrue();
        softly.assertThat(replica.lag()).isEqualTo(ReplicationLag.ofSeconds(0));
        // The account of the real servers has no grants for a rewind, and the simulated servers have no accounts.
        softly.assertThat(replica.impairments())
                .usingRecursiveComparison()
                .ignoringFields("lacksRewindPrivileges", "lacksSyncingPrivilege")
                .isEqualTo(ServerImpairments.NONE);
        softly.assertThat(replica.gtid().binlogStart()).isEmpty();
        softly.assertThat(source.replicas())
                .containsExactlyInAnyOrder(servers.key(REPLICA_A_INDEX), servers.key(REPLICA_B_INDEX));
        softly.assertThat(source.channels()).isEmpty();
        softly.assertThat(source.gtid().purged().isPresent()).isEqualTo(!isMariaDb());
        softly.assertThat(source.gtid().binlogState().isPresent()).isEqualTo(isMariaDb());
        softly.assertThat(source.settings().value("relay_log_recovery")).contains(isMariaDb() ? "OFF" : "0");
        softly.assertThat(replicaA.netTimeout()).isEqualTo(60);
    }

    @Test
    void readOnlyRefusesClientsButNotReplication() throws ServerException {
        softly.assertThat(awaitOutcome(servers.insert(REPLICA_A_INDEX, 9))).isEqualTo(REJECTED);
        softly.assertThat(replicaA.readStatus().isSuperReadOnly()).isEqualTo(!isMariaDb());

        replicaA.makeWritable(TestPermits.WRITE);

        softly.assertThat(replicaA.readStatus().isReadOnly()
                        || replicaA.readStatus().isSuperReadOnly())
                .isFalse();
        softly.assertThat(awaitOutcome(servers.insert(REPLICA_A_INDEX, 9))).isEqualTo(ACKNOWLEDGED);
    }

    @Test
    void offlineModeRefusesClientsAndReplicas() throws ServerException {
        if (isMariaDb()) {
            softly.assertThat(errorNumberOf(() -> primary.clients().setOfflineMode(true)))
                    .isEqualTo(1193);
            return;
        }
        primary.clients().setOfflineMode(true);

        softly.assertThat(awaitOutcome(servers.insert(PRIMARY_INDEX, 2))).isEqualTo(REJECTED);
        softly.assertThat(primary.probe().settings().isOn("offline_mode")).isTrue();
        softly.assertThat(primary.readStatus().isReadOnly()).isFalse();
        await("an I/O error", () -> channel(replicaA).ioError().isPresent());
        // The replica's immediate reconnect occasionally ends with a lost connection instead of the refusal.
        softly.assertThat(channel(replicaA).ioError().number()).isIn(2013, 3032);
        replicaA.stopReplication("", BOTH);
        replicaA.startReplication("", BOTH);
        await("the refusal", () -> channel(replicaA).ioError().number() == 3032);
        softly.assertThat(channel(replicaA).ioThread()).isEqualTo(ThreadState.CONNECTING);
    }

    @Test
    void aDelayedReplicaReceivesWithoutApplying() throws ServerException {
        setOneHourDelay(replicaA);
        commit(PRIMARY_INDEX, 2);
        awaitReceived(replicaA, primary);

        softly.assertThat(replicaA.awaitRelayLogsApplied("", SHORT_TIMEOUT)).isFalse();
        softly.assertThat(channel(replicaA).isReplicating()).isTrue();
        softly.assertThat(channel(replicaA).isSqlThreadUpToDate()).isFalse();
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactly(1L);
    }

    @Test
    void theSqlThreadStopsAtTheGivenCoordinates() throws ServerException {
        replicaA.stopReplication("", BOTH);
        commit(PRIMARY_INDEX, 2);
        BinlogCoordinates until = primary.readBinlogEnd().orElseThrow();
        commit(PRIMARY_INDEX, 3);

        replicaA.startUntil("", until);

        await("the SQL thread to stop", () -> !channel(replicaA).sqlThread().isRunning());
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(channel(replicaA).executedCoordinates()).isEqualTo(until);
    }

    @Test
    void awaitExecutedCountsLocallyWrittenTransactionsOnlyOnMySql() throws ServerException {
        softly.assertThat(primary.awaitExecuted(executedGtids(primary), SHORT_TIMEOUT))
                .isEqualTo(!isMariaDb());
    }

    // Statements that keep or delete the relay log.

    @Test
    void theRelayLogSurvivesWhileOneThreadRuns() throws ServerException {
        leaveRowInRelayLog(2);
        softly.assertThat(replicaA.awaitRelayLogsApplied("", LONG_TIMEOUT)).isFalse();
        softly.assertThat(channel(replicaA).lag().isKnown()).isFalse();

        replicaA.startReplication("", SQL);
        replicaA.stopReplication("", IO);

        softly.assertThat(replicaA.awaitRelayLogsApplied("", LONG_TIMEOUT)).isTrue();
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(channel(replicaA).isStoppedByOperator()).isTrue();
    }

    @Test
    void startingOnlyTheSqlThreadOfAStoppedReplicaAppliesTheRelayLog() throws ServerException {
        leaveRowInRelayLog(2);
        replicaA.stopReplication("", IO);
        GtidSet committed = executedGtids(primary);
        servers.kill(PRIMARY_INDEX);

        replicaA.startReplication("", SQL);

        softly.assertThat(replicaA.awaitExecuted(committed, SECOND)).isTrue();
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(channel(replicaA).usesGtid()).isTrue();
        softly.assertThat(channel(replicaA).sqlThread()).isEqualTo(ThreadState.RUNNING);
        softly.assertThat(channel(replicaA).ioThread()).isEqualTo(ThreadState.STOPPED);
        replicaA.stopReplication("", BOTH);
        replicaA.changeSource("", gtidSourceChange(REPLICA_B_INDEX));
        replicaA.startReplication("", BOTH);
        awaitConnected(replicaA);
    }

    @Test
    void mariaDbDeletesTheRelayLogWhenBothThreadsStartTogether() throws ServerException {
        leaveRowInRelayLog(2);
        replicaA.stopReplication("", IO);
        softly.assertThat(channel(replicaA).retrievedGtids()).contains(executedGtids(primary));
        servers.kill(PRIMARY_INDEX);

        replicaA.startReplication("", BOTH);

        softly.assertThat(replicaA.awaitRelayLogsApplied("", LONG_TIMEOUT)).isTrue();
        softly.assertThat(servers.rows(REPLICA_A_INDEX).contains(2L)).isEqualTo(!isMariaDb());
        softly.assertThat(channel(replicaA).retrievedGtids()).contains(executedGtids(replicaA));
    }

    @Test
    void changingTheSourceWithBothThreadsStoppedDeletesTheRelayLog() throws ServerException {
        replicaB.stopReplication("", BOTH);
        leaveRowInRelayLog(2);
        replicaA.stopReplication("", IO);

        replicaA.changeSource("", gtidSourceChange(REPLICA_B_INDEX));

        softly.assertThat(channel(replicaA).readCoordinates().isEmpty()).isTrue();
        // MariaDB still reports the deleted transactions as retrieved, until a thread starts.
        softly.assertThat(channel(replicaA).retrievedGtids())
                .contains(isMariaDb() ? executedGtids(primary) : OracleGtidSet.empty());
        replicaA.startReplication("", BOTH);
        awaitConnected(replicaA);
        softly.assertThat(replicaA.awaitRelayLogsApplied("", LONG_TIMEOUT)).isTrue();
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactly(1L);
    }

    @Test
    void changingTheDelayWithBothThreadsStoppedDeletesTheRelayLog() throws ServerException {
        leaveRowInRelayLog(2);
        replicaA.stopReplication("", IO);

        replicaA.channelSettings().setDelay("", Duration.ZERO);
        replicaA.startReplication("", SQL);

        softly.assertThat(replicaA.awaitRelayLogsApplied("", LONG_TIMEOUT)).isTrue();
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactly(1L);
    }

    @Test
    void onlyMySqlChangesTheSourceWhileTheSqlThreadRunsAndKeepsTheRelayLog() throws ServerException {
        SourceChange hostOnlyChange =
                new SourceChange(servers.key(REPLICA_B_INDEX), SourceChange.Positioning.UNCHANGED, Optional.empty());
        setOneHourDelay(replicaA);
        commit(PRIMARY_INDEX, 2);
        awaitReceived(replicaA, primary);
        softly.assertThat(errorNumberOf(() -> replicaA.changeSource("", hostOnlyChange)))
                .isEqualTo(isMariaDb() ? 1198 : 3021);
        replicaA.stopReplication("", IO);

        softly.assertThat(errorNumberOf(() -> replicaA.changeSource("", gtidSourceChange(REPLICA_B_INDEX))))
                .isEqualTo(isMariaDb() ? 1198 : 3081);
        softly.assertThat(errorNumberOf(() -> replicaA.changeSource("", hostOnlyChange)))
                .isEqualTo(isMariaDb() ? 1198 : 0);
        softly.assertThat(executedGtids(replicaA)
                        .union(channel(replicaA).retrievedGtids().orElseThrow()))
                .isEqualTo(executedGtids(primary));
    }

    @Test
    void resetReplicaNeedsStoppedThreadsAndKeepsExecutedGtids() throws ServerException {
        leaveRowInRelayLog(2);
        GtidSet before = executedGtids(replicaA);
        softly.assertThat(errorNumberOf(() -> replicaA.resetReplication(""))).isEqualTo(isMariaDb() ? 1198 : 3081);
        replicaA.stopReplication("", BOTH);

        replicaA.resetReplication("");

        softly.assertThat(replicaA.readStatus().channels()).isEmpty();
        softly.assertThat(executedGtids(replicaA)).isEqualTo(before);
        softly.assertThat(errorNumberOf(() -> replicaA.stopReplication("", BOTH)))
                .isZero();
        softly.assertThat(errorNumberOf(() -> replicaA.resetReplication(""))).isZero();
        softly.assertThat(errorNumberOf(() -> replicaA.startReplication("", BOTH)))
                .isEqualTo(1200);
    }

    // Repointing.

    @Test
    void aReplicaAndTheOldPrimaryCanReplicateFromAPromotedReplica() throws ServerException {
        replicaB.stopReplication("", BOTH);
        commit(PRIMARY_INDEX, 2);
        awaitApplied(replicaA, primary);
        primary.setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(30));
        promote(replicaA);
        commit(REPLICA_A_INDEX, 3);

        repoint(replicaB, REPLICA_A_INDEX);
        primary.channelSettings().copyOptions("", replicaB.channelSettings().readOptions(""));
        softly.assertThat(primary.probe().isReplica()).isFalse();
        primary.channelSettings().setCredentials("", ReplicationCredentials.of("repl", Secret.of("repl")));
        if (isMariaDb()) {
            primary.history().mergeBinlogPosition();
        }
        repoint(primary, REPLICA_A_INDEX);

        awaitApplied(replicaB, replicaA);
        awaitApplied(primary, replicaA);
        for (int server : List.of(PRIMARY_INDEX, REPLICA_A_INDEX, REPLICA_B_INDEX)) {
            softly.assertThat(servers.rows(server)).containsExactlyInAnyOrder(1L, 2L, 3L);
        }
        softly.assertThat(executedGtids(replicaA).count()).isEqualTo(3);
        softly.assertThat(executedGtids(replicaB)).isEqualTo(executedGtids(replicaA));
        softly.assertThat(executedGtids(primary)).isEqualTo(executedGtids(replicaA));
    }

    @Test
    void onlyMariaDbRejectsAReplicaThatIsAheadOfItsNewSource() throws ServerException {
        replicaA.stopReplication("", BOTH);
        commit(PRIMARY_INDEX, 2);
        awaitApplied(replicaB, primary);
        promote(replicaA);
        commit(REPLICA_A_INDEX, 3);

        repoint(replicaB, REPLICA_A_INDEX);

        if (isMariaDb()) {
            awaitRejected(replicaB);
        } else {
            awaitApplied(replicaB, replicaA);
            softly.assertThat(servers.rows(REPLICA_B_INDEX)).containsExactlyInAnyOrder(1L, 2L, 3L);
        }
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 3L);
    }

    @Test
    void aReplicatedTransactionKeepsItsServerIdInTheBinaryLog() throws ServerException {
        replicaA.binaryLogs().flush();
        BinlogCoordinates start =
                BinlogCoordinates.binary(replicaA.readBinlogEnd().orElseThrow().file(), 0);
        commit(PRIMARY_INDEX, 2);
        awaitApplied(replicaA, primary);
        promote(replicaA);
        commit(REPLICA_A_INDEX, 3);

        List<BinlogEvent> events = replicaA.binaryLogs().events(start, "", 100).stream()
                .filter(event -> event.type().equals("Gtid"))
                .toList();

        Instance primaryInstance = primary.probe();
        softly.assertThat(events.stream().map(BinlogEvent::serverId))
                .containsExactly(primaryInstance.serverId(), replicaA.probe().serverId());
        softly.assertThat(events.get(0).text())
                .endsWith(
                        isMariaDb()
                                ? "GTID 0-" + primaryInstance.serverId() + "-2"
                                : "GTID_NEXT= '" + primaryInstance.serverUuid() + ":2'");
        softly.assertThat(replicaA.binaryLogs().events(events.get(1).coordinates(), "", 1))
                .containsExactly(events.get(1));
        softly.assertThat(errorNumberOf(
                        () -> replicaA.binaryLogs().events(BinlogCoordinates.binary("none.000001", 0), "", 1)))
                .isEqualTo(1220);
    }

    @Test
    void aSourceRejectsAReplicaThatNeedsPurgedTransactions() throws ServerException {
        replicaB.stopReplication("", BOTH);
        commit(PRIMARY_INDEX, 2);
        awaitApplied(replicaA, primary);
        replicaA.binaryLogs().flush();
        String currentFile = replicaA.readBinlogEnd().orElseThrow().file();
        await("the purge", () -> {
            replicaA.binaryLogs().purgeTo(currentFile);
            return replicaA.binaryLogs().list().size() == 1;
        });
        softly.assertThat(replicaA.binaryLogs().previousGtids(currentFile)).contains(executedGtids(replicaA));

        repoint(replicaB, REPLICA_A_INDEX);

        awaitRejected(replicaB);
        softly.assertThat(servers.rows(REPLICA_B_INDEX)).containsExactly(1L);
    }

    @Test
    void aSourceThatLostItsOwnTransactionsRejectsAReplicaThatHasThem() throws ServerException {
        promote(replicaA);
        commit(REPLICA_A_INDEX, 2);
        commit(REPLICA_A_INDEX, 3);
        repoint(replicaB, REPLICA_A_INDEX);
        awaitApplied(replicaB, replicaA);
        replicaB.stopReplication("", BOTH);
        await("the end of the dump thread", () -> {
            replicaA.binaryLogs().flush();
            return replicaA.binaryLogs().dumpThreadHosts().isEmpty();
        });
        replicaA.history().reset();
        commit(REPLICA_A_INDEX, 4);

        replicaB.startReplication("", BOTH);

        awaitRejected(replicaB);
        softly.assertThat(servers.rows(REPLICA_B_INDEX)).containsExactlyInAnyOrder(1L, 2L, 3L);
    }

    // Divergence.

    @Test
    void anErrantTransactionStopsReplicationOnlyOnMariaDbInStrictMode() throws ServerException {
        replicaA.makeWritable(TestPermits.WRITE);
        commit(REPLICA_A_INDEX, 9);
        softly.assertThat(executedGtids(primary).contains(executedGtids(replicaA)))
                .isFalse();

        commit(PRIMARY_INDEX, 2);

        if (isMariaDb()) {
            await("an SQL error", () -> channel(replicaA).sqlError().isPresent());
            softly.assertThat(channel(replicaA).sqlError().number()).isEqualTo(1950);
            softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 9L);
        } else {
            awaitApplied(replicaA, primary);
            softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 2L, 9L);
        }
    }

    @Test
    void aDuplicateRowStopsTheSqlThreadUntilTheTransactionIsSkipped() throws ServerException {
        replicaA.makeWritable(TestPermits.WRITE);
        commit(REPLICA_A_INDEX, 2);
        commit(PRIMARY_INDEX, 2);
        await(
                "an SQL error",
                () -> channel(replicaA).sqlError().isPresent()
                        && !channel(replicaA).sqlThread().isRunning());
        FailingTransaction failingTransaction =
                replicaA.history().failingTransaction("").orElseThrow();
        // Strict MariaDB checks the sequence number before the row.
        softly.assertThat(failingTransaction.errorNumber()).isEqualTo(isMariaDb() ? 1950 : 1062);
        softly.assertThat(channel(replicaA).ioThread()).isEqualTo(ThreadState.RUNNING);

        if (isMariaDb()) {
            replicaA.stopReplication("", BOTH);
            replicaA.history().skipNext("");
        } else {
            replicaA.history().injectEmpty(failingTransaction.gtid().orElseThrow());
        }
        replicaA.startReplication("", BOTH);
        commit(PRIMARY_INDEX, 3);

        awaitApplied(replicaA, primary);
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 2L, 3L);
        softly.assertThat(channel(replicaA).sqlError().isPresent()).isFalse();
    }

    @Test
    void withoutStrictModeOnlyAConflictStopsAnErrantReplica() throws ServerException {
        if (isMariaDb()) {
            servers.disableGtidStrictMode(REPLICA_A_INDEX);
        }
        replicaA.makeWritable(TestPermits.WRITE);
        commit(REPLICA_A_INDEX, 8);
        commit(REPLICA_A_INDEX, 9);
        commit(PRIMARY_INDEX, 2);
        awaitApplied(replicaA, primary);
        softly.assertThat(executedGtids(primary).contains(executedGtids(replicaA)))
                .isFalse();
        softly.assertThat(executedGtids(replicaA).contains(executedGtids(primary)))
                .isTrue();

        commit(PRIMARY_INDEX, 9);

        await("an SQL error", () -> channel(replicaA).sqlError().isPresent());
        softly.assertThat(channel(replicaA).sqlError().number()).isEqualTo(1062);
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactlyInAnyOrder(1L, 2L, 8L, 9L);
    }

    // Crashes and hangs.

    @Test
    void replicasNoticeAKilledPrimaryImmediatelyButReconnectOnlyAfterTheRetryInterval() throws ServerException {
        Instance before = primary.probe();
        CompletableFuture<Boolean> disconnected = new CompletableFuture<>();
        primary.onDisconnect(() -> disconnected.complete(true));

        servers.kill(PRIMARY_INDEX);

        softly.assertThat(servers.tasks().waitFor(disconnected, LONG_TIMEOUT)).isTrue();
        softly.assertThat(failureOf(primary::probe)).contains(ProbeFailure.Kind.REFUSED);
        await(
                "connection errors",
                () -> channel(replicaA).isFailingToConnect()
                        && channel(replicaB).isFailingToConnect());
        softly.assertThat(channel(replicaA).ioThread()).isEqualTo(ThreadState.CONNECTING);
        await("an unknown lag", () -> !channel(replicaA).lag().isKnown());
        softly.assertThat(replicaA.ioErrorAge("").isPresent()).isEqualTo(!isMariaDb());
        softly.assertThat(replicaA.reconnectReplication("", SECOND, () -> true)).isFalse();
        softly.assertThat(channel(replicaA).ioError().number()).isEqualTo(2003);
        softly.assertThat(channel(replicaA).ioError().message()).containsPattern("[( ]111[ )]");
        replicaB.stopReplication("", BOTH);
        replicaB.changeSource("", gtidSourceChange(REPLICA_A_INDEX));
        softly.assertThat(channel(replicaB).ioError().isLostConnection()).isTrue();
        replicaB.startReplication("", BOTH);
        awaitConnected(replicaB);
        softly.assertThat(channel(replicaB).ioError().isPresent()).isFalse();

        Duration startupTime = timeOf(() -> servers.start(PRIMARY_INDEX));

        Instance after = primary.probe();
        softly.assertThat(after.isReadOnly()).isFalse();
        softly.assertThat(after.uptime()).isLessThan(startupTime.plus(LONG_TIMEOUT));
        softly.assertThat(after.gtid().executed()).isEqualTo(before.gtid().executed());
        softly.assertThat(after.gtid().binlogStart().map(BinlogStart::previousGtids))
                .isEqualTo(before.gtid().executed());
        softly.assertThat(after.binaryLog().coordinates().fileNumber())
                .isEqualTo(before.binaryLog().coordinates().fileNumber() + 1);
        softly.assertThat(channel(replicaA).isFailingToConnect()).isTrue();
        softly.assertThat(replicaA.reconnectReplication("", LONG_TIMEOUT, () -> true))
                .isTrue();
    }

    @Test
    void onlyMySqlKeepsItsRelayLogAcrossARestart() throws ServerException {
        leaveRowInRelayLog(2);
        servers.kill(PRIMARY_INDEX);
        servers.kill(REPLICA_A_INDEX);

        servers.start(REPLICA_A_INDEX);

        await("a connection error", () -> channel(replicaA).isFailingToConnect());
        softly.assertThat(replicaA.awaitRelayLogsApplied("", LONG_TIMEOUT)).isTrue();
        softly.assertThat(servers.rows(REPLICA_A_INDEX).contains(2L)).isEqualTo(!isMariaDb());
        softly.assertThat(replicaA.probe().impairments().channelsNeverConnected())
                .containsExactly("");
        softly.assertThat(replicaA.readStatus().isReadOnly()).isFalse();
    }

    @Test
    void replicasNoticeAHungPrimaryOnlyWhenTheyReconnect() throws ServerException {
        servers.hang(PRIMARY_INDEX);

        softly.assertThat(failureOf(() -> primary.ping(SHORT_TIMEOUT))).contains(ProbeFailure.Kind.TIMEOUT);
        softly.assertThat(channel(replicaA).isReplicating()).isTrue();
        // MySQL reports the progress of its workers only every 300 ms.
        await("a lag of zero", () -> channel(replicaA).lag().equals(ReplicationLag.ofSeconds(0)));
        softly.assertThat(replicaA.reconnectReplication("", SECOND, () -> true)).isFalse();
        await("a connection error", () -> channel(replicaA).isFailingToConnect());
        softly.assertThat(channel(replicaA).ioError().number()).isEqualTo(2013);
        softly.assertThat(replicaA.netTimeout()).isEqualTo(60);
        softly.assertThat(errorNumberOf(() -> replicaB.stopReplication("", BOTH)))
                .isZero();
    }

    @Test
    void laterConnectionAttemptsKeepTheTimeoutOfAForcedReconnect() throws ServerException {
        replicaA.stopReplication("", BOTH);
        replicaA.channelSettings().copyOptions("", Map.of(ChannelOption.CONNECT_RETRY, "1"));
        servers.hang(PRIMARY_INDEX);
        softly.assertThat(replicaA.reconnectReplication("", SECOND, () -> true)).isFalse();
        // No status shows that the second attempt has begun.
        servers.tasks().sleep(SECOND.multipliedBy(2));

        var stop = servers.fork(() -> failureOf(() -> replicaA.stopReplication("", IO)));

        softly.assertThat(servers.tasks().await(stop, LONG_TIMEOUT)).contains(Optional.empty());
        replicaA.channelSettings().copyOptions("", Map.of(ChannelOption.CONNECT_RETRY, "60"));
    }

    @Test
    void aReconnectLeavesTheThreadStoppedIfItMayNotStart() throws ServerException {
        softly.assertThat(replicaA.reconnectReplication("", SECOND, () -> false))
                .isFalse();

        softly.assertThat(channel(replicaA).ioThread()).isEqualTo(ThreadState.STOPPED);
        softly.assertThat(replicaA.netTimeout()).isEqualTo(60);
    }

    @Test
    void aReplicaGivesUpOnAHungPrimaryAfterItsNetTimeout() throws ServerException {
        replicaA.stopReplication("", BOTH);
        replicaA.resetReplication("");
        servers.setNetTimeout(REPLICA_A_INDEX, SECOND);
        servers.replicate(REPLICA_A_INDEX, PRIMARY_INDEX);
        awaitConnected(replicaA);

        servers.hang(PRIMARY_INDEX);

        await("a connection error", () -> channel(replicaA).isFailingToConnect());
        softly.assertThat(channel(replicaA).ioError().number()).isEqualTo(2013);
        softly.assertThat(channel(replicaB).isReplicating()).isTrue();
    }

    @Test
    void stopReplicaBlocksWhileTheIoThreadIsConnectingToAHungSource() throws ServerException {
        replicaA.stopReplication("", IO);
        servers.hang(PRIMARY_INDEX);
        replicaA.startReplication("", IO);
        servers.tasks().sleep(SHORT_TIMEOUT);
        softly.assertThat(channel(replicaA).ioThread()).isEqualTo(ThreadState.CONNECTING);
        softly.assertThat(channel(replicaA).ioError().isPresent()).isFalse();
        ServerWriter secondConnection = connect(REPLICA_A_INDEX);

        CompletableFuture<Optional<ProbeFailure.Kind>> pendingStop =
                servers.fork(() -> failureOf(() -> secondConnection.stopReplication("", IO)));

        await(
                "a pending STOP REPLICA",
                () -> pendingStop.isDone()
                        || replicaA.clients()
                                .findBlockage(/* hasBacklog= */ false)
                                .equals(Optional.of(Blockage.STOP_PENDING)));
        softly.assertThat(servers.tasks().waitFor(pendingStop, SHORT_TIMEOUT)).isFalse();
        secondConnection.close();
        softly.assertThat(servers.tasks().await(pendingStop)).contains(ProbeFailure.Kind.TIMEOUT);
        servers.resume(PRIMARY_INDEX);
        await(
                "the abandoned STOP REPLICA to take effect",
                () -> channel(replicaA).ioThread() == ThreadState.STOPPED);
    }

    @Test
    void onlyMySqlInterruptsAnIoThreadThatConnectsToAHungSource() throws ServerException {
        replicaA.stopReplication("", IO);
        servers.hang(PRIMARY_INDEX);
        replicaA.startReplication("", IO);
        servers.tasks().sleep(SHORT_TIMEOUT);

        ServerWriter secondConnection = connect(REPLICA_A_INDEX);
        CompletableFuture<Optional<ProbeFailure.Kind>> pendingStop =
                servers.fork(() -> failureOf(() -> secondConnection.stopReplication("", IO)));

        softly.assertThat(servers.tasks().waitFor(pendingStop, Duration.ofSeconds(10)))
                .isEqualTo(!isMariaDb());
        servers.resume(PRIMARY_INDEX);
        softly.assertThat(servers.tasks().await(pendingStop)).isEmpty();
    }

    @Test
    void aHungServerExecutesAnAbandonedStatementWhenItResumes() throws ServerException {
        servers.hang(REPLICA_A_INDEX);
        CompletableFuture<Optional<ProbeFailure.Kind>> call =
                servers.fork(() -> failureOf(() -> replicaA.makeWritable(TestPermits.WRITE)));
        await(
                "the statement to be sent",
                () -> replicaA.replyWaitTime()
                        .filter(time -> time.compareTo(SHORT_TIMEOUT) > 0)
                        .isPresent());
        replicaA.close();
        softly.assertThat(servers.tasks().await(call)).contains(ProbeFailure.Kind.TIMEOUT);

        servers.resume(REPLICA_A_INDEX);

        await(
                "the statement's effect",
                () -> !replicaA.readStatus().isSuperReadOnly()
                        && (!isMariaDb() || !replicaA.readStatus().isReadOnly()));
    }

    // Semi-sync.

    @Test
    void aSemiSyncAcknowledgementMeansThatTheCommitIsInARelayLog() throws ServerException {
        enableSemiSync(LONG_TIMEOUT);
        replicaA.stopReplication("", SQL);

        commit(PRIMARY_INDEX, 2);

        SemiSync state = primary.probe().semiSync();
        softly.assertThat(state.sourceActive() && state.isLossless()).isTrue();
        softly.assertThat(state.sourceClients()).isEqualTo(1);
        softly.assertThat(replicaA.probe().semiSync().replicaActive()).isTrue();
        awaitReceived(replicaA, primary);
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactly(1L);
    }

    @Test
    void aWaitingCommitIsInvisibleButReachesAsynchronousReplicas() throws ServerException {
        GtidSet before = executedGtids(primary);
        Supplier<Write.State> write = startWaitingCommit(2);

        await(
                "the row on the asynchronous replica",
                () -> servers.rows(REPLICA_B_INDEX).contains(2L));
        softly.assertThat(write.get()).isEqualTo(PENDING);
        softly.assertThat(servers.rows(PRIMARY_INDEX)).containsExactly(1L);
        softly.assertThat(executedGtids(primary).countNotIn(before)).isEqualTo(isMariaDb() ? 1 : 0);
        softly.assertThat(replicaA.probe().semiSync().replicaActive()).isFalse();

        replicaA.startReplication("", IO);

        softly.assertThat(awaitOutcome(write)).isEqualTo(ACKNOWLEDGED);
        softly.assertThat(primary.probe().semiSync().sourceActive()).isTrue();
    }

    @Test
    void aWaitingCommitBlocksSetReadOnlyAndSucceedsWhenSemiSyncIsDisabled() throws ServerException {
        Supplier<Write.State> write = startWaitingCommit(2);

        softly.assertThat(errorNumberOf(() -> primary.setReadOnly(/* withSuperReadOnly= */ true, SECOND)))
                .isEqualTo(1205);
        softly.assertThat(primary.readStatus().isReadOnly()).isFalse();

        primary.setSemiSyncSource(false);
        softly.assertThat(awaitOutcome(write)).isEqualTo(ACKNOWLEDGED);
    }

    @Test
    void aKilledClientGetsNoAcknowledgementForItsWaitingCommit() throws ServerException {
        Supplier<Write.State> write = startWaitingCommit(2);
        ServerWriter secondConnection = connect(PRIMARY_INDEX);
        CompletableFuture<Integer> setReadOnlyError = servers.fork(
                () -> errorNumberOf(() -> secondConnection.setReadOnly(/* withSuperReadOnly= */ true, LONG_TIMEOUT)));
        await("a pending SET read_only", () -> primary.clients().isSetReadOnlyPending());

        primary.clients().disconnect();

        softly.assertThat(awaitOutcome(write)).isEqualTo(UNKNOWN);
        softly.assertThat(servers.tasks().waitFor(setReadOnlyError, SECOND))
                .as("whether killing the client unblocks SET read_only")
                .isEqualTo(isMariaDb());
        primary.setSemiSyncSource(false);
        softly.assertThat(servers.tasks().await(setReadOnlyError)).isZero();
        softly.assertThat(servers.rows(PRIMARY_INDEX)).containsExactlyInAnyOrder(1L, 2L);
    }

    @Test
    void semiSyncFallsBackAfterItsTimeoutAndResumesWhenAReplicaCatchesUp() throws ServerException {
        enableSemiSync(SHORT_TIMEOUT);
        replicaA.stopReplication("", IO);

        commit(PRIMARY_INDEX, 2);

        softly.assertThat(primary.probe().semiSync().sourceActive()).isFalse();
        replicaA.startReplication("", IO);
        await("active semi-sync", () -> primary.probe().semiSync().sourceActive());
    }

    @Test
    void aReplicaThatEnablesSemiSyncSendsNoAcknowledgementUntilTheNextCommit() throws ServerException {
        Supplier<Write.State> write = startWaitingCommit(2);
        await(
                "the row on the asynchronous replica",
                () -> servers.rows(REPLICA_B_INDEX).contains(2L));

        replicaB.setSemiSyncReplica(true);
        softly.assertThat(replicaB.probe().semiSync().replicaActive()).isFalse();
        replicaB.stopReplication("", IO);
        replicaB.startReplication("", IO);
        awaitConnected(replicaB);
        servers.tasks().sleep(SHORT_TIMEOUT);

        softly.assertThat(write.get()).isEqualTo(PENDING);
        primary.binaryLogs().writePseudoGtid("FLUSH TABLES `_quorate_`.`none`");
        softly.assertThat(awaitOutcome(write)).isEqualTo(ACKNOWLEDGED);
    }

    @Test
    void aRestartCommitsTransactionsThatWaitedForAnAcknowledgement() throws ServerException {
        replicaB.stopReplication("", IO);
        Supplier<Write.State> write = startWaitingCommit(2);

        servers.kill(PRIMARY_INDEX);
        servers.start(PRIMARY_INDEX);

        softly.assertThat(awaitOutcome(write)).isEqualTo(UNKNOWN);
        softly.assertThat(servers.rows(PRIMARY_INDEX)).containsExactlyInAnyOrder(1L, 2L);
        softly.assertThat(primary.probe().semiSync().sourceEnabled()).isFalse();
    }

    @Test
    void enablingSourceSideSemiSyncOnAReplicaBlocksItsSqlThread() throws ServerException {
        replicaA.configureSemiSync(new SemiSyncSettings(LONG_TIMEOUT, 1, true, true));
        replicaA.setSemiSyncSource(true);

        commit(PRIMARY_INDEX, 2);

        await(
                "a waiting SQL thread",
                () -> replicaA.clients()
                        .findBlockage(/* hasBacklog= */ true)
                        .equals(Optional.of(Blockage.SEMI_SYNC_WAIT)));
        softly.assertThat(replicaA.probe().impairments().applierWaitState()).startsWith("Waiting for semi-sync ACK");
        softly.assertThat(servers.rows(REPLICA_A_INDEX)).containsExactly(1L);
        replicaA.setSemiSyncSource(false);
        await("the row", () -> servers.rows(REPLICA_A_INDEX).contains(2L));
    }

    /** Makes replica A the only semi-sync replica. */
    private void enableSemiSync(Duration timeout) throws ServerException {
        primary.configureSemiSync(new SemiSyncSettings(timeout, 1, true, true));
        primary.setSemiSyncSource(true);
        replicaA.setSemiSyncReplica(true);
        replicaA.stopReplication("", IO);
        replicaA.startReplication("", IO);
        await("a semi-sync replica", () -> primary.probe().semiSync().sourceClients() == 1);
    }

    private Supplier<Write.State> startWaitingCommit(long row) throws ServerException {
        enableSemiSync(Duration.ofHours(1));
        replicaA.stopReplication("", IO);
        Supplier<Write.State> write = servers.insert(PRIMARY_INDEX, row);
        await("a waiting commit", () -> primary.probe().semiSync().waitingCommits() == 1);
        return write;
    }

    // Helpers.

    private interface Condition {
        boolean holds() throws ServerException;
    }

    private boolean isMariaDb() {
        return servers.flavor() == Flavor.MARIADB;
    }

    private ServerWriter connect(int server) {
        ServerWriter gateway = gateways.forChanges(servers.key(server), TestClaims.CLAIM);
        openGateways.add(gateway);
        return gateway;
    }

    private void commit(int server, long row) throws ServerException {
        assertThat(awaitOutcome(servers.insert(server, row))).isEqualTo(ACKNOWLEDGED);
    }

    private Write.State awaitOutcome(Supplier<Write.State> write) throws ServerException {
        await("the client's reply", () -> write.get() != PENDING);
        return write.get();
    }

    /** Leaves replica A with a stopped SQL thread, a running I/O thread and this row in its relay log. */
    private void leaveRowInRelayLog(long row) throws ServerException {
        replicaA.stopReplication("", SQL);
        commit(PRIMARY_INDEX, row);
        awaitReceived(replicaA, primary);
    }

    private void setOneHourDelay(ServerWriter replica) throws ServerException {
        replica.stopReplication("", BOTH);
        replica.channelSettings().setDelay("", Duration.ofHours(1));
        replica.startReplication("", BOTH);
        awaitConnected(replica);
    }

    private void promote(ServerWriter replica) throws ServerException {
        replica.stopReplication("", BOTH);
        replica.resetReplication("");
        replica.history().continueSequenceNumbers();
        replica.makeWritable(TestPermits.WRITE);
    }

    private void repoint(ServerWriter replica, int source) throws ServerException {
        replica.stopReplication("", BOTH);
        replica.changeSource("", gtidSourceChange(source));
        replica.startReplicationWithShortTimeout("");
    }

    private SourceChange gtidSourceChange(int source) {
        return new SourceChange(
                servers.key(source),
                isMariaDb() ? SourceChange.Positioning.MARIADB_GTID : SourceChange.Positioning.ORACLE_GTID,
                Optional.empty());
    }

    private static ReplicationChannel channel(ServerWriter replica) throws ServerException {
        return replica.readStatus().channel("").orElseThrow();
    }

    private static GtidSet executedGtids(ServerWriter server) throws ServerException {
        return server.readStatus().executed().orElseThrow();
    }

    private void awaitApplied(ServerWriter replica, ServerWriter source) throws ServerException {
        boolean isApplied = replica.awaitExecuted(executedGtids(source), LONG_TIMEOUT);
        assertThat(isApplied)
                .as("the replica has caught up; its channel: %s", channel(replica))
                .isTrue();
    }

    private void awaitReceived(ServerWriter replica, ServerWriter source) throws ServerException {
        GtidSet sourceGtids = executedGtids(source);
        await("the replica to receive all transactions", () -> {
            ReplicationStatus status = replica.readStatus();
            GtidSet received = status.channel("").orElseThrow().retrievedGtids().orElseThrow();
            return status.executed().orElseThrow().union(received).contains(sourceGtids);
        });
    }

    private void awaitConnected(ServerWriter replica) throws ServerException {
        await(
                "a connection",
                () -> channel(replica).isReplicating()
                        && !channel(replica).readCoordinates().isEmpty());
    }

    private void awaitRejected(ServerWriter replica) throws ServerException {
        await("a stopped I/O thread", () -> channel(replica).ioThread() == ThreadState.STOPPED);
        softly.assertThat(channel(replica).ioError().number()).isEqualTo(isMariaDb() ? 1236 : 13114);
        softly.assertThat(channel(replica).sqlThread()).isEqualTo(ThreadState.RUNNING);
    }

    private void await(String description, Condition condition) throws ServerException {
        var deadline = servers.tasks().deadline(LONG_TIMEOUT);
        while (!condition.holds()) {
            assertThat(deadline.isExpired())
                    .as("timed out waiting for " + description)
                    .isFalse();
            servers.tasks().sleep(Duration.ofMillis(5));
        }
    }

    private Duration timeOf(Runnable action) {
        long start = servers.tasks().nanoTime();
        action.run();
        return Duration.ofNanos(servers.tasks().nanoTime() - start);
    }

    /** The server's error number; zero if the call succeeds. */
    private static int errorNumberOf(StatementExecution.Effect call) {
        try {
            call.apply();
            return 0;
        } catch (ServerException e) {
            assertThat(e.errorNumber()).as(e.getMessage()).isNotZero();
            return e.errorNumber();
        }
    }

    private static Optional<ProbeFailure.Kind> failureOf(StatementExecution.Effect call) {
        try {
            call.apply();
            return Optional.empty();
        } catch (ServerException e) {
            return Optional.of(e.failure().kind());
        }
    }
}
