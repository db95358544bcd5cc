package io.quorate.adapters.mysql.dialect;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationFilter;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the SQL text for one flavor and version range; sends nothing. A query that has several variants is returned as
 * a list, most likely variant first. The caller tries the next variant if the server does not know the syntax.
 *
 * <p>Sources: "Replication Statements" in the MySQL 5.7, 8.0 and 8.4 manuals and in the MariaDB manual.
 */
public sealed interface Dialect permits MySqlDialect, MariaDbDialect {

    static Dialect of(ServerVersion version) {
        return version.isMariaDb() ? new MariaDbDialect() : MySqlDialect.of(version);
    }

    /** One row for each channel. */
    List<String> replicationStatus();

    /** One row with the current binary log position; no row if binary logging is off. */
    List<String> binlogPosition();

    /** One row for each connected replica. */
    List<String> replicaList();

    /** One row for each binlog dump thread, with the columns {@code host}, {@code user} and {@code id}. */
    List<String> dumpThreads(boolean hasPerformanceSchema);

    /** One row for each applier thread that waits for a lock or for disk space, with the column {@code state}. */
    List<String> waitingAppliers();

    /**
     * Builds the query for {@link #waitingAppliers}. It lists the states explicitly, because appliers that only wait
     * for each other also have states that begin with "Waiting for".
     */
    static String waitingAppliersQuery(String schema) {
        return "SELECT state FROM " + schema
                + ".processlist WHERE user = 'system user' AND (state LIKE 'Waiting for %lock'"
                + " OR state LIKE 'Waiting for semi-sync ACK%'"
                + " OR state IN ('Waiting for table flush', 'Waiting for disk space'))";
    }

    String stop(String channel, ReplicationThreads threads);

    String start(String channel, ReplicationThreads threads);

    /** Starts both threads; the SQL thread stops at these coordinates of the source's binary log. */
    String startUntil(String channel, BinlogCoordinates until);

    /** Starts both threads, which stop after these transactions. */
    String startUntilGtids(String channel, GtidSet until);

    String resetReplicaAll(String channel);

    String changeSource(String channel, SourceChange change);

    /** Switches a stopped channel to GTID positioning, and keeps its source and heartbeat period. */
    String useGtids(String channel);

    /** One row for each channel, with its name and its heartbeat period in seconds. */
    String heartbeats();

    String setDelay(String channel, long seconds);

    /** The returned statement contains the password. */
    String setCredentials(String channel, ReplicationCredentials credentials);

    /** @param options at least one */
    String setOptions(String channel, Map<ChannelOption, String> options);

    /** @param value as the replica status shows it; empty removes the filter */
    String setFilter(String channel, ReplicationFilter filter, String value);

    /** Lists up to {@code limit} events of a file. The channel matters only for relay logs. */
    String events(BinlogCoordinates from, String channel, int limit);

    String resetBinaryLogs();

    /** Makes the channel skip one event group at its next start. */
    List<String> skipNext(String channel);

    /**
     * One row for each failed worker of the channel, with the column {@code gtid}. The list is empty if the flavor has
     * no such query.
     */
    List<String> failingTransactions(String channel);

    /** A query that waits for the GTID set, and returns 0 if the set was executed in time. */
    String awaitExecuted(GtidSet set, Duration timeout);

    /**
     * A query that waits for the source's coordinates, and returns a non-negative number if they are reached in time.
     */
    String awaitPosition(String channel, String file, long position, Duration timeout);

    /** The dialect to try if the server rejects this dialect's syntax; empty if there is none. */
    Optional<Dialect> alternative();

    /** The thread option of {@code START} and {@code STOP}, with a leading space; empty for both threads. */
    static String threadOption(ReplicationThreads threads) {
        return switch (threads) {
            case BOTH -> "";
            case IO -> " IO_THREAD";
            case SQL -> " SQL_THREAD";
        };
    }

    /** Builds {@code EVENTS IN ... FROM ... LIMIT ...}, omitting {@code FROM} at the start of the file. */
    static String eventRange(BinlogCoordinates from, int limit) {
        String fromClause = from.position() <= 4 ? "" : " FROM " + from.position();
        return "EVENTS IN " + SqlText.quote(from.file()) + fromClause + " LIMIT " + limit;
    }

    /** The credential options of a {@code CHANGE} statement, each with the given prefix. Empty values are omitted. */
    static String credentialOptions(String prefix, ReplicationCredentials credentials) {
        StringBuilder text = new StringBuilder();
        appendAssignment(text, prefix + "USER", credentials.user());
        appendAssignment(text, prefix + "PASSWORD", credentials.password().reveal());
        appendAssignment(text, prefix + "SSL_CA", credentials.tlsCa());
        appendAssignment(text, prefix + "SSL_CERT", credentials.tlsCert());
        if (!credentials.tlsKey().isEmpty()) {
            text.append(", ").append(prefix).append("SSL = 1");
            appendAssignment(text, prefix + "SSL_KEY", credentials.tlsKey());
        }
        return text.toString();
    }

    private static void appendAssignment(StringBuilder text, String name, String value) {
        if (!value.isEmpty()) {
            text.append(text.isEmpty() ? "" : ", ").append(name).append(" = ").append(SqlText.quoteWithEscapes(value));
        }
    }

    /** Formats the timeout of a wait function. At least 1 ms, since 0 means no timeout. */
    static String formatTimeout(Duration limit) {
        long millis = Math.max(1, limit.toMillis());
        return "%d.%03d".formatted(millis / 1000, millis % 1000);
    }
}
