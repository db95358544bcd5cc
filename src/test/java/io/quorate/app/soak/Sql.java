package io.quorate.app.soak;

import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs the soak's own statements in sessions that {@link SessionDefaults} does not affect. */
final class Sql {

    static final String PLAIN_SESSION = "SET SESSION autocommit = 1, completion_type = 0, sql_mode = '',"
            + " sql_safe_updates = 0, sql_select_limit = 18446744073709551615";

    private Sql() {}

    /** Converts the current row. */
    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    static void execute(SandboxServer server, String... statements) {
        server.execute(
                Stream.concat(Stream.of(PLAIN_SESSION), Stream.of(statements)).toArray(String[]::new));
    }

    static <T> List<T> query(SandboxServer server, String sql, RowReader<T> reader) {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(PLAIN_SESSION);
            List<T> results = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery(sql)) {
                while (rows.next()) {
                    results.add(reader.read(rows));
                }
            }
            return results;
        } catch (SQLException e) {
            throw new SandboxException(server + " failed to run `" + sql + "`: " + e.getMessage(), e);
        }
    }
}
