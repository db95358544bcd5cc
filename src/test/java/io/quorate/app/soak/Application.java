package io.quorate.app.soak;

import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A simulated application with one client per server. Each client keeps trying to insert numbered rows, and records
 * which server acknowledged which row and when. The account cannot bypass {@code read_only}.
 *
 * <p>With {@link #enableUpdates}, each row is also updated by two later transactions and then never again. A
 * transaction that a replica skips or replays therefore leaves a difference that no later write hides.
 */
final class Application implements AutoCloseable {

    static final String TABLE = "shop.entries";

    private static final String ACCOUNT = "shop";

    /** The SQLSTATE class of connection errors. The driver does not always mark the connection as closed after them. */
    private static final String CONNECTION_ERROR_CLASS = "08";

    private static final long NO_ROW = 0;

    private static final Duration RECONNECT_DELAY = Duration.ofMillis(50);

    private final Duration writeInterval;
    private final AtomicLong rowIds = new AtomicLong();
    private final List<Acknowledgement> acknowledgements = new ArrayList<>();
    private final Map<SandboxServer, String> lastErrors = new ConcurrentHashMap<>();
    private volatile boolean isStopped;
    private volatile boolean isUpdateEnabled;
    private volatile boolean usesSeveralDomains;

    private Application(List<SandboxServer> servers, Duration writeInterval) {
        this.writeInterval = writeInterval;
        for (SandboxServer server : servers) {
            Thread client = new Thread(() -> runClient(server), "application-" + server.port());
            client.setDaemon(true);
            client.start();
        }
    }

    /** The times are {@link System#nanoTime()} values. */
    record Acknowledgement(long row, SandboxServer server, long sentAt, long acknowledgedAt) {}

    /** Creates the table and the account. The replicas must have applied them before the application starts. */
    static void prepare(SandboxServer primary) {
        primary.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE " + TABLE + " (id BIGINT PRIMARY KEY, revision INT NOT NULL)",
                "CREATE USER '" + ACCOUNT + "'@'%' IDENTIFIED BY '" + ACCOUNT + "'",
                "GRANT SELECT, INSERT, UPDATE ON shop.* TO '" + ACCOUNT + "'@'%'");
        if (primary.distribution().isMariaDb()) {
            // For SET gtid_domain_id.
            primary.execute("GRANT BINLOG REPLAY ON *.* TO '" + ACCOUNT + "'@'%'");
        }
    }

    /**
     * MariaDB only. Inserts a row and updates it twice: in a GTID domain that has no other writes, then in domain 0.
     * If a replica replays the first update, the row reverts to revision 1, which the table comparison detects.
     */
    static void updateInIdleDomain(SandboxServer primary, int round) {
        String whereClause = " WHERE id = " + -round;
        Sql.execute(
                primary,
                "INSERT INTO " + TABLE + " VALUES (" + -round + ", 0)",
                "SET SESSION gtid_domain_id = 2",
                "UPDATE " + TABLE + " SET revision = 1" + whereClause,
                "SET SESSION gtid_domain_id = 0",
                "UPDATE " + TABLE + " SET revision = 2" + whereClause);
    }

    void enableUpdates() {
        isUpdateEnabled = true;
    }

    /** MariaDB: whether every second update is written in GTID domain 1. */
    void setUsesSeveralDomains(boolean isEnabled) {
        usesSeveralDomains = isEnabled;
    }

    /** @param writeInterval how long each client pauses after a row; doubled after a refused row */
    static Application start(List<SandboxServer> servers, Duration writeInterval) {
        return new Application(servers, writeInterval);
    }

    private void runClient(SandboxServer server) {
        while (!isStopped) {
            try (Connection connection = DriverManager.getConnection(
                            "jdbc:mysql://" + server.key() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true"
                                    + "&connectTimeout=1000&socketTimeout=2000",
                            ACCOUNT,
                            ACCOUNT);
                    Statement statement = connection.createStatement()) {
                statement.execute(Sql.PLAIN_SESSION);
                long previousRow = NO_ROW;
                for (int iteration = 0; !isStopped; iteration++) {
                    long row = insert(statement, server);
                    if (row != NO_ROW && isUpdateEnabled) {
                        update(statement, server, row, previousRow, usesSeveralDomains && iteration % 2 == 0);
                    }
                    previousRow = row;
                    LockSupport.parkNanos(writeInterval.toNanos() * (row == NO_ROW ? 2 : 1));
                }
            } catch (SQLException connectionError) {
                lastErrors.put(server, "no connection");
                LockSupport.parkNanos(Math.max(RECONNECT_DELAY.toNanos(), 5 * writeInterval.toNanos()));
            }
        }
    }

    /**
     * Each attempt uses a new ID, so a row with an unknown outcome is never retried.
     *
     * @return the new row, or {@link #NO_ROW} if the server refused it
     * @throws SQLException if the connection is lost
     */
    private long insert(Statement statement, SandboxServer server) throws SQLException {
        long row = rowIds.incrementAndGet();
        long sentAt = System.nanoTime();
        if (!execute(statement, server, "INSERT INTO " + TABLE + " VALUES (" + row + ", 0)")) {
            return NO_ROW;
        }
        synchronized (acknowledgements) {
            acknowledgements.add(new Acknowledgement(row, server, sentAt, System.nanoTime()));
        }
        return row;
    }

    private void update(Statement statement, SandboxServer server, long row, long previousRow, boolean isInOtherDomain)
            throws SQLException {
        if (isInOtherDomain) {
            statement.execute("SET SESSION gtid_domain_id = 1");
        }
        execute(
                statement,
                server,
                "UPDATE " + TABLE + " SET revision = revision + 1 WHERE id IN (" + previousRow + ", " + row + ")");
        if (isInOtherDomain) {
            statement.execute("SET SESSION gtid_domain_id = 0");
        }
    }

    /** Whether the server accepted the statement. */
    private boolean execute(Statement statement, SandboxServer server, String sql) throws SQLException {
        try {
            statement.execute(sql);
            return true;
        } catch (SQLException statementError) {
            if (String.valueOf(statementError.getSQLState()).startsWith(CONNECTION_ERROR_CLASS)) {
                throw statementError;
            }
            lastErrors.put(server, String.valueOf(statementError.getMessage()));
            return false;
        }
    }

    /** The last error of each server's client, for failure messages. */
    String lastErrors() {
        return lastErrors.toString();
    }

    /** The rows acknowledged after this {@link System#nanoTime()} value, in order. */
    List<Acknowledgement> acknowledgedSince(long sinceNanos) {
        synchronized (acknowledgements) {
            int from = acknowledgements.size();
            while (from > 0 && acknowledgements.get(from - 1).acknowledgedAt() - sinceNanos > 0) {
                from--;
            }
            return List.copyOf(acknowledgements.subList(from, acknowledgements.size()));
        }
    }

    /** Whether this server has acknowledged a row after this moment. */
    boolean hasWriteAcknowledgedBy(SandboxServer server, long sinceNanos) {
        return acknowledgedSince(sinceNanos).stream()
                .anyMatch(acknowledgement -> acknowledgement.server().equals(server));
    }

    /** The longest time without an acknowledgement, from the given time to the last row. */
    Duration longestGap(long sinceNanos) {
        long longestNanos = 0;
        long previousAcknowledgedAt = sinceNanos;
        for (Acknowledgement acknowledgement : acknowledgedSince(sinceNanos)) {
            longestNanos = Math.max(longestNanos, acknowledgement.acknowledgedAt() - previousAcknowledgedAt);
            previousAcknowledgedAt = acknowledgement.acknowledgedAt();
        }
        return Duration.ofNanos(longestNanos);
    }

    /** The given rows that the server lacks. */
    static List<Acknowledgement> rowsMissingOn(List<Acknowledgement> rows, SandboxServer server) {
        Set<Long> existingRows = revisionByRowId(server).keySet();
        return rows.stream()
                .filter(acknowledgement -> !existingRows.contains(acknowledgement.row()))
                .toList();
    }

    /** The contents of the table on this server: the revision of each row. */
    static SortedMap<Long, Integer> revisionByRowId(SandboxServer server) {
        SortedMap<Long, Integer> revisions = new TreeMap<>();
        Sql.query(server, "SELECT id, revision FROM " + TABLE, row -> Map.entry(row.getLong(1), row.getInt(2)))
                .forEach(row -> revisions.put(row.getKey(), row.getValue()));
        return revisions;
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
