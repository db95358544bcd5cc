package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import io.quorate.jdbc.SqlEffect.Trait;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** One connection of the application, whichever server it uses at the moment. Thread-safe. */
final class Session {

    interface Unlock extends AutoCloseable {
        @Override
        void close();
    }

    private static final int MAX_CACHED_EFFECTS = 256;
    private static final int MAX_CACHED_SQL_LENGTH = 2_048;
    private static final SqlEffect COMMIT = SqlEffect.of(Kind.COMMIT, Trait.AFFECTS_NO_ROWS, Trait.MAY_SEND_NOTHING);

    private final DriverUrl url;
    private final Router router;
    private final Map<String, SqlEffect> preparedEffects = new ConcurrentHashMap<>();
    private final SessionState state;
    private final Transaction transaction;
    private final SessionLinks links;
    private final StatementRunner runner;

    /** Not a monitor, which would pin a virtual thread during each statement. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Unlock unlock = lock::unlock;

    final SessionProperties properties;
    final PoolRequests requests;

    private Session(DriverUrl url, Router router, Link.Connector connector, Runnable onClose) {
        this.url = url;
        this.router = router;
        SessionSettings settings = new SessionSettings();
        this.state = new SessionState(settings, url.isMariaDb());
        this.transaction = new Transaction(router);
        this.links = new SessionLinks(url, router, connector, settings, state, transaction, onClose);
        this.runner = new StatementRunner(url, router, links, settings, state, transaction);
        this.properties = new SessionProperties(this, url, router, settings, state, transaction, links, runner);
        this.requests = new PoolRequests(this, state, transaction, links);
        router.register(transaction);
    }

    /**
     * @param loginTimeout zero for none
     * @param onClose runs once, also if this method fails
     */
    static Session open(DriverUrl url, Router router, Link.Connector connector, Duration loginTimeout, Runnable onClose)
            throws SQLException {
        Session session = new Session(url, router, connector, onClose);
        try {
            var _ = session.query(
                    asExecution(session.properties::readDefaults),
                    /* needsData= */ false,
                    session.newWait().within(loginTimeout, Wait.Limit.LOGIN));
            return session;
        } catch (SQLException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    boolean isMariaDb() {
        return url.isMariaDb();
    }

    SqlEffect effectOf(String sql) {
        return SqlAnalysis.of(sql, url.movesAfterCall(), runner.hasBackslashEscapes);
    }

    /** Applications prepare the same few statements again and again. */
    SqlEffect effectOfPrepared(String sql) {
        SqlEffect effect = preparedEffects.get(sql);
        if (effect == null) {
            effect = effectOf(sql);
            if (preparedEffects.size() >= MAX_CACHED_EFFECTS) {
                preparedEffects.clear();
            }
            if (sql.length() <= MAX_CACHED_SQL_LENGTH && sql.indexOf('\\') < 0) {
                preparedEffects.put(sql, effect);
            }
        }
        return effect;
    }

    StatementContext context() {
        try (var _ = lock()) {
            return state.context();
        }
    }

    Wait newWait() {
        return new Wait(router, url).within(properties.networkTimeout(), Wait.Limit.NETWORK);
    }

    /** Runs a call that changes nothing, on the server that the next statement would use. */
    <T> @Nullable T query(Execution<T> call) throws SQLException {
        return query(call, /* needsData= */ true, newWait());
    }

    /** Runs a call that changes nothing, and that any server can answer. */
    <T> @Nullable T queryAnyServer(Execution<T> call) throws SQLException {
        return query(call, /* needsData= */ false, newWait());
    }

    private <T> @Nullable T query(Execution<T> call, boolean needsData, Wait wait) throws SQLException {
        try (var _ = lock()) {
            return runner.query(call, needsData, wait);
        } catch (SqlErrors.CannotMove e) {
            abort();
            throw e;
        }
    }

    <T> @Nullable T execute(SqlEffect effect, Execution<T> execution) throws SQLException {
        return execute(effect, execution, newWait());
    }

    <T> @Nullable T execute(SqlEffect effect, Execution<T> execution, Wait wait) throws SQLException {
        try (var _ = lock()) {
            return runner.execute(effect, execution, wait);
        } catch (SqlErrors.CannotMove e) {
            abort();
            throw e;
        }
    }

    boolean mayHaveTransaction() {
        return transaction.isOpen() || links.mayHideTransaction(runner.role());
    }

    /** MariaDB Connector/J sends nothing without a transaction, so {@code SET TRANSACTION} stays in force. */
    boolean keepsOptions() {
        return url.isMariaDb() && transaction.awaitsFirstStatement();
    }

    void commit() throws SQLException {
        try (var _ = lock()) {
            links.requireOpen();
            transaction.requireNoFailedCommit();
            if (keepsOptions()) {
                return;
            }
            if (properties.refusesToEndTransactions()) {
                queryAnyServer(asExecution(link -> link.connection().commit()));
            } else if (mayHaveTransaction()) {
                execute(COMMIT, asExecution(link -> link.connection().commit()));
            } else {
                // A query of the metadata may have opened a snapshot.
                applyIfConnected(link -> link.connection().commit());
                transaction.end();
            }
        }
    }

    /** Does not wait for a server to end a transaction: losing the connection rolls back too. */
    void rollback() throws SQLException {
        try (var _ = lock()) {
            links.requireOpen();
            if (keepsOptions()) {
                return;
            }
            if (properties.refusesToEndTransactions()) {
                queryAnyServer(asExecution(link -> link.connection().rollback()));
            } else {
                applyIfConnected(link -> {
                    state.save();
                    state.results.beforeSending(Kind.ROLLBACK, link);
                    link.connection().rollback();
                });
            }
            transaction.end();
        }
    }

    /** Returns the link on which the call succeeded. */
    Optional<Link> applyIfConnected(SessionSettings.Setting call) throws SQLException {
        try (var _ = lock()) {
            links.requireOpen();
            Optional<Link> link = transaction.isOpen()
                    ? Optional.ofNullable(transaction.link()).filter(open -> !open.isAborted())
                    : links.current(runner.role());
            try {
                if (link.isPresent()) {
                    call.applyTo(link.get());
                }
                return link;
            } catch (SQLException e) {
                if (!link.orElseThrow().isLostBy(e)) {
                    throw e;
                }
                return Optional.empty();
            }
        }
    }

    static Execution<Link> asExecution(SessionSettings.Setting call) {
        return link -> {
            call.applyTo(link);
            return link;
        };
    }

    /** A link that has died is replaced if that is safe, so the answer is true only after a server has answered. */
    boolean isValid(int seconds) {
        Wait wait = newWait().within(Duration.ofSeconds(seconds), Wait.Limit.VALIDATION);
        SessionSettings.Setting ping = link -> {
            if (!link.connection().isValid(seconds)) {
                throw new SQLException("no answer to a ping", "08006");
            }
            // The other link may have timed out while it was idle.
            links.checkBeforeUse(link.role.other());
        };
        try {
            if (!lock.tryLock() && !lock.tryLock(seconds == 0 ? Long.MAX_VALUE : seconds, TimeUnit.SECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try (var _ = unlock) {
            return !links.hasLostState() && query(asExecution(ping), /* needsData= */ false, wait) != null;
        } catch (SQLException e) {
            return false;
        }
    }

    /** The driver cannot see what the application does with an object of the wrapped driver. */
    <T> @Nullable T unwrap(Execution<T> call) throws SQLException {
        return query(link -> {
            T unwrapped = call.run(link);
            pinUnwrapped(link);
            return unwrapped;
        });
    }

    void pinUnwrapped(Link link) {
        try (var _ = lock()) {
            link.pins.add(Pin.Cause.UNWRAPPED.pin());
            transaction.beforeNewWork();
        }
    }

    /** Counts a result that is still arriving as open work. Must be called during an {@link Execution}. */
    Runnable holdForStreaming(Link link) {
        router.retain(link);
        AtomicBoolean hasEnded = new AtomicBoolean();
        link.hasWholeResult = hasEnded;
        return () -> {
            if (!hasEnded.getAndSet(true)) {
                router.leave(link);
            }
        };
    }

    SQLException explain(SQLException error, Kind kind, Link link) {
        try (var _ = lock()) {
            return runner.explain(error, kind, link);
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // The caller has the try.
    Unlock lock() {
        lock.lock();
        return unlock;
    }

    boolean isClosed() {
        return links.isClosed();
    }

    void close() {
        if (lock.tryLock()) {
            try (var _ = unlock) {
                links.close();
            }
        }
        abort();
    }

    void abort() {
        links.abort();
    }
}
