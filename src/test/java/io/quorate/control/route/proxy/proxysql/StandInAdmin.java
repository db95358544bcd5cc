package io.quorate.control.route.proxy.proxysql;

import io.quorate.model.InstanceKey;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The SQL side of the ProxySQL stand-in, modelled on ProxySQL 2.7. As in {@code ProxySQL_Admin.cpp}, a few commands are
 * matched as text and everything else goes to SQLite, which rejects {@code @@} variables and other MySQL syntax. The
 * tables {@code runtime_mysql_servers} and {@code stats_mysql_connection_pool} are copies of the routing state that are
 * refreshed when a query names them, so writing to them has no effect. No client traffic is carried.
 */
final class StandInAdmin implements AutoCloseable {

    /** No columns means an OK packet. */
    record Result(List<String> columns, List<List<String>> rows) {
        static final Result OK = new Result(List.of(), List.of());
    }

    private static final String SERVER_COLUMNS = """
            (hostgroup_id INT NOT NULL DEFAULT 0 CHECK (hostgroup_id >= 0),
             hostname VARCHAR NOT NULL,
             port INT NOT NULL DEFAULT 3306 CHECK (port BETWEEN 0 AND 65535),
             gtid_port INT NOT NULL DEFAULT 0 CHECK (gtid_port = 0 OR gtid_port <> port),
             status VARCHAR NOT NULL DEFAULT 'ONLINE'
                 CHECK (UPPER(status) IN ('ONLINE', 'SHUNNED', 'OFFLINE_SOFT', 'OFFLINE_HARD')),
             weight INT NOT NULL DEFAULT 1 CHECK (weight BETWEEN 0 AND 10000000),
             compression INT NOT NULL DEFAULT 0 CHECK (compression IN (0, 1)),
             max_connections INT NOT NULL DEFAULT 1000 CHECK (max_connections >= 0),
             max_replication_lag INT NOT NULL DEFAULT 0 CHECK (max_replication_lag >= 0),
             use_ssl INT NOT NULL DEFAULT 0 CHECK (use_ssl IN (0, 1)),
             max_latency_ms INT NOT NULL DEFAULT 0 CHECK (max_latency_ms >= 0),
             comment VARCHAR NOT NULL DEFAULT '',
             PRIMARY KEY (hostgroup_id, hostname, port))""";
    private static final String PAIR_COLUMNS =
            "(writer_hostgroup INT NOT NULL PRIMARY KEY, reader_hostgroup INT NOT NULL UNIQUE"
                    + " CHECK (reader_hostgroup <> writer_hostgroup), ";

    /** ProxySQL answers these with OK and does nothing, so a rollback undoes nothing. */
    private static final List<String> IGNORED_PREFIXES = List.of(
            "BEGIN",
            "START TRANSACTION",
            "COMMIT",
            "ROLLBACK",
            "SET NAMES",
            "SET CHARACTER_SET_RESULTS",
            "SET AUTOCOMMIT");

    private final Connection sqlite = DriverManager.getConnection("jdbc:sqlite::memory:");
    private final List<String> changes = new ArrayList<>();

    StandInAdmin() throws SQLException {
        run("ATTACH ':memory:' AS disk", "ATTACH ':memory:' AS stats", "ATTACH ':memory:' AS routing");
        for (String table :
                List.of("mysql_servers", "runtime_mysql_servers", "disk.mysql_servers", "routing.servers")) {
            run("CREATE TABLE " + table + SERVER_COLUMNS);
        }
        for (String table : List.of("mysql_replication_hostgroups", "routing.pairs")) {
            run("CREATE TABLE " + table + PAIR_COLUMNS + "check_type VARCHAR NOT NULL DEFAULT 'read_only',"
                    + " comment VARCHAR NOT NULL DEFAULT '')");
        }
        for (String table : List.of("mysql_group_replication_hostgroups", "mysql_galera_hostgroups")) {
            run("CREATE TABLE " + table + PAIR_COLUMNS + "backup_writer_hostgroup INT NOT NULL,"
                    + " offline_hostgroup INT NOT NULL, active INT NOT NULL DEFAULT 1)");
        }
        run(
                "CREATE TABLE runtime_global_variables (variable_name VARCHAR PRIMARY KEY, variable_value VARCHAR)",
                "INSERT INTO runtime_global_variables VALUES ('mysql-auto_increment_delay_multiplex', '5')",
                "CREATE TABLE routing.used (hostgroup_id INT, hostname VARCHAR, port INT)",
                "CREATE TABLE stats.stats_mysql_connection_pool"
                        + " (hostgroup INT, srv_host VARCHAR, srv_port INT, status VARCHAR, ConnUsed INT)");
    }

