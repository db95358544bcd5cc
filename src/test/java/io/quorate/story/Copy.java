package io.quorate.story;

import io.quorate.sandbox.ReplicationLink;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A consistent copy of the primary's rows with their GTIDs, from which a diverged or incomplete server is rebuilt.
 *
 * @param history as {@link Transactions#of} gives it
 */
record Copy(String history, String position, Set<Long> rows) {

    static Copy of(SandboxServer primary) {
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("FLUSH TABLES WITH READ LOCK");
            return new Copy(Transactions.of(primary), primary.replication().position(), Application.rows(primary));
        } catch (SQLException e) {
            throw new IllegalStateException(primary + " cannot be copied: " + e.getMessage(), e);
        }
    }

    /** Replaces the server's data and GTID history, and makes it a replica of the source. */
    void onto(SandboxServer server, SandboxServer source, ReplicationLink link) {
        boolean isMariaDb = server.distribution().isMariaDb();
        server.replication().stop();
        List<String> statements = new ArrayList<>(List.of("SET SESSION sql_log_bin = 0"));
        if (!isMariaDb) {
            statements.add("SET GLOBAL super_read_only = 0");
        }
        statements.add("DELETE FROM " + Application.TABLE);
        statements.add(rows.stream()
                .map(String::valueOf)
                .collect(Collectors.joining("), (", "INSERT INTO " + Application.TABLE + " VALUES (", ")")));
        statements.addAll(
                isMariaDb
                        ? List.of(
                                "RESET MASTER",
                                "SET GLOBAL gtid_binlog_state = '" + history + "'",
                                "SET GLOBAL gtid_slave_pos = '" + position + "'")
                        : List.of(
                                server.version() >= 80_400 ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER",
                                "SET GLOBAL gtid_purged = '" + history + "'",
                                "SET GLOBAL super_read_only = 1"));
        server.execute(statements.toArray(String[]::new));
        server.replication().replaceChannel(source, link);
        SandboxTopology.awaitReplicating(server, Scene.PATIENCE);
    }
}
