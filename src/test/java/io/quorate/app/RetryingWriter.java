package io.quorate.app;

import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes numbered rows continuously to whichever server accepts them, like an application behind a proxy. A refused row
 * is retried on the next server. Records the acknowledged rows and the longest gap between two acknowledgements. The
 * writer's account cannot bypass {@code read_only}.
 */
public final class RetryingWriter implements AutoCloseable {

    public static final String TABLE = "app.writer_rows";

    private static final String ACCOUNT = "retrying_writer";
    private static final int DUPLICATE_KEY = 1062;
    private static final Duration PAUSE = Duration.ofMillis(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final List<Connection> connections = new ArrayList<>();
    private final List<Long> acknowledgedRows = new ArrayList<>();
    private final Thread thread = new Thread(this::write, "retrying-writer");
    private volatile boolean isStopped;
    private int connectionIndex;
    private long refusalCount;
    private long lastAcknowledgedNanos;
    private long longestGapNanos;

    private RetryingWriter(List<SandboxServer> servers) throws SQLException {
        for (SandboxServer server : servers) {
            connections.add(DriverManager.getConnection(
                    "jdbc:mysql://" + server.key()
                            + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true&socketTimeout=60000",
                    ACCOUNT,
                    ACCOUNT));
        }
        thread.setDaemon(true);
    }

    /** Creates the table and the account. The replicas must have applied them before the writer starts. */
    public static void prepare(SandboxServer primary) {
        primary.execute(
                "CREATE DATABASE IF NOT EXISTS app",
                "CREATE TABLE " + TABLE + " (id BIGINT PRIMARY KEY)",
                "CREATE USER '" + ACCOUNT + "'@'%' IDENTIFIED BY '" + ACCOUNT + "'",
                "GRANT SELECT, INSERT, LOCK TABLES ON app.* TO '" + ACCOUNT + "'@'%'");
    }

    /** Starts writing, on the first server of the list. */
    public static RetryingWriter start(List<SandboxServer> servers) {
        try {
            RetryingWriter writer = new RetryingWriter(servers);
            writer.thread.start();
            return writer;
        } catch (SQLException e) {
            throw new IllegalStateException("the writer cannot connect", e);
        }
    }

    private void write() {
        long nextRow = 1;
        while (!isStopped) {
            if (tryInsert(nextRow)) {
                nextRow++;
                LockSupport.parkNanos(PAUSE.toNanos());
            } else {
                connectionIndex = (connectionIndex + 1) % connections.size();
                if (connectionIndex == 0) {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        }
    }

    /** Returns whether the row exists now. */
    private boolean tryInsert(long row) {
        try (Statement statement = connections.get(connectionIndex).createStatement()) {
            statement.execute("INSERT INTO " + TABLE + " VALUES (" + row + ")");
        } catch (SQLException refused) {
            countRefusal();
            // An attempt that a crash interrupted may have reached the successor.
            return refused.getErrorCode() == DUPLICATE_KEY;
        }
        long now = System.nanoTime();
        synchronized (this) {
            acknowledgedRows.add(row);
            longestGapNanos = Math.max(longestGapNanos, lastAcknowledgedNanos == 0 ? 0 : now - lastAcknowledgedNanos);
            lastAcknowledgedNanos = now;
        }
        return true;
    }

    private synchronized void countRefusal() {
        refusalCount++;
    }

    /** The number of failed inserts so far. */
    synchronized long refusalCount() {
        return refusalCount;
    }

    /** How many rows were acknowledged so far. */
    public synchronized long acknowledgedCount() {
        return acknowledgedRows.size();
    }

    /** Returns the longest gap between two acknowledgements since the previous call. */
    public synchronized Duration getAndResetLongestGap() {
        Duration longestGap = Duration.ofNanos(longestGapNanos);
        longestGapNanos = 0;
        return longestGap;
    }

    /** Stops writing and waits for the last insert to return. */
    public void stop() {
        isStopped = true;
        try {
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            throw new IllegalStateException("the last insert did not return before the stop timeout");
        }
    }

    /** The acknowledged rows that the server lacks. The writer must have stopped. */
    public synchronized Set<Long> rowsMissingOn(SandboxServer server) {
        Set<Long> missingRows = new TreeSet<>(acknowledgedRows);
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM " + TABLE)) {
            while (rows.next()) {
                missingRows.remove(rows.getLong(1));
            }
        } catch (SQLException e) {
            throw new IllegalStateException(server + ": cannot read the writer's rows", e);
        }
        return missingRows;
    }

    @Override
    public void close() {
        isStopped = true;
        for (Connection connection : connections) {
            try {
                connection.abort(Runnable::run);
            } catch (SQLException e) {
                // The connection is being discarded anyway.
            }
        }
    }
}
