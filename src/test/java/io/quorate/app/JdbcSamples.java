package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.JdbcFixture.execute;
import static io.quorate.app.JdbcFixture.value;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.sql.BatchUpdateException;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;

/** Makes ordinary JDBC calls and records their outcomes, so that two drivers can be compared. */
final class JdbcSamples {

    private static final String INSERT = "INSERT INTO sample (n, b, t) VALUES (?, ?, ?)";
    private static final String SELECT = "SELECT id, n, b, t FROM sample ORDER BY id";

    @FunctionalInterface
    private interface Step {
        void run() throws Exception;
    }

    private final Map<String, String> outcomes = new TreeMap<>();
    private final Connection connection;
    private final Connection observer;
    private final int streamingFetchSize;

    private JdbcSamples(Connection connection, Connection observer) throws SQLException {
        this.connection = connection;
        this.observer = observer;
        streamingFetchSize = streamingFetchSize(connection);
    }

    static int streamingFetchSize(Connection connection) throws SQLException {
        return connection.getMetaData().getDriverName().contains("MariaDB") ? 1 : Integer.MIN_VALUE;
    }

    /** The outcomes by name. The URL must allow several statements in one query. */
    static Map<String, String> run(String url) throws Exception {
        try (Connection connection = JdbcFixture.open(url);
                Connection observer = JdbcFixture.open(url)) {
            execute(connection, "DROP TABLE IF EXISTS sample");
            execute(
                    connection,
                    "CREATE TABLE sample (id INT AUTO_INCREMENT PRIMARY KEY, n INT UNIQUE, b BLOB, t TEXT)");
            JdbcSamples samples = new JdbcSamples(connection, observer);
            samples.runAll();
            return samples.outcomes;
        }
    }

    private void runAll() throws Exception {
        metadata();
        parameters();
        lobs();
        batches();
        transactions();
        results();
        closing();
        errors();
        interruptions();
        record("contents", () -> query(SELECT));
        connection.close();
        record("closed connection", () -> List.of(connection.isClosed(), connection.isValid(1)));
        attempt("second close", connection::close);
    }

    private void metadata() throws Exception {
        DatabaseMetaData metadata = connection.getMetaData();
        getters(
                "metadata",
                DatabaseMetaData.class,
                metadata,
                "getURL|getConnection|getSchemas|getClientInfoProperties");
        getters("connection", Connection.class, connection, "getMetaData");
        record("metadata's connection", () -> connection.equals(metadata.getConnection()));
        record("columns", () -> metadata.getColumns("orders", null, "sample", "%"));
        record("keys", () -> metadata.getPrimaryKeys("orders", null, "sample"));
        record("native SQL", () -> connection.nativeSQL("SELECT {fn ucase('a')}"));
        record(
                "wrapper",
                () -> List.of(connection.isWrapperFor(Connection.class), connection.isWrapperFor(List.class)));
        record("bad unwrap", () -> connection.unwrap(List.class));
        attempt("client info", () -> connection.setClientInfo("ApplicationName", "shop"));
        record("client info read", () -> connection.getClientInfo("ApplicationName"));
        try (PreparedStatement select = connection.prepareStatement("SELECT n FROM sample WHERE id = ?")) {
            getters("statement", Statement.class, select, "getConnection|getGeneratedKeys|getMoreResults");
            record("parameter count", () -> select.getParameterMetaData().getParameterCount());
            record("column type", () -> select.getMetaData().getColumnTypeName(1));
            record("literal", () -> select.enquoteLiteral("it's"));
        }
    }

    private void getters(String prefix, Class<?> type, Object target, String excluded) {
        for (Method method : type.getDeclaredMethods()) {
            String name = method.getName();
            boolean isGetter = type == DatabaseMetaData.class || name.matches("(get|is).*");
            if (isGetter && method.getParameterCount() == 0 && !name.matches(excluded)) {
                record(prefix + "." + name, () -> method.invoke(target));
            }
        }
    }

    private void parameters() throws Exception {
        try (PreparedStatement select = connection.prepareStatement("SELECT ?, ?, ?, ?, ?, ?")) {
            select.setBigDecimal(1, new BigDecimal("1.50"));
            select.setTimestamp(2, Timestamp.valueOf("2024-02-29 01:02:03.5"));
            select.setObject(3, LocalDate.of(2024, 2, 29));
            select.setNull(4, Types.INTEGER);
            select.setString(5, "'\\ \uD83D\uDE00");
            select.setObject(6, null);
            record("types", select::executeQuery);
            record("parameters stay", select::executeQuery);
            attempt("bad index", () -> select.setInt(0, 1));
        }
        try (CallableStatement call = connection.prepareCall("{call twice(?, ?)}")) {
            call.setInt(1, 21);
            call.registerOutParameter(2, Types.INTEGER);
            record("call", call::execute);
            record("out parameter", () -> List.of(call.getInt(2), call.wasNull()));
        }
    }

