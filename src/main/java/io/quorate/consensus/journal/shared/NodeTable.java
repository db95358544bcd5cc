package io.quorate.consensus.journal.shared;

import io.quorate.consensus.journal.mysql.MysqlTables;
import io.quorate.consensus.journal.mysql.OtherWriters;
import io.quorate.consensus.journal.store.Session;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** The statements on {@code journal_node}, which holds each process's heartbeat. Leader election does not use it. */
public final class NodeTable {

    /**
     * One Quorate process.
     *
     * @param token a random ID that is new at each start
     * @param uri where other nodes reach the process's API; empty when unknown
     * @param logFormat the newest log format that the process can read
     */
    public record Identity(String token, String name, String uri, String version, int logFormat) {}

    /**
     * The latest heartbeat of a process.
     *
     * @param age the time since the heartbeat, by the backend's clock
     * @param problems the codes of the health checks that the node fails, separated by commas
     */
    public record Heartbeat(Identity node, long appliedIndex, Duration age, String problems) {
        public boolean isActive() {
            return age.toSeconds() <= OtherWriters.NODE_ACTIVE_SECONDS;
        }
    }

    static final String CREATE =
            "CREATE TABLE IF NOT EXISTS journal_node (token VARCHAR(64) NOT NULL PRIMARY KEY, name TEXT NOT NULL,"
                    + " uri TEXT NOT NULL, version TEXT NOT NULL, log_format INT NOT NULL, applied_nr BIGINT NOT NULL,"
                    + " seen_at BIGINT NOT NULL)" + MysqlTables.OPTIONS;

    /**
     * A node appends this text and its failed health checks to the version column. This is compatible with older nodes,
     * because they only display that column.
     */
    private static final String FAILED_CHECKS_PREFIX = " failing:";

    private NodeTable() {}

    public static void writeHeartbeat(SharedStore store, Identity node, long appliedIndex, List<String> problems) {
        String version = node.version() + (problems.isEmpty() ? "" : FAILED_CHECKS_PREFIX + String.join(",", problems));
        store.update(
                "INSERT INTO journal_node VALUES (?, ?, ?, ?, ?, ?, UNIX_TIMESTAMP()) ON DUPLICATE KEY UPDATE version = ?, applied_nr = ?, seen_at = UNIX_TIMESTAMP()",
                node.token(),
                node.name(),
                node.uri(),
                version,
                node.logFormat(),
                appliedIndex,
                version,
                appliedIndex);
    }

    /** Sorted by name, then newest first. */
    public static List<Heartbeat> read(Session session) throws SQLException {
        return session.query(
                "SELECT token, name, uri, version, log_format, applied_nr, seen_at, UNIX_TIMESTAMP() FROM journal_node ORDER BY name, seen_at DESC",
                NodeTable::heartbeat);
    }

    private static Heartbeat heartbeat(ResultSet row) throws SQLException {
        String[] version = row.getString(4).split(FAILED_CHECKS_PREFIX, 2);
        return new Heartbeat(
                new Identity(row.getString(1), row.getString(2), row.getString(3), version[0], row.getInt(5)),
                row.getLong(6),
                // Use the absolute value, because a heartbeat lies in the future if the backend's clock was set back
                // after it was written.
                Duration.ofSeconds(Math.abs(row.getLong(8) - row.getLong(7))),
                version.length > 1 ? version[1] : "");
    }

    public static void remove(SharedStore store, String token) {
        store.update("DELETE FROM journal_request WHERE sender = ?", token);
        store.update("DELETE FROM journal_node WHERE token = ?", token);
    }
}
