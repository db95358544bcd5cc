package io.quorate.consensus.log.shared;

import static io.quorate.consensus.log.ReplicatedLogContract.join;
import static io.quorate.consensus.log.ReplicatedLogContract.put;
import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Rotation;
import io.quorate.consensus.journal.mysql.MysqlConnections;
import io.quorate.consensus.journal.mysql.MysqlStore;
import io.quorate.consensus.journal.shared.Lease;
import io.quorate.consensus.journal.shared.LeaseTable;
import io.quorate.consensus.journal.shared.NodeTable;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.consensus.journal.store.JournalDamagedException;
import io.quorate.consensus.journal.store.JournalInUseException;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Rotation.TAG)
class SharedLogIT {

    private final SandboxServer server = TestServers.sharedServer(ServerDistribution.MYSQL_8_0);
    private final SharedLogs logs = new SharedLogs(server::execute, backendSettings());

    Map<String, ?> backendSettings() {
        return Map.of();
    }

    @AfterEach
    void stop() {
        logs.close();
    }

    @Test
    void aNodeNeitherLeadsNorWritesBesideARunningNodeOfAnOutdatedRelease() {
        SharedStore store =
                new SharedStore(logs.settings(server.port(), Map.of()).mysql(), Duration.ofSeconds(2));
        store.open();
        store.connect();
        NodeTable.writeHeartbeat(store, new NodeTable.Identity("token", "old", "", "test", Formats.V6), 0, List.of());
        SharedLog log = logs.start(server.port());

        assertThat(log.problem()).get().asString().contains("old", Formats.UPGRADE_REMEDY);
        assertThat(log.leadership().isLeader()).isFalse();
        assertThatThrownBy(() -> join(log.propose(put("early", "1")))).hasCauseInstanceOf(LogUnavailable.class);

        NodeTable.remove(store, "token");
        store.close();
        SharedLogs.write(log, "late");
        assertThat(log.state().format()).isEqualTo(Formats.CURRENT);
    }

    @Test
    void aLeaderThatHangsInATransactionIsReplacedAndItsLateWritesFail() {
        try (StallableLink link = StallableLink.to(server.port())) {
            SharedLog oldLeader = logs.start(link.port());
            SharedLog nextLeader = logs.start(server.port());
            SharedStore hungStore =
                    new SharedStore(logs.settings(server.port(), Map.of()).mysql(), Duration.ofSeconds(2));
            hungStore.connect();
            Lease staleLease = hungStore.run(session -> {
                session.execute("START TRANSACTION");
                session.queryText("SELECT epoch FROM journal_lease FOR UPDATE");
                return LeaseTable.read(hungStore);
            });
            link.stall();
            CompletionStage<Outcome> lateProposal = oldLeader.propose(put("late", "1"));
            waitUntil(() -> nextLeader.leadership().isLeader());
            assertThat(oldLeader.leadership().isLeader()).isFalse();
            link.resume();
            assertThatThrownBy(() -> join(lateProposal))
                    .cause()
                    .isInstanceOfAny(LogUnavailable.class, OutcomeUnknown.class);
            hungStore.close();
            hungStore.connect();
            assertThat(hungStore.<Boolean>write(
                            session -> LeaseTable.advance(session, staleLease.renewed(staleLease.logEnd()))))
                    .isFalse();
            hungStore.close();
            SharedLogs.write(oldLeader, "after");
            assertThat(oldLeader.state().keyValues().get("late")).isEmpty();
        }
    }

    @Test
    void doesNotLeadWhileOrchestratorHoldsItsElectionRow() {
        String table = logs.schema + ".active_node";
        server.execute(
                "CREATE DATABASE " + logs.schema,
                "CREATE TABLE " + table
                        + " (anchor TINYINT PRIMARY KEY, hostname TEXT, token TEXT, last_seen_active TIMESTAMP)",
                "INSERT INTO " + table + " VALUES (1, 'orc1', 't', NOW() + INTERVAL 1 HOUR)");
        assertThatThrownBy(newSingleNodeStore()::open)
                .isInstanceOf(JournalInUseException.class)
                .hasMessageContaining("orc1");
        SharedLog log = logs.start(server.port());
        assertThat(log.leadership()).isEqualTo(Leadership.NONE);
        assertThat(log.problem().orElseThrow()).contains("orc1");
        server.execute("UPDATE " + table + " SET last_seen_active = NOW() - INTERVAL 11 SECOND");
        waitUntil(() -> log.leadership().isLeader());
        server.execute("UPDATE " + table + " SET last_seen_active = NOW() + INTERVAL 1 HOUR");
        waitUntil(() -> log.leadership().leader().isEmpty());
    }

    /** Taking the single-node lock even briefly would make the leader of the shared log resign. */
    @Test
    void aSingleNodeJournalIsRefusedBeforeItRequestsTheLock() throws SQLException {
        SharedLog log = logs.start(server.port());
        waitUntil(() -> log.leadership().isLeader());
        String lockName = "quorate-journal-" + UUID.nameUUIDFromBytes(logs.schema.getBytes(StandardCharsets.UTF_8));
        try (Connection otherConnection =
                new MysqlConnections(logs.settings(server.port(), Map.of()).mysql()).open()) {
            assertThat(new Session(otherConnection).queryText("SELECT GET_LOCK('" + lockName + "', 0)"))
                    .isEqualTo("1");
            assertThatThrownBy(newSingleNodeStore()::open)
                    .isInstanceOf(JournalInUseException.class)
                    .hasMessageContaining("node n0")
                    .hasMessageNotContaining("server connection");
        }
    }

    @Test
    void aSingleNodeJournalAndASharedLogCannotUseOneSchemaAtOnce() {
        MysqlStore singleNodeStore = newSingleNodeStore();
        singleNodeStore.open();
        SharedLog log = logs.start(server.port());
        assertThat(log.leadership()).isEqualTo(Leadership.NONE);
        singleNodeStore.close();
        waitUntil(() -> log.leadership().isLeader());
        assertThatThrownBy(singleNodeStore::open).isInstanceOf(JournalInUseException.class);
    }

    private MysqlStore newSingleNodeStore() {
        return new MysqlStore(logs.settings(server.port(), Map.of()));
    }

    @Test
    void aLaggingNodeLoadsTheSnapshotIfTheEntriesItNeedsWereDeleted() {
        try (StallableLink link = StallableLink.to(server.port())) {
            SharedLog leader = logs.start(server.port());
            SharedLogs.write(logs.start(link.port()), "first");
            link.cut();
            waitUntil(() -> {
                IntStream.range(0, 500)
                        .mapToObj(i -> leader.propose(put("k" + i, "v".repeat(3000))))
                        .toList()
                        .forEach(stage -> join(stage));
                return !server.queryOne("SELECT MIN(sequence_nr) FROM " + logs.schema + ".journal_event")
                        .equals(Optional.of("1"));
            });
            link.restore();
            logs.awaitEqualStates();
            assertThat(logs.reloadsAfterDataLoss).isEmpty();
        }
    }

    @Test
    void refusesToStartOnADamagedEntry() {
        SharedLogs.write(logs.start(server.port()), "k");
        logs.close();
        server.execute("UPDATE " + logs.schema + ".journal_event SET payload = 'x'");
        assertThatThrownBy(() -> logs.start(server.port())).hasCauseInstanceOf(JournalDamagedException.class);
    }
}
