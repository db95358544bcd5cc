package io.quorate.adapters.mysql.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.NativeSession;
import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.protocol.a.NativePacketPayload;
import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the results of a shrunk connection with those that JDBC gives on an ordinary one. */
class TextProtocolIT {

    private static final List<String> QUERIES = List.of(
            "SELECT * FROM d.t",
            "SELECT * FROM d.t WHERE 0",
            "SELECT '' AS first_is_empty, 18446744073709551615 AS Big, 'größe' AS `größe`",
            "SELECT REPEAT('x', 300) AS a, REPEAT('y', 70000) AS b, '" + "z".repeat(40_000) + "' AS c",
            "SHOW GLOBAL VARIABLES LIKE 'r%'",
            "SELECT 1 AS " + "n".repeat(253) + ", 2 AS after_long_name",
            "SHOW GRANTS");

    @ParameterizedTest
    @EnumSource
    void agreesWithJdbc(ServerDistribution distribution) throws Exception {
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(distribution);
            try (SandboxTopology topology =
                            fixture.sandbox().topology(distribution).replicas(0).start();
                    Connection reference = connect(topology.primary());
                    Statement statement = reference.createStatement();
                    JdbcConnection shrunk = connect(topology.primary()).unwrap(JdbcConnection.class)) {
                DriverMemory.shrink(shrunk);
                NativeSession session = (NativeSession) shrunk.getSession();
                assertThat(TextProtocol.run(session, """
                        CREATE DATABASE d;
                        CREATE TABLE d.t (l TEXT CHARSET latin1, u TEXT CHARSET utf8mb4, v VARBINARY(9), b BIT(1), w BIT(16),
                                          f BOOL, n DECIMAL(5, 2), z INT ZEROFILL, t DATETIME, e ENUM('a', 'b'));
                        INSERT INTO d.t VALUES ('é€', '東京😀', 'é', 1, 258, 1, -1.5, 7, '2020-01-02 03:04:05', 'b');
                        INSERT INTO d.t VALUES ()""")).hasSize(4).allMatch(List::isEmpty);

                assertErrorCode(session, "SELEKT", 1064);
                assertErrorCode(session, "SELECT 1; SELECT * FROM d.missing; SELECT 2", 1146);
                assertErrorCode(session, "SELECT (SELECT 1 FROM d.t AS i WHERE o.f IS NULL) FROM d.t AS o", 1242);

                List<List<Row>> results = TextProtocol.run(session, String.join(";", QUERIES));
                assertThat(results).hasSameSizeAs(QUERIES);
                for (int i = 0; i < QUERIES.size(); i++) {
                    assertSameRows(results.get(i), statement.executeQuery(QUERIES.get(i)));
                }

                TextProtocol.run(session, "BEGIN; SELECT * FROM d.t");
                assertThat(session.getServerSession().inTransactionOnServer()).isTrue();
            }
        }
    }

    @Test
    void readsTheShortRowOfAReplicaWithoutUuid() throws Exception {
        // COM_REGISTER_SLAVE: server ID 7, host "h", no user or password, port 9, rank 0 and source ID 0.
        byte[] register = {0x15, 7, 0, 0, 0, 1, 'h', 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 0};
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(ServerDistribution.MYSQL_5_7);
            try (SandboxTopology topology = fixture.sandbox()
                            .topology(ServerDistribution.MYSQL_5_7)
                            .replicas(0)
                            .start();
                    JdbcConnection connection = connect(topology.primary()).unwrap(JdbcConnection.class)) {
                NativeSession session = (NativeSession) connection.getSession();
                NativePacketPayload request = new NativePacketPayload(register);
                request.setPosition(register.length);
                session.getProtocol().sendCommand(request, false, 0);

                Row replica =
                        TextProtocol.run(session, "SHOW SLAVE HOSTS").get(0).get(0);

                assertThat(replica.text("host")).contains("h");
                assertThat(replica.text("port")).contains("9");
                assertThat(replica.text("slave_uuid")).isEmpty();
            }
        }
    }

    private static void assertErrorCode(NativeSession session, String sql, int code) {
        assertThatThrownBy(() -> TextProtocol.run(session, sql))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(code));
    }

    private static void assertSameRows(List<Row> rows, ResultSet expected) throws SQLException {
        for (Row row : rows) {
            assertThat(expected.next()).isTrue();
            for (int i = 1; i <= expected.getMetaData().getColumnCount(); i++) {
                String name = expected.getMetaData().getColumnLabel(i).toLowerCase(Locale.ROOT);
                assertThat(row.text(name)).as(name).isEqualTo(Optional.ofNullable(expected.getString(i)));
            }
        }
        assertThat(expected.next()).isFalse();
    }

    private static Connection connect(SandboxServer server) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://" + server.key() + "/?user=root&sslMode=DISABLED"
                        + "&allowPublicKeyRetrieval=true&allowMultiQueries=true&characterEncoding=UTF-8&useLocalSessionState=true");
    }
}
