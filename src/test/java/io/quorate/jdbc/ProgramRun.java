package io.quorate.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The objects of one running {@link Program}. */
final class ProgramRun {

    private static final AtomicInteger RUNS = new AtomicInteger();

    /** A server frees the locks and XA transactions of a closed connection a little later, so each run has its own. */
    final String name = "'run" + RUNS.incrementAndGet() + "'";

    final RoutedServer server;
    final Connection connection;
    final Map<String, Statement> statements = new HashMap<>();

    @Nullable
    Savepoint savepoint;

    ProgramRun(RoutedServer server, Connection connection) {
        this.server = server;
        this.connection = connection;
    }

    /** Prepared at its first use, and then kept open. */
    PreparedStatement prepared(String sql) throws SQLException {
        if (!statements.containsKey(sql)) {
            statements.put(sql, sql.startsWith("{") ? connection.prepareCall(sql) : connection.prepareStatement(sql));
        }
        return (PreparedStatement) statements.get(sql);
    }

    Statement keptStatement() throws SQLException {
        if (!statements.containsKey("")) {
            statements.put("", connection.createStatement());
        }
        return statements.get("");
    }

    String executePrepared(String sql, Object parameter) throws SQLException {
        PreparedStatement statement = prepared(sql);
        statement.setObject(1, parameter);
        return results(statement, statement.execute());
    }

    void closeStatements() throws SQLException {
        for (Statement statement : statements.values()) {
            statement.close();
        }
        statements.clear();
    }

    /** What an application does after {@code 40001}. */
    void abandonTransaction() throws SQLException {
        closeStatements();
        execute(connection, "ROLLBACK");
    }

    static String execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return results(statement, statement.execute(sql));
        }
    }

    /** All cells and update counts. */
    static String results(Statement statement, boolean startsWithRows) throws SQLException {
        List<String> cells = new ArrayList<>();
        for (boolean hasRows = startsWithRows;
                hasRows || statement.getUpdateCount() != -1;
                hasRows = statement.getMoreResults()) {
            if (hasRows) {
                addCells(statement.getResultSet(), cells);
            } else {
                cells.add("count " + statement.getUpdateCount());
            }
        }
        return String.join("|", cells);
    }

    private static void addCells(ResultSet rows, List<String> cells) throws SQLException {
        while (rows.next()) {
            for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                cells.add(rows.getString(column));
            }
        }
    }
}
