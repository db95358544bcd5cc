package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;

/** Clients that use HikariCP pools in different ways, and never retry. */
final class JdbcLoad implements AutoCloseable {

    private static final String INSERT = "INSERT INTO item (n) VALUES (?)";
    private static final Duration THINK_TIME = Duration.ofMillis(20);

    /** One unit of a client's work. */
    @FunctionalInterface
    interface Work {
        /** Returns the committed values of {@code n}. The values from {@code first} to {@code first + 9} are unused. */
        List<Long> run(long first) throws SQLException;
    }

    private final List<HikariDataSource> pools = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<AtomicLong> successes = new ArrayList<>();
    private final AtomicLong nextRow = new AtomicLong();
    private final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopped;

    DataSource newPool(String url, int size) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setUsername(JdbcFixture.USER);
        config.setPassword(JdbcFixture.PASSWORD);
        config.setMaximumPoolSize(size);
        HikariDataSource pool = new HikariDataSource(config);
        pools.add(pool);
        return pool;
    }

    /** Starts a pool with one client each for transactions, autocommit, batches and read-only transactions. */
    JdbcLoad addPool(String url) {
        DataSource pool = newPool(url, 4);
        addClient(first -> write(pool, /* isAutoCommit= */ false, /* isBatch= */ false, List.of(first, first + 1)));
        addClient(first -> write(pool, /* isAutoCommit= */ true, /* isBatch= */ false, List.of(first)));
        addClient(first -> write(pool, first % 20 == 0, /* isBatch= */ true, List.of(first, first + 1, first + 2)));
        addClient(first -> read(pool));
        return this;
    }

    private static List<Long> write(DataSource pool, boolean isAutoCommit, boolean isBatch, List<Long> rows)
            throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement insert = connection.prepareStatement(INSERT)) {
            connection.setAutoCommit(isAutoCommit);
            for (long row : rows) {
                insert.setLong(1, row);
                if (isBatch) {
                    insert.addBatch();
                } else {
                    assertThat(insert.executeUpdate()).isOne();
                }
            }
            if (isBatch) {
                assertThat(insert.executeBatch()).hasSameSizeAs(rows);
            }
            if (!isAutoCommit) {
                connection.commit();
            }
            return rows;
        }
    }

    private static List<Long> read(DataSource pool) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setReadOnly(true);
            connection.setAutoCommit(false);
            try (PreparedStatement select = connection.prepareStatement("SELECT MAX(id) FROM item WHERE id > ?")) {
                select.setInt(1, 0);
                try (ResultSet rows = select.executeQuery()) {
                    assertThat(rows.next()).isTrue();
                }
            }
            connection.commit();
            return List.of();
        }
    }

    void addClient(Work work) {
        AtomicLong count = new AtomicLong();
        Thread thread = new Thread(
                () -> {
                    while (!isStopped) {
                        try {
                            acknowledged.addAll(work.run(nextRow.addAndGet(10)));
                            count.incrementAndGet();
                        } catch (SQLException | RuntimeException | AssertionError e) {
                            errors.add(e);
                        }
                        LockSupport.parkNanos(THINK_TIME.toNanos());
                    }
                },
                "jdbc-test-client");
        successes.add(count);
        threads.add(thread);
        thread.start();
    }

    /** Waits until each client has succeeded a few more times. */
    void awaitProgress() {
        List<Long> targets = successes.stream().map(count -> count.get() + 5).toList();
        for (int i = 0; i < targets.size(); i++) {
            int client = i;
            awaitThat("client " + client + " succeeds")
                    .untilAsserted(() -> assertThat(successes.get(client).get())
                            .as("errors: %s", errors.peek())
                            .isGreaterThanOrEqualTo(targets.get(client)));
        }
    }

    /** Stops the clients, and returns the rows whose commit was acknowledged, in ascending order. */
    List<Long> stopWithoutErrors() {
        stop();
        if (!errors.isEmpty()) {
            throw new AssertionError(
                    errors.size() + " errors: " + errors.stream().limit(5).toList(), errors.peek());
        }
        return acknowledged.stream().sorted().toList();
    }

    private void stop() {
        isStopped = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        stop();
        pools.forEach(HikariDataSource::close);
    }
}
