package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Runs all contracts on a real server, and adds tests for lost connections, stalls and unsafe server settings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MysqlContract {

    private static final String PASSWORD = "s3cret'\"pass";
    private static final AtomicInteger SCHEMA_COUNTER = new AtomicInteger();

    private final ServerDistribution distribution;
    private Sandbox sandbox;
    private SandboxServer server;

    MysqlContract(ServerDistribution distribution) {
        this.distribution = distribution;
    }

    @BeforeAll
    void startServer() {
        sandbox = Sandbox.open(message -> {});
        sandbox.unavailabilityReason(distribution).ifPresent(Assumptions::abort);
        server = sandbox.start(ServerSpec.of(distribution)
                .behindLink()
                .with("innodb-flush-log-at-trx-commit=1", "sync-binlog=1", "max-allowed-packet=64M"));
        server.execute("CREATE USER journal@'%' IDENTIFIED BY '" + PASSWORD.replace("'", "''") + "'");
    }

    @AfterAll
    void stopServer() {
        sandbox.close();
    }

    /** The schema defaults to latin1, which would corrupt text unless the tables set their own character set. */
    private TestStore newSchema() {
        String schema = "journal_" + SCHEMA_COUNTER.incrementAndGet();
        server.execute(
                "CREATE DATABASE " + schema + " CHARACTER SET latin1", "GRANT ALL ON " + schema + ".* TO journal@'%'");
        return new TestStore(settings(schema, PASSWORD), () -> {
            Connection connection = server.connect();
            connection.setCatalog(schema);
            return connection;
        });
    }

    private String settings(String schema, String password) {
        return """
                kind = mysql
                mysql {
                  url = "jdbc:mysql://%s/%s?sslMode=DISABLED&allowPublicKeyRetrieval=true"
                  user = journal
                  password = \"""%s\"""
                  connect-timeout = 2s
                  socket-timeout = 2s
                  lock-wait-timeout = 1s
                }
                """.formatted(server.key(), schema, password);
    }

    @Nested
    class AsJournal extends JournalContract {
        @Override
        TestStore newStore() {
            return newSchema();
        }
    }

    @Nested
    class WithDamagedRows extends DamagedRowsContract {
        @Override
        TestStore newStore() {
            return newSchema();
        }
    }

    @Nested
    class AsSnapshotStore extends SnapshotStoreContract {
        @Override
        TestStore newStore() {
            return newSchema();
        }
    }

    @Nested
    class WithActors extends ActorRecoveryContract {
        @Override
        TestStore newStore() {
            return newSchema();
        }
    }

    /** Kills the journal's connections on the server. The client notices on their next use. */
    private void killConnections() {
        for (String id : journalConnectionIds()) {
            server.execute("KILL " + id);
        }
    }

    private List<String> journalConnectionIds() {
        List<String> ids = new ArrayList<>();
        try (Connection connection = server.connect();
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SHOW PROCESSLIST")) {
            while (rows.next()) {
                if (rows.getString("User").equals("journal")) {
                    ids.add(rows.getString("Id"));
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return ids;
    }

    @Test
    void aFormerWriterThatLostItsLockCanNeitherWriteNorReplay() {
        TestStore store = newSchema();
        ActorSystem formerSystem = store.start("quorate.journal.store.mysql.renew-interval = 1h");
        JournalClient formerJournal = new JournalClient(formerSystem);
        assertThat(formerJournal.write("p", 1, "a")).containsExactly("ok 1");
        killConnections();
        ActorSystem newWriterSystem = store.start();
        JournalClient newWriterJournal = new JournalClient(newWriterSystem);
        assertThat(newWriterJournal.write("p", 2, "from the new writer")).containsExactly("ok 2");
        // The first write may fail on the dead connection. Later writes fail because the epoch is outdated.
        formerJournal.write("p", 2, "too late");
        assertThat(formerJournal.write("p", 2, "too late").get(0))
                .startsWith("failed 2: ")
                .contains("taken over by");
        assertThat(formerJournal.replay("p").failure()).contains("taken over by");
        assertThat(newWriterJournal.replay("p").payloads()).containsExactly("a", "from the new writer");
        TestKit.shutdownActorSystem(formerSystem);
        TestKit.shutdownActorSystem(newWriterSystem);
    }

    @Test
    void aWriteReconnectsIfTheIdleConnectionWasLost() {
        ActorSystem system = newSchema().start("quorate.journal.store.mysql.renew-interval = 1h");
        JournalClient journal = new JournalClient(system);
        assertThat(journal.write("p", 1, "a")).containsExactly("ok 1");

        killConnections();

        assertThat(journal.write("p", 2, "b")).containsExactly("ok 2");
        assertThat(journal.replay("p").payloads()).containsExactly("a", "b");
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void aWriteFailsIfAcknowledgedEventsAreMissingAfterAReconnect() {
        ActorSystem system = newSchema().start("quorate.journal.store.mysql.renew-interval = 1h");
        JournalClient journal = new JournalClient(system);
        assertThat(journal.write("p", 1, "a", "b")).containsExactly("ok 1", "ok 2");

        killConnections();
        String schema = "journal_" + SCHEMA_COUNTER.get();
        server.execute(
                "DELETE FROM " + schema + ".journal_event WHERE sequence_nr = 2",
                "UPDATE " + schema + ".journal_stream SET highest_nr = 1");

        assertThat(journal.write("p", 3, "c").get(0)).startsWith("failed 3: ");
        assertThat(journal.replay("p").payloads()).containsExactly("a");
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void connectionsLostWhileIdleAreReopenedBeforeTheNextWrite() {
        TestStore store = newSchema();
        ActorSystem system = store.start("quorate.journal.store.mysql.renew-interval = 100ms");
        JournalClient journal = new JournalClient(system);
        assertThat(journal.write("p", 1, "a")).containsExactly("ok 1");
        List<String> oldConnectionIds = journalConnectionIds();
        killConnections();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> journalConnectionIds().size() == 1
                        && !oldConnectionIds.contains(journalConnectionIds().get(0)));
        assertThat(journal.write("p", 2, "b")).containsExactly("ok 2");
        ActorSystem secondSystem = store.start();
        assertThat(new JournalClient(secondSystem).replay("p").failure()).contains("in use by");
        TestKit.shutdownActorSystem(secondSystem);
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void aWriteToAHungServerTimesOutAndIsNotDuplicated() {
        ActorSystem system = newSchema().start();
        JournalClient journal = new JournalClient(system);
        assertThat(journal.write("p", 1, "a")).containsExactly("ok 1");
        server.link().orElseThrow().stall();
        long startNanos = System.nanoTime();
        assertThat(journal.write("p", 2, "b").get(0)).startsWith("failed 2: ");
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(Duration.ofSeconds(10));
        server.link().orElseThrow().resume();
        long highestSequenceNr = await().atMost(Duration.ofSeconds(60))
                .until(() -> journal.replay("p"), replay -> replay.failure().isEmpty())
                .highestSequenceNr();
        assertThat(highestSequenceNr).isBetween(1L, 2L);
        assertThat(journal.write("p", highestSequenceNr + 1, "c")).containsExactly("ok " + (highestSequenceNr + 1));
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void theHighestSequenceNumberIsNotReadWhileAWriteTransactionIsOpen() throws Exception {
        TestStore store = newSchema();
        ActorSystem system = store.start();
        JournalClient journal = new JournalClient(system);
        journal.write("p", 1, "a");
        try (Connection openTransaction = store.connector().open();
                var statement = openTransaction.createStatement()) {
            openTransaction.setAutoCommit(false);
            statement.executeUpdate("UPDATE journal_stream SET highest_nr = highest_nr");
            assertThat(journal.replay("p").failure()).contains("MySQL schema");
            openTransaction.rollback();
        }
        assertThat(journal.replay("p").payloads()).containsExactly("a");
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void aServerThatMayLoseCommitsIsRefusedUnlessUnsafeDurabilityIsAllowed() {
        TestStore store = newSchema();
        server.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 2");
        try {
            ActorSystem strictSystem = store.start();
            assertThat(new JournalClient(strictSystem).replay("p").failure())
                    .contains("innodb_flush_log_at_trx_commit is 2", "BackendAllowUnsafeDurability");
            TestKit.shutdownActorSystem(strictSystem);
            ActorSystem lenientSystem = store.start("quorate.journal.store.mysql.allow-unsafe-durability = on");
            assertThat(new JournalClient(lenientSystem).write("p", 1, "a")).containsExactly("ok 1");
            TestKit.shutdownActorSystem(lenientSystem);
        } finally {
            server.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
        }
    }

    @Test
    void onlyTheEventThatExceedsMaxAllowedPacketIsRejected() {
        server.execute("SET GLOBAL max_allowed_packet = 4194304");
        try {
            ActorSystem system = newSchema().start();
            JournalClient journal = new JournalClient(system);
            List<String> replies = journal.write("p", 1, "a", new byte[5 << 20], new byte[3 << 20], "d");
            assertThat(replies.get(1)).startsWith("rejected 2: ").contains("5242880 bytes", "accepts at most");
            assertThat(List.of(replies.get(0), replies.get(2), replies.get(3))).containsExactly("ok 1", "ok 3", "ok 4");
            assertThat(journal.replay("p").events()).hasSize(3);
            new SnapshotClient(system).save(akka.persistence.SnapshotMetadata.apply("p", 1), new byte[20 << 20]);
            TestKit.shutdownActorSystem(system);
        } finally {
            server.execute("SET GLOBAL max_allowed_packet = 67108864");
        }
    }

    @Test
    void aWrongPasswordIsReportedWithoutPrintingIt() {
        newSchema();
        String schema = "journal_" + SCHEMA_COUNTER.get();
        ActorSystem system = new TestStore(settings(schema, "wrong-one"), server::connect).start();
        assertThat(new JournalClient(system).replay("p").failure())
                .contains("MySQL schema " + schema, "Access denied")
                .doesNotContain("wrong-one");
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void aMissingSchemaIsReportedByName() {
        ActorSystem system = new TestStore(settings("nowhere", PASSWORD), server::connect).start();
        assertThat(new JournalClient(system).replay("p").failure()).contains("MySQL schema nowhere");
        TestKit.shutdownActorSystem(system);
    }
}
