package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Application clients that commit concurrently, without administrative privileges and without a timeout. Each inserts
 * its own series of numbers until its first error, so a client of a hung server gets its reply when the server resumes.
 */
public final class ConcurrentWriters implements AutoCloseable {

    private static final int WRITERS_PER_SERVER = 4;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final String SMALL_ROW = "(writer, id) VALUES (%d, %d)";

    /** Fits in a page, because MariaDB exits if it finds no space for a BLOB's own pages. */
    private static final String LARGE_ROW = "VALUES (%d, %d, REPEAT('x', 7000))";

    private static final int TABLE_IS_FULL = 1114;

    private record Writer(int id, Connection connection, AtomicLong lastAcknowledgedRow) {}

    private final List<Writer> writers = new CopyOnWriteArrayList<>();
    private final AtomicLong failedWriters = new AtomicLong();
    private final AtomicLong longestCommitNanos = new AtomicLong();
    private volatile String rowFormat = SMALL_ROW;
    private volatile boolean hasRetried;

    /** Creates the table and the account, and starts writing. */
    public ConcurrentWriters(SandboxServer primary) {
        primary.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (writer INT, id BIGINT, PRIMARY KEY (writer, id))",
                "CREATE USER shop@'%' IDENTIFIED BY 'shop'",
                "GRANT INSERT ON shop.* TO shop@'%'");
        connectTo(primary);
    }

    /** Starts more clients. The earlier clients continue on their server. */
    public void connectTo(SandboxServer primary) {
        for (int i = 0; i < WRITERS_PER_SERVER; i++) {
            try {
                Connection connection = connect(primary);
                Writer writer = new Writer(writers.size(), connection, new AtomicLong());
                writers.add(writer);
                Thread thread = new Thread(() -> insertUntilFailure(writer), "writer-" + writer.id());
                thread.setDaemon(true);
                thread.start();
            } catch (SQLException e) {
                throw new IllegalStateException("cannot connect to " + primary, e);
            }
        }
    }

    static Connection connect(SandboxServer server) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://" + server.key() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true", "shop", "shop");
    }

    private void insertUntilFailure(Writer writer) {
        try (Statement statement = writer.connection().createStatement()) {
            for (long row = 1; ; row++) {
                long startedAt = System.nanoTime();
                insert(statement, "INSERT INTO shop.orders " + rowFormat.formatted(writer.id(), row));
                longestCommitNanos.accumulateAndGet(System.nanoTime() - startedAt, Math::max);
                writer.lastAcknowledgedRow().set(row);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        } catch (SQLException e) {
            // Expected: the server has failed or was fenced, or the test has ended.
            failedWriters.incrementAndGet();
        }
    }

    private void insert(Statement statement, String sql) throws SQLException {
        while (true) {
            try {
                statement.execute(sql);
                return;
            } catch (SQLException e) {
                if (e.getErrorCode() != TABLE_IS_FULL || !rowFormat.equals(LARGE_ROW)) {
                    throw e;
                }
                // As a pool does after each request.
                statement.execute("ROLLBACK");
                hasRetried = true;
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    /** From now on, the clients insert rows that soon need more space, and repeat an insert while the table is full. */
    void insertLargeRows(SandboxServer primary) {
        primary.execute("ALTER TABLE shop.orders ADD padding BLOB");
        rowFormat = LARGE_ROW;
    }

    boolean hasRetried() {
        return hasRetried;
    }

    boolean haveAllFailed() {
        return failedWriters.get() == writers.size();
    }

    public long acknowledgedRows() {
        return writers.stream()
                .mapToLong(writer -> writer.lastAcknowledgedRow().get())
                .sum();
    }

    /** The duration of the slowest commit that has ended since the previous call. */
    Duration takeLongestCommit() {
        return Duration.ofNanos(longestCommitNanos.getAndSet(0));
    }

    public void assertAcknowledgedRowsAreOn(SandboxServer server) {
        for (Writer writer : writers) {
            long lastRow = writer.lastAcknowledgedRow().get();
            assertThat(server.queryOne(
                            "SELECT COUNT(*) FROM shop.orders WHERE writer = " + writer.id() + " AND id <= " + lastRow))
                    .as("rows of writer %d on %s", writer.id(), server)
                    .contains(Long.toString(lastRow));
        }
    }

    @Override
    public void close() {
        disconnect(writers);
    }

    /** Afterwards no two commits share a group. */
    void keepOnlyOne() {
        disconnect(writers.subList(1, writers.size()));
    }

    private static void disconnect(List<Writer> writers) {
        for (Writer writer : writers) {
            try {
                // Uses abort() because close() would block on a hung server.
                writer.connection().abort(Runnable::run);
            } catch (SQLException e) {
                // The connection is being discarded anyway.
            }
        }
    }
}