    private void lobs() throws Exception {
        try (PreparedStatement insert = connection.prepareStatement(INSERT, Statement.RETURN_GENERATED_KEYS)) {
            insert.setInt(1, 1);
            insert.setBinaryStream(2, new ByteArrayInputStream("bytes".getBytes(UTF_8)));
            insert.setCharacterStream(3, new StringReader("characters"), 4);
            record("streams", insert::executeLargeUpdate);
            record("generated key", insert::getGeneratedKeys);
            Blob blob = connection.createBlob();
            blob.setBytes(1, "blob".getBytes(UTF_8));
            Clob clob = connection.createClob();
            clob.setString(1, "clob");
            insert.setInt(1, 2);
            insert.setBlob(2, blob);
            insert.setClob(3, clob);
            record("LOBs", insert::executeUpdate);
        }
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(SELECT)) {
            rows.next();
            record(
                    "LOB lengths",
                    () -> List.of(rows.getBlob(3).length(), rows.getClob(4).length()));
            record("read stream", () -> rows.getBinaryStream("b").readAllBytes());
        }
    }

    private void batches() throws Exception {
        try (PreparedStatement insert = connection.prepareStatement(INSERT, Statement.RETURN_GENERATED_KEYS)) {
            record("empty batch", insert::executeBatch);
            for (int n = 10; n < 14; n++) {
                insert.setInt(1, n);
                if (n == 11 || n == 12) {
                    insert.setBinaryStream(2, new ByteArrayInputStream(("row " + n).getBytes(UTF_8)));
                } else {
                    insert.setBytes(2, null);
                }
                insert.setString(3, "batch");
                insert.addBatch();
            }
            record("batch", insert::executeBatch);
            record("keys of a batch", insert::getGeneratedKeys);
            insert.setInt(1, 14);
            insert.addBatch();
            insert.clearBatch();
            record("cleared batch", insert::executeLargeBatch);
            record("parameters after a batch", insert::executeUpdate);
        }
        try (Statement statement = connection.createStatement()) {
            for (int n : new int[] {20, 20, 21}) {
                statement.addBatch("INSERT INTO sample (n) VALUES (" + n + ")");
            }
            record("failing batch", statement::executeBatch);
            record("batch after a failure", statement::executeBatch);
        }
    }

    private void transactions() throws Exception {
        attempt("commit in autocommit mode", connection::commit);
        attempt("rollback in autocommit mode", connection::rollback);
        connection.setAutoCommit(false);
        execute(connection, "INSERT INTO sample (n) VALUES (30)");
        Savepoint savepoint = connection.setSavepoint("first");
        execute(connection, "INSERT INTO sample (n) VALUES (31)");
        connection.rollback(savepoint);
        attempt("release", () -> connection.releaseSavepoint(savepoint));
        record("uncommitted", () -> value(observer, "SELECT COUNT(*) FROM sample WHERE n >= 30"));
        connection.commit();
        attempt("ended savepoint", () -> connection.rollback(savepoint));
        execute(connection, "INSERT INTO sample (n) VALUES (32)");
        connection.rollback();
        execute(connection, "INSERT INTO sample (n) VALUES (33)");
        connection.setAutoCommit(true);
        record("committed", () -> value(observer, "SELECT GROUP_CONCAT(n ORDER BY n) FROM sample WHERE n >= 30"));
        record("last ID", () -> value(connection, "SELECT LAST_INSERT_ID()"));
        connection.setReadOnly(true);
        attempt("write while read-only", () -> execute(connection, "INSERT INTO sample (n) VALUES (34)"));
        connection.setReadOnly(false);
        attempt("bad isolation", () -> connection.setTransactionIsolation(99));
        attempt("bad catalog", () -> connection.setCatalog("missing"));
        record("catalog", connection::getCatalog);
    }

    private void results() throws Exception {
        try (Statement statement = connection.createStatement()) {
            record("several results", () -> statement.execute("SELECT 1; DO 1; SELECT 2"));
            record("same result", () -> statement.getResultSet().equals(statement.getResultSet()));
            record(
                    "result's statement",
                    () -> statement.equals(statement.getResultSet().getStatement()));
            record("second result", () -> List.of(statement.getMoreResults(), statement.getUpdateCount()));
            record("third result", () -> statement.getMoreResults() + describe(statement.getResultSet()));
            statement.execute("SELECT 1 / 0");
            record("warning", () -> statement.getWarnings().getErrorCode());
            statement.setMaxRows(2);
            record("row limit", () -> statement.executeQuery(SELECT));
            statement.setMaxRows(0);
            statement.setFetchSize(streamingFetchSize);
            record("streamed", () -> statement.executeQuery(SELECT));
            try (ResultSet rows = statement.executeQuery(SELECT)) {
                rows.next();
                record("query while streaming", () -> query("SELECT 1"));
            }
        }
        try (Statement statement =
                        connection.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE);
                ResultSet rows = statement.executeQuery(SELECT)) {
            record("scroll", () -> List.of(rows.last(), rows.getRow(), rows.absolute(2)));
            rows.updateString("t", "updated");
            attempt("update row", rows::updateRow);
            attempt("refresh row", rows::refreshRow);
            rows.moveToInsertRow();
            rows.updateInt("n", 40);
            attempt("insert row", rows::insertRow);
            rows.moveToCurrentRow();
            rows.absolute(3);
            attempt("delete row", rows::deleteRow);
        }
    }

    private void closing() throws Exception {
        Statement statement = connection.createStatement();
        ResultSet first = statement.executeQuery(SELECT);
        ResultSet second = statement.executeQuery(SELECT);
        record("result after the next query", first::isClosed);
        statement.close();
        record("result of a closed statement", second::isClosed);
        record("closed result", second::next);
        record("closed statement is a connection error", () -> {
            try {
                return statement.execute("SELECT 1");
            } catch (SQLException e) {
                return e.getSQLState().startsWith("08");
            }
        });
        Statement completing = connection.createStatement();
        completing.closeOnCompletion();
        completing.executeQuery(SELECT).close();
        record("close on completion", completing::isClosed);
    }

    private void errors() throws Exception {
        record("syntax", () -> query("SELEC 1"));
        record("missing table", () -> query("SELECT * FROM missing"));
        record("empty SQL", () -> query(""));
        attempt("duplicate", () -> execute(connection, "INSERT INTO sample (n) VALUES (1)"));
        attempt("no privilege", () -> execute(connection, "SELECT * FROM mysql.user"));
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            record("missing parameter", insert::execute);
            attempt("bad row limit", () -> insert.setMaxRows(-1));
        }
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(SELECT)) {
            record("before the first row", () -> rows.getInt(1));
            rows.next();
            record("missing column", () -> rows.getInt("missing"));
        }
    }

    private void interruptions() throws Exception {
        String slow = "SELECT n FROM sample WHERE SLEEP(60) = 0";
        try (Statement statement = connection.createStatement()) {
            Future<String> call = JdbcFixture.inBackground(() -> outcomeOf(() -> statement.executeQuery(slow)));
            awaitThat("the query runs")
                    .until(() -> value(
                                    observer,
                                    "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User sleep'")
                            .equals("1"));
            statement.cancel();
            // Connector/J raises either its own exception or the server's, depending on a race.
            outcomes.put("cancel", JdbcFixture.resultOf(call).replaceAll(".*(Cancelled|Interrupted).*", "cancelled"));
            record("after cancel", () -> statement.executeQuery("SELECT 1"));
            statement.setQueryTimeout(1);
            record("query timeout", () -> statement.executeQuery(slow));
            record("after a timeout", () -> connection.isValid(0));
        }
    }

    private String query(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return describe(statement.executeQuery(sql));
        }
    }

    private void attempt(String name, Step step) {
        record(name, () -> {
            step.run();
            return "done";
        });
    }

    private void record(String name, Callable<?> call) {
        outcomes.put(name, outcomeOf(call));
    }

    private static String outcomeOf(Callable<?> call) {
        try {
            return describe(call.call());
        } catch (Exception e) {
            Throwable cause = e instanceof InvocationTargetException ? Objects.requireNonNull(e.getCause()) : e;
            if (!(cause instanceof SQLException error)) {
                return cause.getClass().getName();
            }
            return error.getClass().getName() + " " + error.getSQLState() + " " + error.getErrorCode()
                    + (error instanceof BatchUpdateException batch ? Arrays.toString(batch.getUpdateCounts()) : "");
        }
    }

    private static String describe(Object result) throws SQLException {
        if (!(result instanceof ResultSet rows)) {
            return Arrays.deepToString(new Object[] {result});
        }
        List<String> cells = new ArrayList<>();
        try (rows) {
            while (rows.next()) {
                for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                    cells.add(rows.getString(column));
                }
            }
        }
        return cells.toString();
    }
}
