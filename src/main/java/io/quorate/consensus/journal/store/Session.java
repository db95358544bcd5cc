package io.quorate.consensus.journal.store;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A connection with a cache of prepared statements. Not thread-safe. */
public final class Session implements AutoCloseable {

    /**
     * A batch is sent after this many rows. The MySQL driver merges a batch into one statement, which may have at most
     * 65,535 placeholders.
     */
    private static final int BATCH_ROWS = 1_000;

    private final Connection connection;
    private final Map<String, PreparedStatement> preparedStatements = new HashMap<>();
    private long batchedRows;

    public Session(Connection connection) {
        this.connection = connection;
    }

    public Connection connection() {
        return connection;
    }

    /** Returns the cached statement for this SQL, preparing it on first use. The caller must set all parameters. */
    public PreparedStatement prepare(String sql) throws SQLException {
        PreparedStatement statement = preparedStatements.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            preparedStatements.put(sql, statement);
        }
        return statement;
    }

    /**
     * Adds the current parameters to the batch, which may be sent early. Only one statement per session may use this
     * method.
     */
    void addBatch(PreparedStatement statement) throws SQLException {
        statement.addBatch();
        if (++batchedRows % BATCH_ROWS == 0) {
            statement.executeBatch();
        }
    }

    /** Runs a statement without parameters, such as DDL. */
    public void execute(String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    /** First column of the first row as text; throws when there is no row. */
    public String queryText(String sql) throws SQLException {
        try (var statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            if (!rows.next()) {
                throw new SQLException("The query returned no rows: " + sql);
            }
            return String.valueOf(rows.getString(1));
        }
    }

    /** Maps the current row. */
    @FunctionalInterface
    public interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    /** Returns the number of rows that matched. */
    public int update(String sql, Object... parameters) throws SQLException {
        return bind(sql, parameters).executeUpdate();
    }

    public <T> List<T> query(String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        List<T> results = new ArrayList<>();
        try (ResultSet rows = bind(sql, parameters).executeQuery()) {
            while (rows.next()) {
                results.add(mapper.map(rows));
            }
        }
        return results;
    }

    private PreparedStatement bind(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = prepare(sql);
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }

    /** Closes the statements but not the connection. */
    @Override
    public void close() throws SQLException {
        for (PreparedStatement statement : preparedStatements.values()) {
            statement.close();
        }
        preparedStatements.clear();
    }
}
