package io.quorate.bench;

import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Clients that insert, update and delete in each transaction, on whichever server accepts their writes. */
final class LedgerLoad implements AutoCloseable {

    private static final int ACCOUNTS = 1_000;
    private static final int WRITERS = 8;

    private final List<SandboxServer> servers;
    private final AtomicLong lastPayment = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<Thread> writers;
    private volatile boolean isRunning = true;

    /** Commits as fast as the primary allows while true, and otherwise slowly. */
    volatile boolean isBusy;

    LedgerLoad(List<SandboxServer> servers) {
        this.servers = servers;
        this.writers =
                Stream.generate(() -> new Thread(this::write)).limit(WRITERS).toList();
        writers.forEach(Thread::start);
    }

    static void createSchema(SandboxServer primary) {
        primary.execute(
                "CREATE DATABASE app",
                "CREATE TABLE app.accounts (id INT PRIMARY KEY, balance DECIMAL(14,2) NOT NULL, changed TIMESTAMP(6) NULL)",
                "CREATE TABLE app.payments (id BIGINT PRIMARY KEY, account INT NOT NULL, note VARCHAR(40),"
                        + " FOREIGN KEY (account) REFERENCES app.accounts (id))",
                "CREATE TABLE app.holds (payment BIGINT PRIMARY KEY)",
                "INSERT INTO app.accounts WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "
                        + ACCOUNTS + ") SELECT i, 0, NULL FROM n",
                "CREATE USER app@'%' IDENTIFIED BY 'app'",
                "GRANT SELECT, INSERT, UPDATE, DELETE ON app.* TO app@'%'");
    }

    private void write() {
        for (int attempt = 0; isRunning; attempt++) {
            String url = "jdbc:mysql://" + servers.get(attempt % servers.size()).key()
                    + "/app?sslMode=DISABLED&allowPublicKeyRetrieval=true&useLocalSessionState=true";
            try (Connection connection = DriverManager.getConnection(url, "app", "app");
                    Statement statement = connection.createStatement()) {
                for (long previous = 0; isRunning; ) {
                    previous = pay(statement, previous);
                    if (!isBusy) {
                        Waiting.pause(Duration.ofMillis(200));
                    }
                }
            } catch (SQLException e) {
                Waiting.pause(Duration.ofMillis(100));
            }
        }
    }

    private long pay(Statement statement, long previous) throws SQLException {
        long payment = lastPayment.incrementAndGet();
        int account = 1 + ThreadLocalRandom.current().nextInt(ACCOUNTS);
        statement.execute("BEGIN");
        statement.execute("UPDATE accounts SET balance = balance + 1.25, changed = NOW(6) WHERE id = " + account);
        statement.execute("INSERT INTO payments VALUES (" + payment + ", " + account + ", 'payment " + payment + "')");
        statement.execute("INSERT INTO holds VALUES (" + payment + ")");
        if (previous > 0) {
            statement.execute("DELETE FROM holds WHERE payment = " + previous);
        }
        statement.execute("COMMIT");
        acknowledged.add(payment);
        return payment;
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    /** The acknowledged payments that the server lacks. */
    Set<Long> missingOn(SandboxServer server) throws SQLException {
        Set<Long> missing = new HashSet<>(acknowledged);
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM app.payments")) {
            while (rows.next()) {
                missing.remove(rows.getLong(1));
            }
        }
        return missing;
    }

    @Override
    public void close() {
        isRunning = false;
        Waiting.isMetWithin(Waiting.TIMEOUT, () -> writers.stream().noneMatch(Thread::isAlive));
    }
}
