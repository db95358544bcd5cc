package io.quorate.demo;

import io.quorate.model.InstanceKey;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** A client that keeps inserting rows into one server, whatever its role, and records when the server accepted them. */
final class DemoWriter implements AutoCloseable {
    private static final int ER_OPTION_PREVENTS_STATEMENT = 1290;
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final InstanceKey server;
    private final Thread thread = new Thread(this::run, "demo-writer");
    private volatile boolean isClosed;
    private volatile Optional<Instant> firstAcceptedWriteTime = Optional.empty();
    private volatile Instant lastAcknowledgedWriteTime = Instant.MIN;

    DemoWriter(InstanceKey server) {
        this.server = server;
        thread.setDaemon(true);
        thread.start();
    }

    /** When the first acknowledged row was sent. */
    Optional<Instant> firstAcceptedWriteTime() {
        return firstAcceptedWriteTime;
    }

    Instant lastAcknowledgedWriteTime() {
        return lastAcknowledgedWriteTime;
    }

    private void run() {
        while (!isClosed) {
            try (Connection connection = DriverManager.getConnection(
                            "jdbc:mysql://" + server
                                    + "/shop?user=app&sslMode=DISABLED&connectTimeout=5000&socketTimeout=30000&useLocalSessionState=true");
                    Statement statement = connection.createStatement()) {
                while (!isClosed) {
                    insert(statement);
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            } catch (SQLException disconnected) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private void insert(Statement statement) throws SQLException {
        Instant sentAt = Instant.now();
        try {
            statement.execute("INSERT INTO orders VALUES (UUID())");
            lastAcknowledgedWriteTime = Instant.now();
            if (firstAcceptedWriteTime.isEmpty()) {
                firstAcceptedWriteTime = Optional.of(sentAt);
            }
        } catch (SQLException e) {
            if (e.getErrorCode() != ER_OPTION_PREVENTS_STATEMENT) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
