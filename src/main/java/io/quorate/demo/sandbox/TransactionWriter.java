package io.quorate.demo.sandbox;

import io.quorate.model.InstanceKey;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Clients that get a connection for each transaction, insert one row, and never retry. Their account has no privilege
 * that overrides {@code read_only}. Thread-safe.
 */
public final class TransactionWriter implements AutoCloseable {

    /** How long a client sleeps after each transaction. */
    public static final Duration PAUSE = Duration.ofMillis(50);

    private static final String OPTIONS =
            "/shop?user=app&sslMode=DISABLED&connectTimeout=30000&socketTimeout=30000" + "&useLocalSessionState=true";

    private final ConnectionSource connections;
    private final List<Thread> threads;
    private final AtomicLong lastId = new AtomicLong();
    private final Set<Long> committedIds = new ConcurrentSkipListSet<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private volatile boolean isClosed;

    private interface ConnectionSource {
        Connection get() throws SQLException;
    }

    /**
     * Clients that connect for each transaction.
     *
     * @param address is asked before each transaction
     */
    public TransactionWriter(int clientCount, Supplier<InstanceKey> address) {
        this(() -> DriverManager.getConnection("jdbc:mysql://" + address.get() + OPTIONS), clientCount);
    }

    /** Clients that share a pool, whose connections must use the account {@code app} and the database {@code shop}. */
    public TransactionWriter(int clientCount, DataSource pool) {
        this(pool::getConnection, clientCount);
    }

    private TransactionWriter(ConnectionSource connections, int clientCount) {
        this.connections = connections;
        this.threads = Stream.generate(() -> new Thread(this::run, "transaction-writer"))
                .limit(clientCount)
                .toList();
        for (Thread thread : threads) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Creates the clients' table and account. The table accepts an ID twice, so that a repeated insert shows. */
    public static void prepare(SandboxServer primary) {
        primary.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (row_id BIGINT AUTO_INCREMENT PRIMARY KEY, id BIGINT NOT NULL)",
                "CREATE USER app@'%'",
                "GRANT INSERT ON shop.* TO app@'%'");
    }

    /** Whether a client could log in at this address now. */
    public static boolean canConnect(InstanceKey address) {
        try (Connection connection = DriverManager.getConnection("jdbc:mysql://" + address + OPTIONS)) {
            return connection.isValid(5);
        } catch (SQLException e) {
            return false;
        }
    }

    private void run() {
        OptionalLong lastCommitNanos = OptionalLong.empty();
        while (!isClosed) {
            long id = lastId.incrementAndGet();
            try (Connection connection = connections.get();
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO orders (id) VALUES (" + id + ")");
                if (!connection.getAutoCommit()) {
                    connection.commit();
                }
                committedIds.add(id);
                long now = System.nanoTime();
                longestGapNanos.accumulateAndGet(now - lastCommitNanos.orElse(now), Math::max);
                lastCommitNanos = OptionalLong.of(now);
            } catch (SQLException e) {
                errors.add(String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    public int commits() {
        return committedIds.size();
    }

    /** The message of each transaction that failed. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    /** The longest time between two commits of one client, including its {@link #PAUSE}. */
    public Duration longestGap() {
        return Duration.ofNanos(longestGapNanos.get());
    }

    /** The committed rows that the server lacks. Call it after {@link #close}. */
    public Set<Long> rowsMissingOn(SandboxServer server) {
        Set<Long> missing = new TreeSet<>(committedIds);
        missing.removeAll(queryIds(server, "SELECT id FROM shop.orders"));
        return missing;
    }

    /** The rows that the server has more than once. */
    public Set<Long> rowsDuplicatedOn(SandboxServer server) {
        return queryIds(server, "SELECT id FROM shop.orders GROUP BY id HAVING COUNT(*) > 1");
    }

    private static Set<Long> queryIds(SandboxServer server, String query) {
        Set<Long> ids = new TreeSet<>();
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                ids.add(rows.getLong(1));
            }
        } catch (SQLException e) {
            throw new SandboxException(server + " returned an error: " + e.getMessage(), e);
        }
        return ids;
    }

    /** Waits for the open transactions. */
    @Override
    public void close() {
        isClosed = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
