package io.quorate.adapters.mysql.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.Reversibility;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A real server with an application's session, and with a topology account that has only the grants of a rewind. */
final class RewoundServer implements AutoCloseable {

    private final MySqlFixture fixture = new MySqlFixture();
    private Connection application;
    final SandboxServer server;
    final ServerWriter gateway;

    RewoundServer(ServerDistribution distribution) throws SQLException, ServerException {
        fixture.assumeAvailable(distribution);
        server = fixture.sandbox().start(ServerSpec.of(distribution).with("default-time-zone=+05:30"));
        connect();
        gateway = MySqlFixture.operationsGateway(server.key());
        ServerVersion version = gateway.probe().version();
        for (String account : topologyAccounts()) {
            execute("REVOKE ALL PRIVILEGES, GRANT OPTION FROM " + account);
            for (ServerGrant grant : ServerGrant.of(Set.of(ServerGrant.Feature.CORE, ServerGrant.Feature.REWIND))) {
                for (String clause : ServerGrant.Privilege.clauses(grant.privileges(version, grant.scope()))) {
                    execute("GRANT " + clause + " TO " + account);
                }
            }
        }
        gateway.close();
    }

    private void connect() throws SQLException {
        application = server.connect();
        execute("SET NAMES utf8mb4", "SET SESSION sql_mode = ''");
    }

    List<String> topologyAccounts() throws SQLException {
        return column("SELECT host FROM mysql.user WHERE user = 'quorate'").stream()
                .map(host -> "'quorate'@" + SqlText.quote(host))
                .toList();
    }

    void crash() throws SQLException {
        server.kill();
        server.start();
        connect();
    }

    boolean isMariaDb() {
        return server.distribution().isMariaDb();
    }

    boolean logsCascades() {
        return !isMariaDb() && server.version() >= 90_600;
    }

    /** Makes the server writable, and gives the application an empty schema. */
    void reset() throws SQLException {
        execute("SET GLOBAL read_only = 0", "DROP DATABASE IF EXISTS app", "CREATE DATABASE app", "USE app");
    }

    void execute(String... statements) throws SQLException {
        try (Statement statement = application.createStatement()) {
            statement.setEscapeProcessing(false);
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    GtidSet executed() throws ServerException {
        return gateway.readStatus().executed().orElseThrow();
    }

    Reversibility assess(GtidSet elsewhere) throws SQLException, ServerException {
        return assess(elsewhere, Optional.empty());
    }

    Reversibility assess(GtidSet elsewhere, Optional<BinlogCoordinates> hint) throws SQLException, ServerException {
        execute("SET GLOBAL " + (isMariaDb() ? "read_only" : "super_read_only") + " = 1");
        return gateway.rewinding().assess(executed(), elsewhere, hint);
    }

    /** Runs all steps of a rewind. Returns its obstacle, if there is one. */
    Optional<Irreversible> rewindTo(GtidSet elsewhere) throws SQLException, ServerException {
        Reversibility result = assess(elsewhere);
        if (!(result instanceof Reversal reversal)) {
            return Optional.of((Irreversible) result);
        }
        Optional<Irreversible> obstacle = gateway.rewinding().undo(reversal, TestPermits.CLEAR);
        assertThat(column("SELECT @@global." + (isMariaDb() ? "read_only" : "super_read_only") + " + 0"))
                .containsExactly("1");
        if (obstacle.isEmpty()) {
            gateway.rewinding().resetBinaryLogs(reversal);
            assertThat(gateway.rewinding().restoreGtids(reversal.target())).isTrue();
        }
        return obstacle;
    }

    /** A digest of each row of each table, with its invisible and generated columns. Also checks the indexes. */
    SortedMap<String, List<String>> checksums() throws SQLException {
        SortedMap<String, List<String>> tables = new TreeMap<>();
        for (String table : column("SHOW TABLES FROM app")) {
            String name = "app." + SqlText.identifier(table);
            String values = rows("SHOW COLUMNS FROM " + name).stream()
                    .map(column -> "IFNULL(MD5(HEX(CAST(" + SqlText.identifier(column.get(0))
                            + (column.get(1).matches("(float|double).*") ? " + 0e0" : "") + " AS BINARY))), 'NULL')")
                    .map(value -> server.version() >= 90_000 && !isMariaDb() ? value.replace("MD5(", "CRC32(") : value)
                    .collect(Collectors.joining(", "));
            tables.put(table, column("SELECT CONCAT_WS(' ', " + values + ") FROM " + name + " ORDER BY 1"));
            assertThat(rows("CHECK TABLE " + name))
                    .allSatisfy(row -> assertThat(row.get(3)).isEqualTo("OK"));
        }
        return tables;
    }

    List<String> column(String query) throws SQLException {
        return rows(query).stream().map(row -> row.get(0)).toList();
    }

    private List<List<String>> rows(String query) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        try (Statement statement = application.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            while (result.next()) {
                List<String> row = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(result.getString(i));
                }
                rows.add(row);
            }
        }
        return rows;
    }

    @Override
    public void close() throws SQLException {
        try (fixture;
                gateway) {
            application.close();
        }
    }
}
