package io.quorate.consensus.log.shared;

import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Rotation;
import io.quorate.consensus.journal.mysql.MysqlConnections;
import io.quorate.consensus.journal.mysql.MysqlStore;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TcpRelay;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a node leaves no handshake errors or stale locks on a backend that is paused, slow or unreachable. */
@Tag(Rotation.TAG)
class BackendConnectionsIT {

    private static final ServerDistribution VERSION = ServerDistribution.MYSQL_8_0;

    /** A dedicated server, because the tests pause it and read its global counters. */
    @SuppressWarnings("NullAway.Init") // set before the first test
    private static SandboxServer server;

    private final SharedLogs logs = new SharedLogs(server::execute);

    @BeforeAll
    static void start() {
        server = TestServers.sandbox(VERSION).start(VERSION);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void connectingToAPausedBackendDoesNotIncreaseAbortedConnects() {
        server.execute("CREATE DATABASE " + logs.schema);
        SharedStore store = store(server.port(), Map.of("connect-timeout", "100ms", "socket-timeout", "100ms"));
        long abortedConnectsBefore = globalStatus("Aborted_connects");
        long connectionCountBefore = globalStatus("Connections");
        server.pause();
        try {
            for (int i = 0; i < 12; i++) {
                assertThatThrownBy(store::connect).isInstanceOf(JournalException.class);
            }
        } finally {
            server.resume();
        }
        waitUntil(() -> canConnect(store));
        store.close();
        assertThat(globalStatus("Aborted_connects")).isEqualTo(abortedConnectsBefore);
        assertThat(globalStatus("Connections") - connectionCountBefore).isLessThan(12);
    }

    @Test
    void handshakeAttemptsAreLimitedWhenTheCertificateIsUntrusted() {
        MysqlConnections connections = new MysqlConnections(
                logs.settings(server.port(), Map.of("tls.required", true)).mysql());
        long sslAcceptsBefore = globalStatus("Ssl_accepts");
        for (int i = 0; i < 40; i++) {
            assertThatThrownBy(connections::open).isInstanceOf(SQLException.class);
        }
        assertThat(globalStatus("Ssl_accepts") - sslAcceptsBefore).isBetween(1L, 20L);
    }

    @Test
    void aSlowStatementKeepsItsConnection() {
        SharedStore store = store(server.port(), Map.of("socket-timeout", "2m"));
        store.open();
        store.connect();
        assertThat(store.<String>run(session -> session.queryText("SELECT SLEEP(5)")))
                .isEqualTo("0");
        store.close();
    }

    @Test
    void aLostConnectionReleasesItsRowLocksOnTheServer() throws IOException {
        try (TcpRelay link = new TcpRelay("127.0.0.1", 0, server.port())) {
            SharedStore store = store(link.port(), Map.of("socket-timeout", "1h"));
            store.open();
            store.connect();
            String connectionId = store.run(session -> {
                session.execute("START TRANSACTION");
                session.queryText("SELECT epoch FROM journal_lease FOR UPDATE");
                return session.queryText("SELECT CONNECTION_ID()");
            });
            link.blackholeOpenConnections();
            store.close();
            waitUntil(() -> canConnect(store));
            waitUntil(() -> server.queryOne("SELECT ID FROM information_schema.PROCESSLIST WHERE ID = " + connectionId)
                    .isEmpty());
            store.close();
        }
    }

    @Test
    void aJournalReconnectsToWriteWhenItsIdleConnectionIsLost() throws IOException {
        try (TcpRelay link = new TcpRelay("127.0.0.1", 0, server.port())) {
            MysqlStore store = new MysqlStore(logs.settings(link.port(), Map.of("socket-timeout", "1m")));
            store.open();
            String firstConnectionId = store.write(session -> session.queryText("SELECT CONNECTION_ID()"));
            link.closeOpenConnections();
            String secondConnectionId = store.write(session -> session.queryText("SELECT CONNECTION_ID()"));
            store.keepAlive();
            link.blackholeOpenConnections();
            String thirdConnectionId = store.write(session -> session.queryText("SELECT CONNECTION_ID()"));
            assertThat(secondConnectionId).isNotEqualTo(firstConnectionId).isNotEqualTo(thirdConnectionId);

            // The journal also reacquires its lock on a new connection, and closing the store releases that lock.
            store.keepAlive();
            store.close();
            MysqlStore nextStore = new MysqlStore(logs.settings(server.port(), Map.of()));
            nextStore.open();
            nextStore.close();
        }
    }

    private SharedStore store(int port, Map<String, ?> overrides) {
        return new SharedStore(logs.settings(port, overrides).mysql(), Duration.ofHours(1));
    }

    private static boolean canConnect(SharedStore store) {
        try {
            store.connect();
            return true;
        } catch (JournalException e) {
            return false;
        }
    }

    private static long globalStatus(String name) {
        return Long.parseLong(server.queryColumn("SHOW GLOBAL STATUS LIKE '" + name + "'", "Value")
                .orElseThrow());
    }
}
