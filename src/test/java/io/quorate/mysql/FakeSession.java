package io.quorate.mysql;

import io.quorate.mysql.binlog.RawEvent;
import io.quorate.mysql.sql.Row;
import io.quorate.mysql.sql.Session;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A session that returns canned rows by statement prefix, and no rows for any other statement. */
public final class FakeSession implements Session {

    /** The statements sent, one list per round trip. */
    public final List<List<String>> sent = new ArrayList<>();

    public final List<String> blocked = new ArrayList<>();

    private final Map<String, List<Row>> rowsByPrefix = new LinkedHashMap<>();
    private final Map<String, Integer> errors = new LinkedHashMap<>();

    /** Simulates a server with the given version and global variables. */
    public static FakeSession of(String version, String... variables) {
        FakeSession session = new FakeSession();
        session.answers("SELECT @@global.version AS version, ", Row.of("version", version, "version_comment", ""));
        session.hasVariables(variables);
        return session;
    }

    public FakeSession hasVariables(String... variables) {
        Row[] rows = new Row[variables.length];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = Row.of("Variable_name", variables[i], "Value", "1");
        }
        return answers("SHOW GLOBAL VARIABLES", rows);
    }

    public FakeSession answers(String prefix, Row... rows) {
        errors.remove(prefix);
        rowsByPrefix.put(prefix, List.of(rows));
        return this;
    }

    /** @param number the MySQL error number, or 0 for a lost connection */
    public FakeSession fails(String prefix, int number) {
        errors.put(prefix, number);
        return this;
    }

    @Override
    public List<String> blockedStatements() {
        return blocked;
    }

    @Override
    public void dump(String file, long position, Predicate<RawEvent> reader) {
        throw new AssertionError("this server has no binary log");
    }

    @Override
    public List<Row> query(String sql) throws SQLException {
        return queryAll(List.of(sql)).get(0);
    }

    @Override
    public List<List<Row>> queryAll(List<String> statements) throws SQLException {
        sent.add(List.copyOf(statements));
        List<List<Row>> all = new ArrayList<>();
        for (String statement : statements) {
            all.add(answer(statement));
        }
        return all;
    }

    private List<Row> answer(String statement) throws SQLException {
        for (Map.Entry<String, Integer> error : errors.entrySet()) {
            int number = error.getValue();
            if (statement.startsWith(error.getKey())) {
                throw new SQLException("error " + number, number == 0 ? "08S01" : "HY000", number);
            }
        }
        return rowsByPrefix.entrySet().stream()
                .filter(entry -> statement.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(List.of());
    }
}
