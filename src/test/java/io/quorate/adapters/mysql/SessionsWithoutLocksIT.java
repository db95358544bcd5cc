package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.connection.SessionCommands;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The sessions refuse {@code GET_LOCK} as a strict Galera node does. All other statements run on a real server. */
class SessionsWithoutLocksIT {

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void onlyTheSessionsOfEarlierWritersAndFencesAreKilled(ServerDistribution version) throws SQLException {
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(version);
            SandboxServer server = fixture.sandbox().start(version);
            try (Connection writer = connect(server);
                    Connection reader = connect(server);
                    Connection sweeper = connect(server);
                    Connection otherAccount = server.connect()) {
                otherAccount.setCatalog("information_schema");
                var _ = leader(1).admit(server.key(), TestClaims.CLAIM, commands(writer, /* hasLocks= */ false));

                assertThat(commands(sweeper, /* hasLocks= */ true).listMarked(WriterSessions.Mark.WRITER))
                        .isEmpty();
                await().until(() -> leader(2).sweep(server.key(), commands(sweeper, /* hasLocks= */ false)));

                assertThatThrownBy(() -> run(writer, "SELECT 1")).isInstanceOf(SQLException.class);
                assertThat(run(reader, "SELECT 1")).hasSize(1);
                assertThat(run(otherAccount, "SELECT 1")).hasSize(1);
            }
            try (Connection fence = connect(server);
                    Connection follower = connect(server)) {
                var _ = new WriterSessions()
                        .admit(server.key(), WriteClaim.isolationFence(), commands(fence, /* hasLocks= */ false));
                SessionCommands commands = commands(follower, /* hasLocks= */ false);

                assertThat(WriterSessions.endIsolationFences(server.key(), commands))
                        .isFalse();
                await().until(() -> WriterSessions.endIsolationFences(server.key(), commands));

                assertThatThrownBy(() -> run(fence, "SELECT 1")).isInstanceOf(SQLException.class);
            }
        }
    }

    private static Connection connect(SandboxServer server) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + server.port() + "/?allowPublicKeyRetrieval=true",
                MySqlFixture.USER,
                MySqlFixture.PASSWORD);
    }

    private static WriterSessions leader(long epoch) {
        WriterSessions sessions = new WriterSessions();
        sessions.followLeadership(() -> OptionalLong.of(epoch));
        return sessions;
    }

    private static SessionCommands commands(Connection connection, boolean hasLocks) throws SQLException {
        long id = run(connection, "SELECT CONNECTION_ID() AS id").getFirst().numberOrZero("id");
        return new SessionCommands(new Session() {
            @Override
            public long id() {
                return id;
            }

            @Override
            public List<Row> query(String sql) throws SQLException {
                if (!hasLocks && sql.contains("GET_LOCK")) {
                    throw new SQLException("GET_LOCK in cluster (WSREP_ON=ON)", "42000", 1235);
                }
                return run(connection, sql);
            }

            @Override
            public List<List<Row>> queryAll(List<String> statements) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void streamBinlogEvents(String file, long position, Predicate<RawEvent> reader) {
                throw new UnsupportedOperationException();
            }
        });
    }

    private static List<Row> run(Connection connection, String sql) throws SQLException {
        List<Row> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.execute(sql) ? statement.getResultSet() : null) {
            while (result != null && result.next()) {
                String[] cells = new String[2 * result.getMetaData().getColumnCount()];
                for (int column = 1; column <= cells.length / 2; column++) {
                    cells[2 * column - 2] =
                            result.getMetaData().getColumnLabel(column).toLowerCase(Locale.ROOT);
                    cells[2 * column - 1] = result.getString(column);
                }
                rows.add(Row.of(cells));
            }
        }
        return rows;
    }
}
