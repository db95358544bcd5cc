package io.quorate.app.soak;

import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A logical backup of the primary's rows with their GTIDs, from which a server is rebuilt.
 *
 * @param executedGtids in the format of {@link GtidHistories#executedOn}
 * @param position the primary's GTID position; restored as {@code gtid_slave_pos} on MariaDB
 * @param revisionByRowId the revision of each row
 */
record LogicalBackup(String executedGtids, String position, Map<Long, Integer> revisionByRowId) {

    static LogicalBackup of(SandboxServer primary, GtidHistories gtidHistories) {
        try (Connection connection = primary.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("FLUSH TABLES WITH READ LOCK");
            return new LogicalBackup(
                    gtidHistories.executedOn(primary),
                    primary.replication().position(),
                    Application.revisionByRowId(primary));
        } catch (SQLException e) {
            throw new IllegalStateException(primary + " cannot be backed up: " + e.getMessage(), e);
        }
    }

    /** Replaces the server's data and GTID history, and makes it a replica of the source. */
    void rebuildAsReplica(SandboxServer server, SandboxServer source, ChannelSpec channel) {
        restore(server);
        server.replication().replaceChannel(source, channel);
        SandboxTopology.awaitReplicating(server, SoakEnvironment.TIMEOUT);
    }

    /** Replaces the server's data and GTID history. It keeps its {@code server_id}, and replication stays stopped. */
    void restore(SandboxServer server) {
        boolean isMariaDb = server.distribution().isMariaDb();
        server.replication().stop();
        List<String> statements = new ArrayList<>(List.of("SET SESSION sql_log_bin = 0"));
        if (!isMariaDb) {
            statements.add("SET GLOBAL super_read_only = 0");
        }
        statements.add("DELETE FROM " + Application.TABLE);
        statements.add(revisionByRowId.entrySet().stream()
                .map(row -> row.getKey() + ", " + row.getValue())
                .collect(Collectors.joining("), (", "INSERT INTO " + Application.TABLE + " VALUES (", ")")));
        statements.add(BinaryLogs.resetStatement(server));
        statements.addAll(
                isMariaDb
                        ? List.of(
                                "SET GLOBAL gtid_binlog_state = '" + executedGtids + "'",
                                "SET GLOBAL gtid_slave_pos = '" + position + "'")
                        : List.of(
                                "SET GLOBAL gtid_purged = '" + executedGtids + "'", "SET GLOBAL super_read_only = 1"));
        Sql.execute(server, statements.toArray(String[]::new));
    }
}
