package io.quorate.jdbc;

import java.sql.BatchUpdateException;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A statement of any kind. It passes each call to a statement of the wrapped driver, and records the calls that are
 * needed to make the same statement on another link. Making one never waits for a server, because the application
 * cannot set its timeout earlier.
 */
final class StatementProxy extends JdbcProxy {

    /** They describe the last execution, so no other statement can answer them. */
    private static final Set<String> RESULT_METHODS =
            Set.of("getResultSet", "getUpdateCount", "getLargeUpdateCount", "getMoreResults", "getGeneratedKeys");

    private static final Set<String> LIMIT_METHODS = Set.of("setQueryTimeout", "setMaxRows", "setLargeMaxRows");

    private record Binding(Link link, Statement statement) {}

    private record Result(ResultSet rows, ResultSet proxy) {}

    private final Session session;
    private final Connection connection;
    private final StatementFactory factory;
    private final String preparedSql;
    private final SqlEffect preparedEffect;
    private final RecordedCalls calls = new RecordedCalls();

    /** Whether the wrapped statement lacks a recorded call, because its link was lost. */
    private boolean hasMissedCall;

    private @Nullable SqlEffect batchEffect;
    private @Nullable Result lastResult;
    private Runnable endStreaming = () -> {};
    private volatile @Nullable Binding binding;
    private volatile boolean isClosed;
    private volatile @Nullable Wait wait;
    private SqlEffect.Kind lastKind = SqlEffect.Kind.NEUTRAL;
    private Duration queryTimeout = Duration.ZERO;
    private boolean hasLimit;
    private long maxParameterCount = -1;

    private StatementProxy(Session session, Connection connection, Invocation creation) throws SQLException {
        this.session = session;
        this.connection = connection;
        this.factory = new StatementFactory(session, creation);
        this.preparedSql = creation.returnType() == Statement.class ? "" : creation.first(String.class);
        this.preparedEffect = session.effectOfPrepared(preparedSql);
    }

