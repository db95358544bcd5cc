package io.quorate.sandbox;

import io.quorate.model.InstanceKey;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Clients that open a connection for each transaction, insert one row, and never retry. Their account has no
 * privilege that overrides {@code read_only}. Thread-safe.
 */
public final class TransactionWriter implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final String OPTIONS =
            "/shop?user=app&sslMode=DISABLED&connectTimeout=30000&socketTimeout=30000" + "&useLocalSessionState=true";

    private final Supplier<InstanceKey> address;
    private final List<Thread> threads;
    private final AtomicLong lastId = new AtomicLong();
    private final Set<Long> committedIds = new ConcurrentSkipListSet<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final AtomicLong lastCommitNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong longestGapNanos = new AtomicLong();
    private volatile boolean isClosed;

    /** @param address is asked before each transaction */
    public TransactionWriter(int clientCount, Supplier<InstanceKey> address) {
        this.address = address;
        this.threads = Stream.generate(() -> new Thread(this::run, "transaction-writer"))
                .limit(clientCount)
                .toList();
        for (Thread thread : threads) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Creates the clients' table and account. */
    public static void prepare(SandboxServer primary) {
        primary.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (id BIGINT PRIMARY KEY)",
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
        while (!isClosed) {
            long id = lastId.incrementAndGet();
            try (Connection connection = DriverManager.getConnection("jdbc:mysql://" + address.get() + OPTIONS);
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO orders VALUES (" + id + ")");
                committedIds.add(id);
                long now = System.nanoTime();
                long gap = now - lastCommitNanos.getAndSet(now);
                if (committedIds.size() > threads.size()) {
                    longestGapNanos.accumulateAndGet(gap, Math::max);
                }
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

    /** The longest time between two commits, including a client's pause of 50 ms. */
    public Duration longestGap() {
        return Duration.ofNanos(longestGapNanos.get());
    }

    /** The committed rows that the server lacks. Call it after {@link #close}. */
    public Set<Long> rowsMissingOn(SandboxServer server) {
        Set<Long> missing = new TreeSet<>(committedIds);
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM shop.orders")) {
            while (rows.next()) {
                missing.remove(rows.getLong(1));
            }
        } catch (SQLException e) {
            throw new SandboxException(server + " returned an error: " + e.getMessage(), e);
        }
        return missing;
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
