package io.quorate.consensus.log.shared;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Rotation;
import io.quorate.consensus.journal.mysql.MysqlConnections;
import io.quorate.consensus.journal.mysql.MysqlStore;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.UnusualGlobals;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a backend works even if its server has unusual global defaults for session variables. */
@Tag(Rotation.TAG)
class BackendGlobalsIT {

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aSingleWriterJournalStoresTextUnchanged(ServerDistribution distribution) {
        try (SandboxServer server = TestServers.sandbox(distribution).start(distribution);
                SharedLogs logs = new SharedLogs(server::execute)) {
            server.execute(
                    "CREATE DATABASE " + logs.schema,
                    "CREATE TABLE " + logs.schema + ".t (v BLOB NOT NULL) ENGINE = InnoDB");
            UnusualGlobals.applyWithReplicationBlockingSettings(server);
            MysqlStore store = new MysqlStore(logs.settings(server.port(), Map.of()));
            store.open();
            try {
                List<String> texts = List.of("", "back\\slash 'quoted' \uD83D\uDE00");
                store.write(session -> {
                    for (String text : texts) {
                        session.update("INSERT INTO t VALUES (?)", text);
                    }
                    return true;
                });
                List<String> storedTexts = store.read(
                        session -> session.query("SELECT v FROM t", row -> new String(row.getBytes(1), UTF_8)));
                assertThat(storedTexts).isEqualTo(texts);
            } finally {
                store.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void nodesThatShareALogReachTheSameState(ServerDistribution distribution) {
        try (SandboxServer server = TestServers.sandbox(distribution).start(distribution);
                SharedLogs logs = new SharedLogs(server::execute)) {
            UnusualGlobals.applyWithReplicationBlockingSettings(server);
            logs.startAll(List.of(server.port(), server.port()));
            logs.awaitLeaderIndex();
            for (int i = 0; i < 6; i++) {
                SharedLogs.write(logs.nodes.get(i % 2), "key" + i);
            }
            logs.awaitEqualStates();
            assertThat(logs.start(server.port()).state().keyValues())
                    .isEqualTo(logs.nodes.get(0).state().keyValues());
        }
    }

    /** The JDBC driver checks the server's autocommit setting only if {@code init_connect} is set. Here it is not. */
    @Test
    void singleStatementsAreCommittedEvenIfAutocommitIsOffGlobally() throws SQLException {
        ServerDistribution distribution = ServerDistribution.MARIADB_11_4;
        try (SandboxServer server = TestServers.sandbox(distribution).start(distribution);
                SharedLogs logs = new SharedLogs(server::execute)) {
            server.execute("SET GLOBAL autocommit = 0");
            var settings = logs.settings(server.port(), Map.of()).mysql();
            SharedStore store = new SharedStore(settings, Duration.ofMinutes(1));
            store.open();
            assertThat(server.queryOne("SELECT COUNT(*) FROM " + logs.schema + ".journal_lease"))
                    .contains("1");

            // If the account has reached its connection limit, the error must suggest removing the limit.
            server.execute("ALTER USER " + SharedLogs.USER + " WITH MAX_USER_CONNECTIONS 1");
            try (Connection onlyAllowedConnection = Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(new MysqlConnections(settings)::open, connection -> true)) {
                assertThatThrownBy(store::connect).hasMessageContaining("MAX_USER_CONNECTIONS 0");
            }
        }
    }
}
