package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A session that returns canned rows by statement prefix, and no rows for any other statement. */
public final class FakeSession implements Session {

    /** The statements sent, one list per round trip. */
    public final List<List<String>> sentBatches = new ArrayList<>();

    public final List<String> blockedStatements = new ArrayList<>();

    private final Map<String, List<Row>> rowsByPrefix = new LinkedHashMap<>();
    private final Map<String, Integer> errorNumbersByPrefix = new LinkedHashMap<>();

    /** Simulates a server with the given version and global variables. */
    public static FakeSession of(String version, String... variables) {
        FakeSession session = new FakeSession();
        session.withRows("SELECT @@global.version AS version, ", Row.of("version", version, "version_comment", ""));
        session.withVariables(variables);
        return session;
    }

    public FakeSession withVariables(String... variables) {
        Row[] rows = new Row[variables.length];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = Row.of("Variable_name", variables[i], "Value", "1");
        }
        return withRows("SHOW GLOBAL VARIABLES", rows);
    }

    public FakeSession withRows(String prefix, Row... rows) {
        errorNumbersByPrefix.remove(prefix);
        rowsByPrefix.put(prefix, List.of(rows));
        return this;
    }

    /** @param errorNumber the MySQL error number, or 0 for a lost connection */
    public FakeSession withError(String prefix, int errorNumber) {
        errorNumbersByPrefix.put(prefix, errorNumber);
        return this;
    }

    @Override
    public List<String> blockedStatements() {
        return blockedStatements;
    }

    @Override
    public void streamBinlogEvents(String file, long position, Predicate<RawEvent> reader) {
        throw new AssertionError("this server has no binary log");
    }

    @Override
    public List<Row> query(String sql) throws SQLException {
        return queryAll(List.of(sql)).get(0);
    }

    @Override
    public List<List<Row>> queryAll(List<String> statements) throws SQLException {
        sentBatches.add(List.copyOf(statements));
        List<List<Row>> results = new ArrayList<>();
        for (String statement : statements) {
            results.add(rowsFor(statement));
        }
        return results;
    }

    private List<Row> rowsFor(String statement) throws SQLException {
        for (Map.Entry<String, Integer> error : errorNumbersByPrefix.entrySet()) {
            int errorNumber = error.getValue();
            if (statement.startsWith(error.getKey())) {
                throw new SQLException("error " + errorNumber, errorNumber == 0 ? "08S01" : "HY000", errorNumber);
            }
        }
        return rowsByPrefix.entrySet().stream()
                .filter(entry -> statement.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(List.of());
    }
}
