package io.quorate.bench;

import io.quorate.app.WriteLoad;
import io.quorate.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Simulates an application during a failover. Every few milliseconds it tries to write to each replica over an open
 * connection, until a write succeeds. It then polls until all other replicas have the row.
 */
final class FirstWriter implements AutoCloseable {

    static final String ACCOUNT = "app";

    private static final Duration PAUSE = Duration.ofMillis(5);

    private final List<SandboxServer> replicas;
    private final List<Connection> connections = new ArrayList<>();
    private long attempt = 1_000_000;

    /** The account must exist and must have no privilege that bypasses {@code read_only}. */
    FirstWriter(List<SandboxServer> replicas) throws SQLException {
        this.replicas = List.copyOf(replicas);
        for (SandboxServer replica : replicas) {
            connections.add(DriverManager.getConnection(
                    "jdbc:mysql://" + replica.key()
                            + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true&socketTimeout=30000",
                    ACCOUNT,
                    ACCOUNT));
        }
    }

    /**
     * The times are {@link System#nanoTime()} values.
     *
     * @param promoted the server that accepted the write
     */
    record Success(SandboxServer promoted, long writtenAt, long replicatedAt) {}

    Success await(Duration timeout) throws SQLException, TimeoutException {
        long deadline = System.nanoTime() + timeout.toNanos();
        int promoted = awaitWritable(deadline);
        long writtenAt = System.nanoTime();
        awaitRowOnAllReplicas(promoted, deadline);
        return new Success(replicas.get(promoted), writtenAt, System.nanoTime());
    }

    private int awaitWritable(long deadline) throws TimeoutException {
        while (System.nanoTime() < deadline) {
            attempt++;
            for (int i = 0; i < connections.size(); i++) {
                if (canWrite(connections.get(i))) {
                    return i;
                }
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        throw new TimeoutException("no replica accepted a write");
    }

    private boolean canWrite(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + attempt + ")");
            return true;
        } catch (SQLException readOnly) {
            return false;
        }
    }

    private void awaitRowOnAllReplicas(int promoted, long deadline) throws SQLException, TimeoutException {
        for (int i = 0; i < connections.size(); i++) {
            while (i != promoted && !hasRow(connections.get(i))) {
                if (System.nanoTime() > deadline) {
                    throw new TimeoutException(replicas.get(i) + " did not replicate the row");
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private boolean hasRow(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT 1 FROM " + WriteLoad.TABLE + " WHERE id = " + attempt)) {
            return rows.next();
        }
    }

    @Override
    public void close() throws SQLException {
        for (Connection connection : connections) {
            connection.close();
        }
    }
}
