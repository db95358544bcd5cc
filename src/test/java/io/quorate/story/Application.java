package io.quorate.story;

import io.quorate.sandbox.SandboxServer;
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
 * An application that never gives up: it has a client at each server that inserts numbered rows as long as that server
 * lets it, and remembers who acknowledged which row when. Its account has no privilege that passes by {@code read_only}.
 *
 * <p>With {@link #enableUpdates}, each row is also updated by two later transactions and then never again. A transaction
 * that a replica skips or replays therefore leaves a difference that no later write hides.
 */
final class Application implements AutoCloseable {

    static final String TABLE = "story.entries";

    private static final String ACCOUNT = "story";

    /** Class of SQL states; the driver does not always say that the connection is closed then. */
    private static final String CONNECTION_LOST = "08";

    private static final long NO_ROW = 0;

    private static final Duration AFTER_FAILURE = Duration.ofMillis(50);

    private final Duration betweenRows;
    private final AtomicLong numbers = new AtomicLong();
    private final List<Acknowledgement> acknowledged = new ArrayList<>();
    private final Map<SandboxServer, String> refusals = new ConcurrentHashMap<>();
    private volatile boolean isOver;
    private volatile boolean updates;
    private volatile boolean usesSeveralDomains;

    private Application(List<SandboxServer> servers, Duration betweenRows) {
        this.betweenRows = betweenRows;
        for (SandboxServer server : servers) {
            Thread client = new Thread(() -> write(server), "application-" + server.port());
            client.setDaemon(true);
            client.start();
        }
    }

    /** Times are those of {@link System#nanoTime()}. */
    record Acknowledgement(long row, SandboxServer by, long sentAt, long at) {}

    /** Creates what it needs on the primary; replicas must have it before the application starts. */
    static void prepare(SandboxServer primary) {
        primary.execute(
                "CREATE DATABASE story",
                "CREATE TABLE " + TABLE + " (id BIGINT PRIMARY KEY, revision INT NOT NULL)",
                "CREATE USER '" + ACCOUNT + "'@'%' IDENTIFIED BY '" + ACCOUNT + "'",
                "GRANT SELECT, INSERT, UPDATE ON story.* TO '" + ACCOUNT + "'@'%'");
        if (primary.distribution().isMariaDb()) {
            // For SET gtid_domain_id.
            primary.execute("GRANT BINLOG REPLAY ON *.* TO '" + ACCOUNT + "'@'%'");
        }
    }

    /** MariaDB: updates a new row in a domain that has no other writes, then in domain 0. A replay reverts the row. */
    static void updateInIdleDomain(SandboxServer primary, int round) {
        String where = " WHERE id = " + -round;
        Sql.execute(
                primary,
                "INSERT INTO " + TABLE + " VALUES (" + -round + ", 0)",
                "SET SESSION gtid_domain_id = 2",
                "UPDATE " + TABLE + " SET revision = 1" + where,
                "SET SESSION gtid_domain_id = 0",
                "UPDATE " + TABLE + " SET revision = 2" + where);
    }

    void enableUpdates() {
        updates = true;
    }

    /** MariaDB: whether every second update is written in GTID domain 1. */
    void setUsesSeveralDomains(boolean isSo) {
        usesSeveralDomains = isSo;
    }

    /** @param betweenRows how long each client rests after a row; twice as long where it was refused */
    static Application over(List<SandboxServer> servers, Duration betweenRows) {
        return new Application(servers, betweenRows);
    }

    private void write(SandboxServer server) {
        while (!isOver) {
            try (Connection connection = DriverManager.getConnection(
                            "jdbc:mysql://" + server.key() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true"
                                    + "&connectTimeout=1000&socketTimeout=2000",
                            ACCOUNT,
                            ACCOUNT);
                    Statement statement = connection.createStatement()) {
                statement.execute(Sql.PLAIN_SESSION);
                long previous = NO_ROW;
                for (int turn = 0; !isOver; turn++) {
                    long row = insert(statement, server);
                    if (row != NO_ROW && updates) {
                        update(statement, server, row, previous, usesSeveralDomains && turn % 2 == 0);
                    }
                    previous = row;
                    LockSupport.parkNanos(betweenRows.toNanos() * (row == NO_ROW ? 2 : 1));
                }
            } catch (SQLException notThere) {
                refusals.put(server, "no connection");
                LockSupport.parkNanos(Math.max(AFTER_FAILURE.toNanos(), 5 * betweenRows.toNanos()));
            }
        }
    }

    /**
     * A row of which nobody knows is never tried again: its number is used up.
     *
     * @return the new row, or {@link #NO_ROW} if the server refused it
     * @throws SQLException when the connection is lost
     */
    private long insert(Statement statement, SandboxServer server) throws SQLException {
        long row = numbers.incrementAndGet();
        long sentAt = System.nanoTime();
        if (!execute(statement, server, "INSERT INTO " + TABLE + " VALUES (" + row + ", 0)")) {
            return NO_ROW;
        }
        synchronized (acknowledged) {
            acknowledged.add(new Acknowledgement(row, server, sentAt, System.nanoTime()));
        }
        return row;
    }

    private void update(Statement statement, SandboxServer server, long row, long previous, boolean isInOtherDomain)
            throws SQLException {
        if (isInOtherDomain) {
            statement.execute("SET SESSION gtid_domain_id = 1");
        }
        execute(
                statement,
                server,
                "UPDATE " + TABLE + " SET revision = revision + 1 WHERE id IN (" + previous + ", " + row + ")");
        if (isInOtherDomain) {
            statement.execute("SET SESSION gtid_domain_id = 0");
        }
    }

    /** Whether the server accepted the statement. */
    private boolean execute(Statement statement, SandboxServer server, String sql) throws SQLException {
        try {
            statement.execute(sql);
            return true;
        } catch (SQLException refused) {
            if (String.valueOf(refused.getSQLState()).startsWith(CONNECTION_LOST)) {
                throw refused;
            }
            refusals.put(server, String.valueOf(refused.getMessage()));
            return false;
        }
    }

    /** What the client at each server was told last instead of being served, for messages. */
    String refusals() {
        return refusals.toString();
    }

    /** All rows acknowledged after this moment ({@link System#nanoTime()}), in their order. */
    List<Acknowledgement> since(long moment) {
        synchronized (acknowledged) {
            int from = acknowledged.size();
            while (from > 0 && acknowledged.get(from - 1).at() - moment > 0) {
                from--;
            }
            return List.copyOf(acknowledged.subList(from, acknowledged.size()));
        }
    }

    /** Whether this server has acknowledged a row after this moment. */
    boolean isServedBy(SandboxServer server, long since) {
        return since(since).stream().anyMatch(row -> row.by() == server);
    }

    /** The longest time without an acknowledgement from this moment to the last row. */
    Duration longestBreak(long since) {
        long longest = 0;
        long last = since;
        for (Acknowledgement row : since(since)) {
            longest = Math.max(longest, row.at() - last);
            last = row.at();
        }
        return Duration.ofNanos(longest);
    }

    /** Those of these rows that the server does not have. */
    static List<Acknowledgement> missing(List<Acknowledgement> rows, SandboxServer server) {
        Set<Long> there = rows(server).keySet();
        return rows.stream().filter(row -> !there.contains(row.row())).toList();
    }

    /** The contents of the table on this server: the revision of each row. */
    static SortedMap<Long, Integer> rows(SandboxServer server) {
        SortedMap<Long, Integer> there = new TreeMap<>();
        Sql.query(server, "SELECT id, revision FROM " + TABLE, row -> Map.entry(row.getLong(1), row.getInt(2)))
                .forEach(row -> there.put(row.getKey(), row.getValue()));
        return there;
    }

    @Override
    public void close() {
        isOver = true;
    }
}