    static Object create(Session session, Connection connection, Invocation creation) throws SQLException {
        StatementProxy proxy = new StatementProxy(session, connection, creation);
        var _ = session.applyIfConnected(proxy::bind);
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
            case "getQueryTimeout" -> (int) queryTimeout.toSeconds();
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
            Wait current = wait;
            if (current != null) {
                current.cancel();
            }
            var _ = askServer(call);
            return;
        }
        pass(call);
        switch (name) {
            case "clearWarnings" -> {}
            case "clearParameters" -> calls.clearParameters();
            case "clearBatch" -> clearBatch();
            case "registerOutParameter" -> calls.setOption(call.first(Object.class), call);
            default -> {
                calls.setOption(name, call);
                if (LIMIT_METHODS.contains(name)) {
                    noteLimit(call);
                }
            }
        }
    }

    private void noteLimit(Invocation call) throws SQLException {
        hasLimit = true;
        factory.afterLimitChange();
        if (call.name().equals("setQueryTimeout")) {
            queryTimeout = Duration.ofSeconds(call.first(Integer.class));
        }
    }

    private void setParameter(Invocation call) throws SQLException {
        if (!call.hasStream()) {
            pass(call);
        }
        calls.setParameter(call);
    }

    private void addBatch(Invocation call) throws SQLException {
        if (!calls.holdsBatchBack()) {
            pass(call);
        }
        boolean isPrepared = call.argumentCount() == 0;
        SqlEffect effect = isPrepared ? preparedEffect : session.effectOf(call.first(String.class));
        batchEffect = Objects.requireNonNullElse(batchEffect, effect).then(effect);
        calls.addBatch(call);
    }

    private void clearBatch() {
        calls.clearBatch();
        batchEffect = null;
    }

    private @Nullable Object execute(Statement self, Invocation call) throws SQLException {
        boolean isBatch = call.name().endsWith("Batch");
        if (isBatch && batchEffect == null && session.isMariaDb()) {
            // That driver needs no server here, whereas preparing the statement on a new link can fail.
            return call.returnType() == int[].class ? new int[0] : new long[0];
        }
        SqlEffect single = call.argumentCount() > 0 ? session.effectOf(call.first(String.class)) : preparedEffect;
        SqlEffect effect = isBatch ? Objects.requireNonNullElse(batchEffect, SqlEffect.NEUTRAL) : single;
        Wait newWait = session.newWait().within(queryTimeout, Wait.Limit.QUERY);
        wait = newWait;
        lastKind = effect.kind();
        boolean endsBatch = isBatch;
        try {
            return session.execute(effect, new Run(self, call, isBatch), newWait);
        } catch (SQLException e) {
            // Connector/J keeps a batch that it refuses because the connection is read-only.
            endsBatch &= e instanceof BatchUpdateException || !"S1009".equals(e.getSQLState());
            throw e;
        } finally {
            if (endsBatch) {
                clearBatch();
                // Otherwise a batch that was never sent would stay in the wrapped statement.
                discardWrappedBatch();
            }
        }
    }

    private final class Run implements Execution<Object> {
        private final Statement self;
        private final Invocation call;
        private final boolean isBatch;
        private boolean switchesCatalog;
        private boolean isInOtherDatabase;
        private Optional<String> database = Optional.empty();

        Run(Statement self, Invocation call, boolean isBatch) {
            this.self = self;
            this.call = call;
            this.isBatch = isBatch;
        }

        @Override
        public void bind(Link link) throws SQLException {
            try {
                var _ = StatementProxy.this.bind(link);
            } catch (SQLException e) {
                throw isBatch && session.isMariaDb() && e.getErrorCode() > 0 ? asFailedBatch(e) : e;
            }
            factory.beforeUse();
            if (isBatch) {
                factory.beforeBatch();
            }
            isInOtherDatabase = factory.isInOtherDatabase();
            switchesCatalog = isInOtherDatabase && factory.switchesCatalog();
            database = factory.database();
        }

        @Override
        public @Nullable Object run(Link link) throws SQLException {
            Object result = send(self, call, link);
            factory.afterUse();
            return result;
        }

        @Override
        public boolean isRepeatable() {
            return !isBatch && !calls.hasPassedStream();
        }

        @Override
        public Optional<String> database() {
            return database;
        }

        @Override
        public Optional<String> textParameter(int index) {
            return calls.textParameter(index);
        }

        @Override
        public boolean switchesCatalog() {
            return switchesCatalog;
        }

        @Override
        public boolean hasOwnVariables() {
            return switchesCatalog || (isInOtherDatabase && database.isEmpty()) || (hasLimit && session.isMariaDb());
        }
    }

    /** Without the move, the server would have refused the batch itself, not its preparation. */
    private SQLException asFailedBatch(SQLException refusal) {
        int[] counts = new int[calls.batchSize()];
        Arrays.fill(counts, Statement.EXECUTE_FAILED);
        return new BatchUpdateException(
                refusal.getMessage(), refusal.getSQLState(), refusal.getErrorCode(), counts, refusal);
    }

    private void discardWrappedBatch() {
        try {
            if (binding != null) {
                bound().statement().clearBatch();
            }
        } catch (SQLException e) {
            // The statement is closed, so it cannot run the batch.
        }
    }

    private @Nullable Object send(Statement self, Invocation call, Link link) throws SQLException {
        Statement statement = bound().statement();
        endStreaming.run();
        calls.passStreams(statement, call.name().endsWith("Batch"));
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
                    rows,
                    ResultProxy.of(session, bound().link(), lastKind, rows, self, endStreaming, this::closeIfComplete));
        }
        return lastResult.proxy();
    }

    /** After {@code closeOnCompletion}, the wrapped statement closes itself. It must not return on another link. */
    private void closeIfComplete() {
        if (calls.hasOption("closeOnCompletion")
                && (hasClosedItself() || bound().link().isAborted())) {
            close();
        }
    }

    private boolean hasClosedItself() {
        try {
            return binding != null
                    && !bound().link().isAborted()
                    && bound().statement().isClosed();
        } catch (SQLException e) {
            return false;
        }
    }

    private @Nullable Object read(Statement self, Invocation call) throws SQLException {
        if (call.name().endsWith("MetaData")) {
            return session.query(link -> describe(call, link));
        }
        Binding current = binding;
        if (current == null) {
            return session.query(link -> call.on(bind(link)));
        }
        boolean isResult = RESULT_METHODS.contains(call.name()) || call.declaringType() == CallableStatement.class;
        try {
            if (isResult || !hasMissedCall) {
                Object result = call.on(current.statement());
                return result instanceof ResultSet rows ? wrap(self, rows) : result;
            }
        } catch (SQLException e) {
            if (isResult || !current.link().isLostBy(e)) {
                throw session.explain(e, lastKind, current.link());
            }
        }
        return session.query(link -> call.on(bind(link)));
    }

    private @Nullable Object describe(Invocation call, Link link) throws SQLException {
        Statement statement = bind(link);
        factory.beforeUse();
        Object description = call.on(statement);
        factory.afterUse();
        return description;
    }

    /**
     * Makes a call that needs no server. The wrapped statement checks it even on an aborted link, so that a wrong call is
     * not recorded.
     */
    private void pass(Invocation call) throws SQLException {
        Binding current = binding;
        if (current == null || hasMissedCall) {
            if (mayBeInvalid(call)) {
                var _ = session.query(link -> call.on(bind(link)));
            }
            return;
        }
        try {
            var _ = call.on(current.statement());
        } catch (SQLException e) {
            if (isUsageError(e, current.link()) || !current.link().isLostBy(e)) {
                throw e;
            }
            hasMissedCall = true;
            pass(call);
        }
    }

    /** Whether the wrapped driver has to judge a limit or the index of a parameter. */
    private boolean mayBeInvalid(Invocation call) {
        if (!(call.argument(0) instanceof Number number)) {
            return false;
        }
        if (call.declaringType() == Statement.class) {
            return number.longValue() < 0;
        }
        if (maxParameterCount < 0) {
            maxParameterCount = preparedSql.chars().filter(c -> c == '?').count();
        }
        return number.longValue() < 1 || number.longValue() > maxParameterCount;
    }

    /** Without its server, a statement has no warnings and nothing to cancel. */
    private @Nullable Object askServer(Invocation call) throws SQLException {
        Binding current = binding;
        if (current == null || current.link().isAborted()) {
            return null;
        }
        try (var _ = current.link().sockets.adoptOnThisThread()) {
            return call.on(current.statement());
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
        Statement statement = factory.create(link, calls::replayOn);
        link.addOwner();
        Binding next = new Binding(link, statement);
        if (old != null) {
            release(old);
        }
        binding = next;
        hasMissedCall = false;
        return statement;
    }

    private void close() {
        if (!isClosed) {
            isClosed = true;
            if (binding != null) {
                release(bound());
            }
        }
    }

    private void release(Binding old) {
        try {
            old.statement().close();
        } catch (SQLException e) {
            var _ = old.link().isLostBy(e);
        } finally {
            endStreaming.run();
            old.link().removeOwner();
        }
    }

    @Override
    public String toString() {
        return binding == null ? preparedSql : bound().statement().toString();
    }
}
