package io.quorate.app;

import io.quorate.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A light load on a primary: inserts the numbers 1, 2, 3 … into {@link #TABLE}, one transaction each, until an insert
 * fails or the load is stopped. The numbers have no gaps, so counting the rows up to n shows whether any is missing.
 */
public final class WriteLoad implements AutoCloseable {

    public static final String TABLE = "app.entries";

    private static final Duration DEFAULT_PAUSE = Duration.ofMillis(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final Connection connection;
    private final Duration pause;
    private final Thread writer = new Thread(this::insertUntilStopped, "write-load");
    private volatile boolean isStopped;
    private volatile long lastAcknowledgedRow;

    private WriteLoad(Connection connection, Duration pause) {
        this.connection = connection;
        this.pause = pause;
        writer.setDaemon(true);
    }

    /** Creates the table and starts writing. */
    public static WriteLoad on(SandboxServer primary) {
        return on(primary, DEFAULT_PAUSE);
    }

    /** Creates the table and starts writing, with this pause between rows. */
    public static WriteLoad on(SandboxServer primary, Duration pause) {
        primary.execute("CREATE DATABASE app", "CREATE TABLE " + TABLE + " (id BIGINT PRIMARY KEY)");
        try {
            WriteLoad load = new WriteLoad(primary.connect(), pause);
            load.writer.start();
            return load;
        } catch (SQLException e) {
            throw new IllegalStateException("cannot start the write load on " + primary, e);
        }
    }

    private void insertUntilStopped() {
        try (Statement statement = connection.createStatement()) {
            while (!isStopped) {
                long nextRow = lastAcknowledgedRow + 1;
                statement.execute("INSERT INTO " + TABLE + " VALUES (" + nextRow + ")");
                lastAcknowledgedRow = nextRow;
                LockSupport.parkNanos(pause.toNanos());
            }
        } catch (SQLException e) {
            // Expected: the test has taken the primary down.
            isStopped = true;
        }
    }

    /** The highest number whose insertion the primary acknowledged; 0 before the first insert. */
    public long lastAcknowledgedRow() {
        return lastAcknowledgedRow;
    }

    /** Stops writing and waits for the last insert to return. */
    public void stop() {
        isStopped = true;
        try {
            writer.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (writer.isAlive()) {
            throw new IllegalStateException("the last insert did not return before the stop timeout");
        }
    }

    @Override
    public void close() {
        isStopped = true;
        try {
            // Uses abort() because close() would block on a hung server.
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            // The connection is being discarded anyway.
        }
    }
}
