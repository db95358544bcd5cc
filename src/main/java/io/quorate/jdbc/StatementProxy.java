package io.quorate.jdbc;

import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A statement of any kind. It passes each call to a statement of the wrapped driver, and records the calls that are
 * needed to make the same statement on another link.
 */
final class StatementProxy extends JdbcProxy {

    /** They describe the last execution, so no other statement can answer them. */
    private static final Set<String> RESULT_METHODS =
            Set.of("getResultSet", "getUpdateCount", "getLargeUpdateCount", "getMoreResults", "getGeneratedKeys");

    private record Binding(Link link, Statement statement) {}

    private record Result(ResultSet rows, ResultSet proxy) {}

    private final Session session;
    private final Connection connection;
    private final Invocation creation;
    private final String preparedSql;
    private final SqlEffect preparedEffect;
    private final Map<Object, Invocation> options = new LinkedHashMap<>();
    private final Map<Object, Invocation> parameters = new LinkedHashMap<>();
    private final List<Invocation> batch = new ArrayList<>();

    /** Stream parameters are passed on at the last moment, because they can be read only once. */
    private final Map<Object, Invocation> unreadStreams = new LinkedHashMap<>();

    /** Whether the batch has a stream parameter, and is therefore passed on at the last moment too. */
    private boolean isBatchHeldBack;

    /** Whether the wrapped statement lacks a recorded call, because its link was lost. */
    private boolean hasMissedCall;

    private @Nullable SqlEffect batchEffect;
    private @Nullable Result lastResult;
    private Runnable endStreaming = () -> {};
    private volatile @Nullable Binding binding;
    private volatile boolean isClosed;
    private volatile boolean isCancelled;

    private StatementProxy(Session session, Connection connection, Invocation creation) throws SQLException {
        this.session = session;
        this.connection = connection;
        this.creation = creation;
        this.preparedSql = creation.returnType() == Statement.class ? "" : creation.first(String.class);
        this.preparedEffect = session.effectOfPrepared(preparedSql);
    }

    static Object create(Session session, Connection connection, Invocation creation) throws SQLException {
        StatementProxy proxy = new StatementProxy(session, connection, creation);
        var unused = session.query(proxy::bind);
        return proxy.as(creation.returnType());
    }

    @Override
    @Nullable
    Object handle(Object self, Invocation call) throws SQLException {
        String name = call.name();
        if (name.equals("isClosed")) {
            return isClosed || session.isClosed() || hasClosedItself();
        }
        if (name.equals("close")) {
            close();
            return null;
        }
        if (session.isClosed()) {
            throw SqlErrors.closed("connection");
        }
        if (isClosed) {
            // Not of class 08, which would make a pool discard the connection.
            throw new SQLException("Quorate: the statement is closed", "HY010");
        }
        if (name.startsWith("execute")) {
            return execute((Statement) self, call);
        }
        if (call.returnType() == void.class) {
            change(call);
            return null;
        }
        return switch (name) {
            case "getConnection" -> connection;
            case "unwrap" -> session.unwrap(link -> call.on(bind(link), Object.class));
            case "getWarnings" -> askServer(call);
            default -> read((Statement) self, call);
        };
    }

    private void change(Invocation call) throws SQLException {
        String name = call.name();
        if (name.startsWith("set") && call.declaringType() != Statement.class) {
            setParameter(call.keep());
            return;
        }
        if (name.equals("addBatch")) {
            addBatch(call);
            return;
        }
        if (name.equals("cancel")) {
            isCancelled = true;
            var unused = askServer(call);
            return;
        }
        pass(call);
        switch (name) {
            case "clearWarnings" -> {}
            case "clearParameters" -> {
                parameters.clear();
                unreadStreams.clear();
            }
            case "clearBatch" -> clearBatch();
            case "registerOutParameter" -> options.put(call.first(Object.class), call);
            default -> {
                options.remove(name);
                options.put(name, call);
            }
        }
    }

    private void setParameter(Invocation call) throws SQLException {
        Object index = call.first(Object.class);
        if (call.hasStream()) {
            parameters.remove(index);
            unreadStreams.put(index, call);
        } else {
            pass(call);
            unreadStreams.remove(index);
            parameters.put(index, call);
        }
    }

    private void addBatch(Invocation call) throws SQLException {
        isBatchHeldBack |= !unreadStreams.isEmpty();
        if (!isBatchHeldBack) {
            pass(call);
        }
        boolean isPrepared = call.argumentCount() == 0;
        SqlEffect effect = isPrepared ? preparedEffect : session.effectOf(call.first(String.class));
        batchEffect = Objects.requireNonNullElse(batchEffect, effect).then(effect);
        if (isPrepared) {
            batch.addAll(parameters.values());
            batch.addAll(unreadStreams.values());
        }
        batch.add(call);
    }

    private void clearBatch() {
        batch.clear();
        batchEffect = null;
        isBatchHeldBack = false;
    }

