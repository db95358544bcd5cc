package io.quorate.app;

import static org.awaitility.Awaitility.await;

import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A light load on a primary: inserts the numbers 1, 2, 3 … into {@link #TABLE}, one transaction each, until an insert
 * fails or the load is stopped. The numbers have no gaps, so counting the rows up to n shows whether any is missing.
 *
 * <p>Replicating the rows is most of the CPU time of a test. The load therefore runs at its full rate only during
 * {@link #awaitMoreRows} and for the next second. Call it just before a fault that should hit a busy primary.
 */
public final class WriteLoad implements AutoCloseable {

    public static final String TABLE = "app.entries";

    private static final Duration FULL_RATE_PAUSE = Duration.ofMillis(5);
    private static final Duration FULL_RATE_PERIOD = Duration.ofSeconds(1);
    private static final Duration IDLE_PAUSE = Duration.ofMillis(50);
    private static final Duration ROWS_TIMEOUT = Duration.ofSeconds(100);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final Connection connection;
    private final Duration idlePause;
    private final Thread writer = new Thread(this::insertUntilStopped, "write-load");
    private volatile long fullRateEndNanos = System.nanoTime();
    private volatile boolean isStopped;
    private volatile long lastAcknowledgedRow;

    private WriteLoad(Connection connection, Duration idlePause) {
        this.connection = connection;
        this.idlePause = idlePause;
        writer.setDaemon(true);
    }

    /** Creates the table and starts writing. */
    public static WriteLoad on(SandboxServer primary) {
        return start(primary, IDLE_PAUSE);
    }

    /** Creates the table and starts writing, at the full rate throughout. */
    public static WriteLoad atFullRate(SandboxServer primary) {
        return start(primary, FULL_RATE_PAUSE);
    }

    private static WriteLoad start(SandboxServer primary, Duration idlePause) {
        primary.execute("CREATE DATABASE app", "CREATE TABLE " + TABLE + " (id BIGINT PRIMARY KEY)");
        try {
            WriteLoad load = new WriteLoad(primary.connect(), idlePause);
            load.writer.start();
            return load;
        } catch (SQLException e) {
            throw new IllegalStateException("cannot start the write load on " + primary, e);
        }
    }

    private void insertUntilStopped() {
        try (Statement statement = connection.createStatement()) {
            // Without a default database, a MySQL replica searches its data dictionary for each transaction.
            statement.execute("USE app");
            while (!isStopped) {
                long nextRow = lastAcknowledgedRow + 1;
                statement.execute("INSERT INTO " + TABLE + " VALUES (" + nextRow + ")");
                lastAcknowledgedRow = nextRow;
                boolean isFullRate = System.nanoTime() - fullRateEndNanos < 0;
                LockSupport.parkNanos((isFullRate ? FULL_RATE_PAUSE : idlePause).toNanos());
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

    /** Waits until the primary has acknowledged this many more rows, and returns the number of the last of them. */
    public long awaitMoreRows(int count) {
        long lastRow = lastAcknowledgedRow + count;
        await("the load writes " + count + " rows")
                .atMost(ROWS_TIMEOUT)
                .pollInterval(Duration.ofMillis(25))
                .until(() -> {
                    fullRateEndNanos = System.nanoTime() + FULL_RATE_PERIOD.toNanos();
                    return lastAcknowledgedRow >= lastRow;
                });
        return lastRow;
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
