package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.connection.ConnectionGuard;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ServerGrant;
import io.quorate.model.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

final class JdbcCanaryConnection implements CanaryConnection {

    private static final int NO_SUCH_SCHEMA = 1049;
    private static final int NO_SUCH_TABLE = 1146;
    private static final int NO_SUCH_COLUMN = 1054;
    private static final int READ_ONLY = 1290;

    /** Has no race, because the variable cannot be set while a writing statement runs. */
    private static final String IS_WRITABLE = "CONCAT(@@global.read_only) IN ('0', 'OFF')";

    private final ConnectionGuard guard;
    private final Duration timeout;
    private final TableName table;

    JdbcCanaryConnection(ConnectionGuard guard, Duration timeout, TableName table) {
        this.guard = guard;
        this.timeout = timeout;
        this.table = table;
    }

    @Override
    public Optional<String> obstacle() throws ServerException {
        return guard.call(timeout, (session, deadline) -> obstacle(session));
    }

    private Optional<String> obstacle(Session session) throws SQLException {
        Row server = session.query("SELECT CURRENT_USER() AS account, @@session.binlog_format AS format")
                .get(0);
        if (server.textOrEmpty("format").equals("STATEMENT")) {
            // A replica would evaluate the condition on read_only itself, and skip the row.
            return Optional.of(
                    "binlog_format is STATEMENT, in which the canary's rows do not replicate; use ROW or MIXED");
        }
        try {
            boolean exists = check(session, selectSql(0));
            check(session, insertSql(0, 0, List.of(0L)));
            check(session, deleteSql());
            if (!exists) {
                check(session, createSql());
            }
            return Optional.empty();
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_SUCH_COLUMN) {
                return Optional.of(table + " is not a table of Quorate's drills; set DrillTable to an unused name");
            }
            if (!SqlErrors.isAccessDenied(e)) {
                throw e;
            }
            String account = server.textOrEmpty("account");
            int at = account.lastIndexOf('@');
            return Optional.of("Quorate's account may not use the canary's table " + table
                    + "; run on the primary: " + ServerGrant.DRILL.advice(ServerGrant.Scope.ofSchema(table.schema()))
                    + " TO "
                    + SqlText.quoteWithEscapes(account.substring(0, Math.max(0, at))) + "@"
                    + SqlText.quoteWithEscapes(account.substring(at + 1)));
        }
    }

    /**
     * Prepares the statement without running it. The server checks the privileges before it opens the table.
     *
     * @return false if the table does not exist
     */
    private static boolean check(Session session, String sql) throws SQLException {
        try {
            session.query("PREPARE drill_check FROM " + SqlText.quote(sql));
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() != READ_ONLY && !isTableMissing(e)) {
                throw e;
            }
            return !isTableMissing(e);
        }
    }

    private static boolean isTableMissing(SQLException error) {
        return error.getErrorCode() == NO_SUCH_TABLE || error.getErrorCode() == NO_SUCH_SCHEMA;
    }

    @Override
    public void prepare() throws ServerException {
        guard.call(timeout, (session, deadline) -> {
            try {
                session.query(deleteSql());
            } catch (SQLException e) {
                if (!isTableMissing(e)) {
                    throw e;
                }
                createTable(session);
            }
            return true;
        });
    }

    private void createTable(Session session) throws SQLException {
        try {
            runIfWritable(session, createSql());
        } catch (SQLException e) {
            if (e.getErrorCode() != NO_SUCH_SCHEMA) {
                throw e;
            }
            runIfWritable(session, table.createSchemaSql());
            runIfWritable(session, createSql());
        }
    }

    /** DDL takes no condition, so the server chooses the statement in the same round trip. */
    private static void runIfWritable(Session session, String sql) throws SQLException {
        session.queryAll(List.of(
                "SET @drill_ddl = IF(" + IS_WRITABLE + ", " + SqlText.quote(sql) + ", 'DO 0')",
                "PREPARE drill_ddl FROM @drill_ddl",
                "EXECUTE drill_ddl"));
    }

    @Override
    public OptionalLong write(long run, long sequence, List<Long> serverIds) throws ServerException {
        return guard.call(timeout, (session, deadline) -> {
            Row result = session.queryAll(List.of(
                            insertSql(run, sequence, serverIds), "SELECT ROW_COUNT() AS written, @@server_id AS id"))
                    .get(1)
                    .get(0);
            return result.numberOrZero("written") > 0 ? result.number("id") : OptionalLong.empty();
        });
    }

    @Override
    public Set<Long> sequences(long run) throws ServerException {
        return guard.call(
                timeout,
                (session, deadline) -> session.query(selectSql(run)).stream()
                        .map(row -> row.numberOrZero("seq"))
                        .collect(Collectors.toSet()));
    }

    private String createSql() {
        return "CREATE TABLE IF NOT EXISTS " + table + " (drill_run BIGINT NOT NULL, seq BIGINT NOT NULL,"
                + " written_at DATETIME(6) NOT NULL, PRIMARY KEY (drill_run, seq)) ENGINE = InnoDB";
    }

    private String insertSql(long run, long sequence, List<Long> serverIds) {
        return "INSERT INTO " + table + " (drill_run, seq, written_at) SELECT " + run + ", " + sequence
                + ", UTC_TIMESTAMP(6) FROM DUAL WHERE " + IS_WRITABLE + " AND @@server_id IN "
                + serverIds.stream().map(Object::toString).collect(Collectors.joining(", ", "(", ")"));
    }

    private String selectSql(long run) {
        return "SELECT seq FROM " + table + " WHERE drill_run = " + run;
    }

    /** Names {@code drill_run}, so that it fails on a table that belongs to someone else. */
    private String deleteSql() {
        return "DELETE FROM " + table + " WHERE drill_run >= 0 AND written_at < UTC_TIMESTAMP() - INTERVAL 7 DAY AND "
                + IS_WRITABLE;
    }

    @Override
    public void close() {
        guard.close();
    }
}
