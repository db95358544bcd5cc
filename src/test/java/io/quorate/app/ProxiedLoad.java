package io.quorate.app;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.InstanceKey;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Clients that each insert one row per transaction through a proxy, and never retry a transaction. The table does not
 * enforce unique row numbers, so a duplicate would show.
 */
public final class ProxiedLoad implements AutoCloseable {

    public static final String TABLE = "proxied.writes";

    private static final String ACCOUNT = "proxied";
    private static final Duration THINK_TIME = Duration.ofMillis(20);

    private interface Source {
        Connection connect() throws SQLException;
    }

    /** The differences between the acknowledged rows and a server's table. */
    public record Audit(int lostRows, int duplicatedRows) {}

    private final Runnable closeSource;
    private final List<Thread> threads;
    private final AtomicLong lastRow = new AtomicLong();
    private final AtomicLong longestTransactionNanos = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopped;

    private ProxiedLoad(Source source, Runnable closeSource, int clients) {
        this.closeSource = closeSource;
        this.threads = IntStream.range(0, clients)
                .mapToObj(client -> new Thread(() -> write(source), "proxied-client-" + client))
                .toList();
        threads.forEach(Thread::start);
    }

    /** Creates the account and an empty table. */
    public static void prepare(SandboxServer primary) {
        primary.execute(
                "DROP DATABASE IF EXISTS proxied",
                "CREATE DATABASE proxied",
                "CREATE TABLE " + TABLE + " (id BIGINT AUTO_INCREMENT PRIMARY KEY, n BIGINT NOT NULL)",
                "CREATE USER IF NOT EXISTS " + ACCOUNT + "@'%' IDENTIFIED BY '" + ACCOUNT + "'",
                "GRANT INSERT ON proxied.* TO " + ACCOUNT + "@'%'");
    }

    public static ProxiedLoad connectingPerTransaction(InstanceKey address, int clients) {
        return new ProxiedLoad(() -> connect(address), () -> {}, clients);
    }

    /** Uses a HikariCP pool at its default settings, with one connection for each client. */
    public static ProxiedLoad pooled(InstanceKey address, int clients) {
        return pooled(url(address), clients);
    }

    public static ProxiedLoad pooled(String url, int clients) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setUsername(ACCOUNT);
        config.setPassword(ACCOUNT);
        config.setMaximumPoolSize(clients);
        HikariDataSource pool = new HikariDataSource(config);
        return new ProxiedLoad(pool::getConnection, pool::close, clients);
    }

    public static Connection connect(InstanceKey address) throws SQLException {
        return DriverManager.getConnection(url(address), ACCOUNT, ACCOUNT);
    }

    private static String url(InstanceKey address) {
        return "jdbc:mysql://" + address + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true&socketTimeout=60000";
    }

    private void write(Source source) {
        while (!isStopped) {
            long row = lastRow.incrementAndGet();
            long startNanos = System.nanoTime();
            try (Connection connection = source.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("BEGIN");
                statement.execute("INSERT INTO " + TABLE + " (n) VALUES (" + row + ")");
                statement.execute("COMMIT");
                acknowledged.add(row);
            } catch (SQLException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
            longestTransactionNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
            LockSupport.parkNanos(THINK_TIME.toNanos());
        }
    }

    public int acknowledgedCount() {
        return acknowledged.size();
    }

    public List<String> errors() {
        return new ArrayList<>(errors);
    }

    /** The longest time that one transaction took, including its wait for a connection. */
    public Duration getAndResetLongestTransaction() {
        return Duration.ofNanos(longestTransactionNanos.getAndSet(0));
    }

    /** Call after {@link #stop}. */
    public Audit audit(SandboxServer server) throws SQLException {
        Set<Long> storedRows = new HashSet<>();
        int duplicates = 0;
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT n FROM " + TABLE)) {
            while (rows.next()) {
                duplicates += storedRows.add(rows.getLong(1)) ? 0 : 1;
            }
        }
        return new Audit(
                (int) acknowledged.stream()
                        .filter(row -> !storedRows.contains(row))
                        .count(),
                duplicates);
    }

    public void stop() {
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
        closeSource.run();
    }
}
