package io.quorate.app.cluster;

import io.quorate.app.ProxiedLoad;
import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stands in for the restore of a MariaDB server from a backup. It works only for a former primary whose errant transactions are
 * inserts of a {@link ProxiedLoad} or write probes.
 */
final class MariaDbRewind {

    private MariaDbRewind() {}

    static void run(SandboxServer formerPrimary, SandboxServer primary) throws SQLException {
        Set<Long> errantRows = rows(formerPrimary);
        errantRows.removeAll(rows(primary));
        String serverId = formerPrimary.queryOne("SELECT @@server_id").orElseThrow();
        String common = Stream.of(primary.queryOne("SELECT @@gtid_binlog_state")
                        .orElseThrow()
                        .split(","))
                .filter(gtid -> gtid.contains("-" + serverId + "-"))
                .findFirst()
                .orElseThrow();
        String state = Stream.concat(
                        Stream.of(formerPrimary
                                        .queryOne("SELECT @@gtid_binlog_state")
                                        .orElseThrow()
                                        .split(","))
                                .filter(gtid -> !gtid.contains("-" + serverId + "-")),
                        Stream.of(common))
                .collect(Collectors.joining(","));
        try (Connection connection = formerPrimary.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("SET SESSION sql_log_bin = 0");
            for (long row : errantRows) {
                statement.execute("DELETE FROM " + ProxiedLoad.TABLE + " WHERE n = " + row);
            }
            statement.execute("RESET MASTER");
            statement.execute("SET GLOBAL gtid_binlog_state = '" + state + "'");
            statement.execute("SET GLOBAL gtid_slave_pos = '" + common + "'");
        }
    }

    private static Set<Long> rows(SandboxServer server) throws SQLException {
        Set<Long> numbers = new HashSet<>();
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT n FROM " + ProxiedLoad.TABLE)) {
            while (rows.next()) {
                numbers.add(rows.getLong(1));
            }
        }
        return numbers;
    }
}