    synchronized Result execute(String sql) throws SQLException {
        String command = sql.strip().replaceAll("\\s+", " ").toUpperCase(Locale.ROOT);
        if (IGNORED_PREFIXES.stream().anyMatch(command::startsWith)) {
            return Result.OK;
        }
        if (command.startsWith("SET ")) {
            throw new SQLException("ERROR: Unknown global variable");
        }
        if (!command.startsWith("SELECT")) {
            changes.add(sql);
        }
        switch (command) {
            case ServerTables.LOAD -> load();
            case ServerTables.SAVE -> copy("main.mysql_servers", "disk.mysql_servers");
            case "LOAD MYSQL SERVERS FROM DISK" -> copy("disk.mysql_servers", "main.mysql_servers");
            default -> {
                refreshCopies(sql);
                return query(sql);
            }
        }
        return Result.OK;
    }

    private void load() throws SQLException {
        copy("main.mysql_servers", "routing.servers");
        copy("mysql_replication_hostgroups", "routing.pairs");
        run("UPDATE routing.servers SET status = UPPER(status)");
    }

    private void refreshCopies(String sql) throws SQLException {
        run("DELETE FROM routing.servers WHERE status = 'OFFLINE_HARD'"
                + " AND (hostgroup_id, hostname, port) NOT IN (SELECT * FROM routing.used)");
        if (sql.contains("runtime_mysql_servers")) {
            copy("routing.servers", "runtime_mysql_servers");
        }
        if (sql.contains("stats_mysql_connection_pool")) {
            copy(
                    "(SELECT hostgroup_id, hostname, port, status, COUNT(u.rowid) FROM routing.servers LEFT JOIN"
                            + " routing.used u USING (hostgroup_id, hostname, port) GROUP BY 1, 2, 3)",
                    "stats_mysql_connection_pool");
        }
    }

    /** Stands for a client that is inside a transaction on the server. */
    synchronized void useConnection(int hostgroup, InstanceKey server) throws SQLException {
        try (PreparedStatement insert = sqlite.prepareStatement("INSERT INTO routing.used VALUES (?, ?, ?)")) {
            insert.setInt(1, hostgroup);
            insert.setString(2, server.host());
            insert.setInt(3, server.port());
            insert.execute();
        }
    }

    synchronized void endConnections() throws SQLException {
        run("DELETE FROM routing.used");
    }

    /**
     * One {@code read_only} check of ProxySQL's monitor, as in {@code read_only_action_v2} with the default
     * {@code mysql-monitor_writer_is_also_reader}. It changes only the routing state, and skips offline servers.
     */
    synchronized void monitorFinds(InstanceKey server, boolean isReadOnly) throws SQLException {
        String isServer = "hostname = '" + server.host() + "' AND port = " + server.port();
        for (List<String> pair : query("SELECT writer_hostgroup, reader_hostgroup FROM routing.pairs JOIN"
                        + " routing.servers ON hostgroup_id IN (writer_hostgroup, reader_hostgroup) WHERE " + isServer
                        + " AND status NOT LIKE 'OFFLINE%' GROUP BY 1")
                .rows()) {
            String from = pair.get(isReadOnly ? 0 : 1);
            String to = pair.get(isReadOnly ? 1 : 0);
            run(
                    "DELETE FROM routing.servers WHERE status = 'OFFLINE_HARD' AND " + isServer,
                    "INSERT OR IGNORE INTO routing.servers SELECT " + to + ", hostname, port, gtid_port, status,"
                            + " weight, compression, max_connections, max_replication_lag, use_ssl, max_latency_ms,"
                            + " comment FROM routing.servers WHERE hostgroup_id = " + from + " AND " + isServer);
            if (isReadOnly) {
                run("DELETE FROM routing.servers WHERE hostgroup_id = " + from + " AND " + isServer);
            }
        }
    }

    /** What ProxySQL does with a server after connection errors. */
    synchronized void shun(InstanceKey server) throws SQLException {
        run("UPDATE routing.servers SET status = 'SHUNNED' WHERE status = 'ONLINE' AND hostname = '" + server.host()
                + "' AND port = " + server.port());
    }

    /** Returns and forgets the commands other than queries. */
    synchronized List<String> takeChanges() {
        List<String> taken = List.copyOf(changes);
        changes.clear();
        return taken;
    }

    private void copy(String from, String to) throws SQLException {
        run("DELETE FROM " + to, "INSERT INTO " + to + " SELECT * FROM " + from);
    }

    private void run(String... statements) throws SQLException {
        for (String sql : statements) {
            query(sql);
        }
    }

    /** Like ProxySQL, runs only the first statement of the text. */
    private Result query(String sql) throws SQLException {
        try (Statement statement = sqlite.createStatement()) {
            if (!statement.execute(sql)) {
                return Result.OK;
            }
            ResultSet result = statement.getResultSet();
            List<String> columns = new ArrayList<>();
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                columns.add(result.getMetaData().getColumnLabel(i));
            }
            List<List<String>> rows = new ArrayList<>();
            while (result.next()) {
                List<String> row = new ArrayList<>();
                for (int i = 1; i <= columns.size(); i++) {
                    row.add(result.getString(i));
                }
                rows.add(row);
            }
            return new Result(columns, rows);
        }
    }

    @Override
    public synchronized void close() throws SQLException {
        sqlite.close();
    }
}
