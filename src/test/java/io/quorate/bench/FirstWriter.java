package io.quorate.bench;

import io.quorate.app.WriteLoad;
import io.quorate.demo.sandbox.SandboxServer;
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

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final List<SandboxServer> replicas;
    private final List<Connection> connections = new ArrayList<>();
    private long rowId = 1_000_000;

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
     * @param newPrimary the server that accepted the write
     */
    record Success(SandboxServer newPrimary, long writtenAt, long replicatedAt) {}

    Success await(Duration timeout) throws SQLException, TimeoutException {
        long deadline = System.nanoTime() + timeout.toNanos();
        int promotedIndex = awaitWritable(deadline);
        long writtenAt = System.nanoTime();
        awaitRowOnAllReplicas(promotedIndex, deadline);
        return new Success(replicas.get(promotedIndex), writtenAt, System.nanoTime());
    }

    private int awaitWritable(long deadline) throws TimeoutException {
        while (System.nanoTime() < deadline) {
            rowId++;
            for (int i = 0; i < connections.size(); i++) {
                if (tryInsert(connections.get(i))) {
                    return i;
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw new TimeoutException("no replica accepted a write");
    }

    private boolean tryInsert(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (" + rowId + ")");
            return true;
        } catch (SQLException readOnly) {
            return false;
        }
    }

    private void awaitRowOnAllReplicas(int promotedIndex, long deadline) throws SQLException, TimeoutException {
        for (int i = 0; i < connections.size(); i++) {
            while (i != promotedIndex && !hasRow(connections.get(i))) {
                if (System.nanoTime() > deadline) {
                    throw new TimeoutException(replicas.get(i) + " did not replicate the row");
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }

    private boolean hasRow(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT 1 FROM " + WriteLoad.TABLE + " WHERE id = " + rowId)) {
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
