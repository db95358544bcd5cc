package io.quorate.jdbc;

import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The options, parameters and batch of a statement: what is needed to make it again on another link. */
final class RecordedCalls {

    private final Map<Object, Invocation> options = new LinkedHashMap<>();
    private final Map<Object, Invocation> parameters = new LinkedHashMap<>();
    private final List<Invocation> batch = new ArrayList<>();

    /** Stream parameters are passed on at the last moment, because they can be read only once. */
    private final Map<Object, Invocation> unreadStreams = new LinkedHashMap<>();

    private boolean isBatchHeldBack;

    void setOption(Object key, Invocation call) {
        options.remove(key);
        options.put(key, call);
    }

    boolean hasOption(String name) {
        return options.containsKey(name);
    }

    void setParameter(Invocation call) throws SQLException {
        Object index = call.first(Object.class);
        (call.hasStream() ? parameters : unreadStreams).remove(index);
        (call.hasStream() ? unreadStreams : parameters).put(index, call);
    }

    void clearParameters() {
        parameters.clear();
        unreadStreams.clear();
    }

    Optional<String> textParameter(int index) {
        Invocation setter = parameters.get(index);
        return setter != null && setter.argument(1) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    boolean hasPassedStream() {
        return parameters.values().stream().anyMatch(Invocation::hasStream);
    }

    /** Whether the batch, with the current parameters, has a stream. It is then passed on at the last moment too. */
    boolean holdsBatchBack() {
        return isBatchHeldBack || !unreadStreams.isEmpty();
    }

    void addBatch(Invocation call) {
        isBatchHeldBack = holdsBatchBack();
        if (call.argumentCount() == 0) {
            batch.addAll(parameters.values());
            batch.addAll(unreadStreams.values());
        }
        batch.add(call);
    }

    int batchSize() {
        return (int)
                batch.stream().filter(call -> call.name().equals("addBatch")).count();
    }

    void clearBatch() {
        batch.clear();
        isBatchHeldBack = false;
    }

    void passStreams(Statement statement, boolean isBatch) throws SQLException {
        if (!holdsBatchBack()) {
            return;
        }
        parameters.putAll(unreadStreams);
        unreadStreams.clear();
        if (isBatch && isBatchHeldBack) {
            statement.clearBatch();
            replay(batch, statement);
        }
        replay(parameters.values(), statement);
    }

    void replayOn(Statement statement) throws SQLException {
        if (options.isEmpty() && batch.isEmpty() && parameters.isEmpty()) {
            return;
        }
        if ((!isBatchHeldBack && batch.stream().anyMatch(Invocation::hasStream)) || hasPassedStream()) {
            throw SqlErrors.cannotMove("a stream parameter that has been passed on");
        }
        replay(options.values(), statement);
        if (!isBatchHeldBack) {
            replay(batch, statement);
        }
        replay(parameters.values(), statement);
    }

    private static void replay(Iterable<Invocation> calls, Statement statement) throws SQLException {
        for (Invocation call : calls) {
            var _ = call.on(statement);
        }
    }
}
