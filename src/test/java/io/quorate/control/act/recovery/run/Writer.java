package io.quorate.control.act.recovery.run;

import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/**
 * Inserts rows into {@code work.t}, one transaction each, as fast as the server accepts them, until an insert fails.
 */
final class Writer implements AutoCloseable {

    private final SandboxServer server;
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final AtomicInteger insertedRows = new AtomicInteger();
    private final Future<?> writerTask;

    private Writer(SandboxServer server, ExecutorService executor) {
        this.server = server;
        this.writerTask = executor.submit(this::write);
    }

    static Writer start(SandboxServer server, ExecutorService executor) {
        return new Writer(server, executor);
    }

    private void write() {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            while (!isStopped.get()) {
                statement.execute("INSERT INTO work.t (who) VALUES ('writer')");
                insertedRows.incrementAndGet();
            }
        } catch (SQLException e) {
            isStopped.set(true);
        }
    }

    void awaitRows(int count) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> insertedRows.get() >= count);
    }

    @Override
    public void close() throws Exception {
        isStopped.set(true);
        writerTask.get();
    }
}
