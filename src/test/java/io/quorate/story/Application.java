package io.quorate.story;

import io.quorate.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * An application that never gives up: it has a client at each server that inserts numbered rows as long as that server
 * lets it, and remembers who acknowledged which row when. Its account has no privilege that passes by {@code read_only}.
 */
final class Application implements AutoCloseable {

    static final String TABLE = "story.entries";

    private static final String ACCOUNT = "story";

    /** Class of SQL states; the driver does not always say that the connection is closed then. */
    private static final String CONNECTION_LOST = "08";

    private static final Duration AFTER_FAILURE = Duration.ofMillis(50);

    private final Duration betweenRows;
    private final AtomicLong numbers = new AtomicLong();
    private final List<Acknowledgement> acknowledged = new ArrayList<>();
    private final Map<SandboxServer, String> refusals = new ConcurrentHashMap<>();
    private volatile boolean isOver;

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
                "CREATE TABLE " + TABLE + " (id BIGINT PRIMARY KEY)",
                "CREATE USER '" + ACCOUNT + "'@'%' IDENTIFIED BY '" + ACCOUNT + "'",
                "GRANT INSERT ON story.* TO '" + ACCOUNT + "'@'%'");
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
                while (!isOver) {
                    LockSupport.parkNanos(betweenRows.toNanos() * (isWritten(statement, server) ? 1 : 2));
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
     * @throws SQLException when the connection is lost
     */
    private boolean isWritten(Statement statement, SandboxServer server) throws SQLException {
        long row = numbers.incrementAndGet();
        long sentAt = System.nanoTime();
        try {
            statement.execute("INSERT INTO " + TABLE + " VALUES (" + row + ")");
        } catch (SQLException refused) {
            if (String.valueOf(refused.getSQLState()).startsWith(CONNECTION_LOST)) {
                throw refused;
            }
            refusals.put(server, String.valueOf(refused.getMessage()));
            return false;
        }
        synchronized (acknowledged) {
            acknowledged.add(new Acknowledgement(row, server, sentAt, System.nanoTime()));
        }
        return true;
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
        Set<Long> there = rows(server);
        return rows.stream().filter(row -> !there.contains(row.row())).toList();
    }

    /** The contents of the table on this server. */
    static SortedSet<Long> rows(SandboxServer server) {
        SortedSet<Long> there = new TreeSet<>();
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT id FROM " + TABLE)) {
            while (found.next()) {
                there.add(found.getLong(1));
            }
        } catch (SQLException e) {
            throw new IllegalStateException(server + " does not tell its rows: " + e.getMessage(), e);
        }
        return there;
    }

    @Override
    public void close() {
        isOver = true;
    }
}