    private void passStreams(Statement statement, boolean isBatch) throws SQLException {
        if (unreadStreams.isEmpty() && !isBatchHeldBack) {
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

    private @Nullable Object execute(Statement self, Invocation call) throws SQLException {
        boolean isBatch = call.name().endsWith("Batch");
        boolean hasOwnSql = call.argumentCount() > 0;
        String sql = hasOwnSql ? call.first(String.class) : preparedSql;
        SqlEffect effect = hasOwnSql ? session.effectOf(sql) : preparedEffect;
        isCancelled = false;
        try {
            return session.execute(
                    isBatch ? Objects.requireNonNullElse(batchEffect, SqlEffect.NEUTRAL) : effect,
                    new Session.Execution<Object>() {
                        @Override
                        public void bind(Link link) throws SQLException {
                            if (isCancelled) {
                                throw new SQLException("Quorate: the statement was cancelled while it waited", "70100");
                            }
                            var unused = StatementProxy.this.bind(link);
                        }

                        @Override
                        public @Nullable Object run(Link link) throws SQLException {
                            return send(self, call, link);
                        }

                        @Override
                        public boolean isRepeatable() {
                            return !isBatch && parameters.values().stream().noneMatch(Invocation::hasStream);
                        }

                        @Override
                        public String sql() {
                            return sql;
                        }
                    });
        } finally {
            if (isBatch) {
                clearBatch();
                // Otherwise a batch that was never sent would stay in the wrapped statement.
                discardWrappedBatch();
            }
        }
    }

    private void discardWrappedBatch() {
        try {
            bound().statement().clearBatch();
        } catch (SQLException e) {
            // The statement is closed, so it cannot run the batch.
        }
    }

    private @Nullable Object send(Statement self, Invocation call, Link link) throws SQLException {
        Statement statement = bound().statement();
        endStreaming.run();
        passStreams(statement, call.name().endsWith("Batch"));
        boolean mayStream = statement.getFetchSize() != 0;
        Object result = call.on(statement);
        if (mayStream && (result instanceof ResultSet || Boolean.TRUE.equals(result))) {
            endStreaming = session.holdForStreaming(link);
        }
        return result instanceof ResultSet rows ? wrap(self, rows) : result;
    }

    @SuppressWarnings("ReferenceEquality")
    private ResultSet wrap(Statement self, ResultSet rows) {
        if (lastResult == null || lastResult.rows() != rows) {
            lastResult = new Result(
                    rows, ResultProxy.of(session, bound().link(), rows, self, endStreaming, this::closeIfComplete));
        }
        return lastResult.proxy();
    }

    /** After {@code closeOnCompletion}, the wrapped statement closes itself. It must not return on another link. */
    private void closeIfComplete() {
        if (options.containsKey("closeOnCompletion")
                && (hasClosedItself() || bound().link().isAborted())) {
            close();
        }
    }

    private boolean hasClosedItself() {
        try {
            return !bound().link().isAborted() && bound().statement().isClosed();
        } catch (SQLException e) {
            return false;
        }
    }

    private @Nullable Object read(Statement self, Invocation call) throws SQLException {
        Binding current = bound();
        boolean isResult = RESULT_METHODS.contains(call.name()) || call.declaringType() == CallableStatement.class;
        try {
            if (isResult || !hasMissedCall) {
                Object result = call.on(current.statement());
                return result instanceof ResultSet rows ? wrap(self, rows) : result;
            }
        } catch (SQLException e) {
            if (isResult || !current.link().isLostBy(e)) {
                throw session.explain(e, current.link());
            }
        }
        return session.query(link -> call.on(bind(link)));
    }

    /**
     * Makes a call that needs no server. The wrapped statement checks it even on an aborted link, so that a wrong call is
     * not recorded.
     */
    private void pass(Invocation call) throws SQLException {
        Binding current = bound();
        try {
            var unused = call.on(current.statement());
        } catch (SQLException e) {
            if (isUsageError(e, current.link()) || !current.link().isLostBy(e)) {
                throw e;
            }
            hasMissedCall = true;
        }
    }

    /** Without its server, a statement has no warnings and nothing to cancel. */
    private @Nullable Object askServer(Invocation call) throws SQLException {
        Binding current = bound();
        try {
            return current.link().isAborted() ? null : call.on(current.statement());
        } catch (SQLException e) {
            if (current.link().isLostBy(e)) {
                return null;
            }
            throw e;
        }
    }

    private Binding bound() {
        return Objects.requireNonNull(binding);
    }

    /** Returns the wrapped statement, which is made again if it belongs to another link. */
    @SuppressWarnings("ReferenceEquality")
    private Statement bind(Link link) throws SQLException {
        Binding old = binding;
        if (old != null && old.link() == link) {
            return old.statement();
        }
        Statement statement = creation.on(link.connection(), Statement.class);
        link.addOwner();
        Binding next = new Binding(link, statement);
        if (old != null) {
            try {
                replayOn(statement);
            } catch (SQLException e) {
                release(next);
                throw e;
            }
            release(old);
        }
        binding = next;
        hasMissedCall = false;
        return statement;
    }

    private void replayOn(Statement statement) throws SQLException {
        if ((!isBatchHeldBack && batch.stream().anyMatch(Invocation::hasStream))
                || parameters.values().stream().anyMatch(Invocation::hasStream)) {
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
            var unused = call.on(statement);
        }
    }

    private void close() {
        if (!isClosed) {
            isClosed = true;
            release(bound());
        }
    }

    private void release(Binding old) {
        try {
            old.statement().close();
        } catch (SQLException e) {
            var unused = old.link().isLostBy(e);
        } finally {
            endStreaming.run();
            old.link().removeOwner();
        }
    }

    @Override
    public String toString() {
        return bound().statement().toString();
    }
}
