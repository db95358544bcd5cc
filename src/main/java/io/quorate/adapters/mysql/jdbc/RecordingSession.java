package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.binlog.RawEvent;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.model.ProbeFailure;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;

/** A session without a server. It records each statement that would change one, and answers queries with prepared rows. */
final class RecordingSession implements Session, SessionRunner {

    /** Stands for values that are known only at run time. No real value has these digits. */
    private static final long FIRST_UNKNOWN_NUMBER = 765_432_109_876_543_000L;

    private final List<String> statements = new ArrayList<>();
    private final Map<String, List<Row>> answers = new LinkedHashMap<>();
    private final List<String> placeholders = new ArrayList<>();
    private boolean recordsQueries;

    /** Gives these rows to each query that contains the text. Any other query gets no row. */
    void answer(String partOfQuery, Row... rows) {
        answers.put(partOfQuery, List.of(rows));
    }

    /** Returns a number that the statements show as the placeholder. A GTID or a word that ends with it is shown in the same way. */
    long unknown(String placeholder) {
        placeholders.add(placeholder);
        return FIRST_UNKNOWN_NUMBER + placeholders.size() - 1;
    }

    void recordQueries() {
        recordsQueries = true;
    }

    List<String> statements() {
        return statements.stream().map(this::withPlaceholders).toList();
    }

    private String withPlaceholders(String statement) {
        String text = statement;
        for (int i = 0; i < placeholders.size(); i++) {
            text = text.replaceAll(
                    "[\\w!:-]*" + (FIRST_UNKNOWN_NUMBER + i),
                    Matcher.quoteReplacement("<" + placeholders.get(i) + ">"));
        }
        return text;
    }

    @Override
    public List<Row> query(String sql) {
        boolean isQuery = sql.startsWith("SELECT ") || sql.startsWith("SHOW ");
        if (recordsQueries || !isQuery) {
            statements.add(sql);
        }
        return answers.entrySet().stream()
                .filter(answer -> isQuery && sql.contains(answer.getKey()))
                .flatMap(answer -> answer.getValue().stream())
                .toList();
    }

    @Override
    public List<List<Row>> queryAll(List<String> batch) {
        return batch.stream().map(this::query).toList();
    }

    @Override
    public void streamBinlogEvents(String file, long position, Predicate<RawEvent> reader) throws SQLException {
        throw new SQLException("a dry run reads no binary log");
    }

    @Override
    public <T> T call(SessionCallback<T> call) throws ServerException {
        try {
            return call.run(this);
        } catch (SQLException e) {
            throw new ServerException(
                    new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, String.valueOf(e.getMessage()), false),
                    e.getErrorCode(),
                    e);
        }
    }
}
