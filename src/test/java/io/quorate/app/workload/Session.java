package io.quorate.app.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;

/** One connection of the {@link Application}. */
record Session(Connection connection) implements AutoCloseable {

    void execute(String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    long status(String variable) throws SQLException {
        return number("SHOW STATUS LIKE '" + variable + "'");
    }

    /** The last column of the first row. */
    long number(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            assertThat(rows.next()).as(query).isTrue();
            return rows.getLong(rows.getMetaData().getColumnCount());
        }
    }

    /** Returns the server's error number, or 0 if the statement succeeds. */
    int errorOf(String sql) {
        try {
            execute(sql);
            return 0;
        } catch (SQLException e) {
            if (e.getErrorCode() == 0) {
                throw new AssertionError(sql + " got no answer", e);
            }
            return e.getErrorCode();
        }
    }

    /** Runs {@link #errorOf} on another thread. */
    CompletableFuture<Integer> begin(String sql) {
        return CompletableFuture.supplyAsync(() -> errorOf(sql), task -> new Thread(task).start());
    }

    void expectError(int number, String sql) {
        assertThat(errorOf(sql)).as(sql).isEqualTo(number);
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
