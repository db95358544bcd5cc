package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One connection of the application. It keeps each transaction on one link, decides what may be repeated, and says what
 * became of interrupted work. Thread-safe.
 */
final class Session {

    @FunctionalInterface
    interface Work<T> {
        @Nullable
        T run(Link link) throws SQLException;
    }

    /** A statement of the application. */
    interface Execution<T> extends Work<T> {
        /** Everything that precedes sending the statement. It may be repeated. */
        default void bind(Link link) throws SQLException {}

        /** False if the statement can run in part, or has consumed a stream. */
        default boolean isRepeatable() {
            return true;
        }

        /** Needed only for {@link Kind#SETTING} and {@link Kind#BEGIN}. */
        default String sql() {
            return "";
        }
    }

    private interface Unlock extends AutoCloseable {
        @Override
        void close();
    }

    /** ER_OPTION_PREVENTS_STATEMENT, which other options than {@code read_only} cause too, and ER_READ_ONLY_MODE. */
    private static final Set<Integer> READ_ONLY_CODES = Set.of(1290, 1836);

    private static final int MAX_CACHED_EFFECTS = 256;
    private static final int MAX_CACHED_SQL_LENGTH = 2_048;
    private static final String AUTOCOMMIT = "setAutoCommit";
    private static final String TOO_MANY_SETTINGS = "more settings than the driver can remember";

    private final DriverUrl url;
    private final Router router;
    private final SessionSettings settings = new SessionSettings();
    private final SessionState state = new SessionState();
    private final Map<String, SqlEffect> preparedEffects = new ConcurrentHashMap<>();
    private final Transaction transaction;
    private final SessionLinks links;

    /** Not a monitor, which would pin a virtual thread during each statement. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile boolean isReadOnly;

    private Session(DriverUrl url, Router router, Link.Connector connector, Runnable onClose) {
        this.url = url;
        this.router = router;
        this.transaction = new Transaction(router);
        this.links = new SessionLinks(url, router, connector, settings, state, onClose);
    }

    /** @param onClose runs once, also if this method fails */
    static Session open(DriverUrl url, Router router, Link.Connector connector, Duration limit, Runnable onClose)
            throws SQLException {
        Session session = new Session(url, router, connector, onClose);
        try {
            session.transaction.isAutoCommit = Boolean.TRUE.equals(
                    session.execute(SqlEffect.NEUTRAL, link -> link.connection().getAutoCommit(), limit));
            return session;
        } catch (SQLException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    SqlEffect effectOf(String sql) {
        return SqlEffect.of(sql, url.movesAfterCall());
    }

    /** Applications prepare the same few statements again and again. */
    SqlEffect effectOfPrepared(String sql) {
        SqlEffect effect = preparedEffects.get(sql);
        if (effect == null) {
            effect = effectOf(sql);
            if (preparedEffects.size() >= MAX_CACHED_EFFECTS) {
                preparedEffects.clear();
            }
            if (sql.length() <= MAX_CACHED_SQL_LENGTH) {
                preparedEffects.put(sql, effect);
            }
        }
        return effect;
    }

    boolean isAutoCommit() throws SQLException {
        links.requireOpen();
        return transaction.isAutoCommit;
    }

    boolean isReadOnly() throws SQLException {
        links.requireOpen();
        return isReadOnly;
    }

    /** Runs work that changes nothing, such as preparing a statement. */
    <T> @Nullable T query(Work<T> work) throws SQLException {
        return execute(SqlEffect.NEUTRAL, work::run);
    }

    <T> @Nullable T execute(SqlEffect effect, Execution<T> execution) throws SQLException {
        return execute(effect, execution, url.waitLimit());
    }

    private <T> @Nullable T execute(SqlEffect effect, Execution<T> execution, Duration limit) throws SQLException {
        Kind kind = effect.kind();
        try (Unlock unused = lock()) {
            SessionLinks.Wait wait = links.newWait(limit);
            while (true) {
                boolean isFirst = !transaction.isOpen();
                Link link = enter(kind, wait);
                boolean isSent = false;
                try {
                    execution.bind(link);
                    beforeSending(effect, link);
                    isSent = true;
                    T result = execution.run(link);
                    afterSuccess(kind, execution.sql(), link);
                    return result;
                } catch (SqlErrors.CannotMove e) {
                    throw e;
                } catch (SQLException e) {
                    if (isSent && wasRefusedAsReadOnly(e, link, wait)) {
                        undoOrThrow(e, kind, link, /* isRepeatable= */ isFirst && execution.isRepeatable());
                    } else {
                        throwUnlessHarmless(e, kind, link, isSent);
                        wait.note(link.abortReason(), e);
                    }
                } finally {
                    router.leave(link);
                }
                wait.pause();
            }
        } catch (SqlErrors.CannotMove e) {
            links.abort();
            throw e;
        }
    }

    private Link enter(Kind kind, SessionLinks.Wait wait) throws SQLException {
        links.requireOpen();
        Link link = transaction.link();
        if (link != null) {
            if (router.enter(link, /* mayMove= */ false)) {
                return link;
            }
            if (kind != Kind.ROLLBACK) {
                throw transaction.lose(kind, /* mayHaveRun= */ false, link.abortReason(), null);
            }
            transaction.end();
        }
        return links.enter(role(), wait);
    }

    /** Reads stay on a primary that has state of the session, such as a temporary table. */
    private Link.Role role() {
        Link link = transaction.link();
        if (link != null) {
            return link.role;
        }
        boolean usesReader = isReadOnly && url.readsFromReplicas() && !state.isPinnedTo(Link.Role.WRITER);
        return usesReader ? Link.Role.READER : Link.Role.WRITER;
    }

    private void beforeSending(SqlEffect effect, Link link) throws SQLException {
        state.require(effect.dependency(), link);
        if (transaction.isCommittedBy(effect.kind()) && transaction.isOpen()) {
            router.beginCommit(link);
        }
        if (link.isAborted()) {
            throw new SQLException("not sent");
        }
        state.beforeSending(effect, link);
        transaction.beforeSending(effect.kind(), link);
    }

    private void afterSuccess(Kind kind, String sql, Link link) {
        transaction.afterSuccess(kind, sql, link);
        if (kind == Kind.SETTING) {
            remember(sql, SessionSettings.statement(sql), link);
        } else if (kind == Kind.AUTOCOMMIT_ON || kind == Kind.AUTOCOMMIT_OFF) {
            transaction.isAutoCommit = kind == Kind.AUTOCOMMIT_ON;
            remember(AUTOCOMMIT, connection -> connection.setAutoCommit(kind == Kind.AUTOCOMMIT_ON), link);
        }
    }

    private boolean wasRefusedAsReadOnly(SQLException error, Link link, SessionLinks.Wait wait) {
        if (!READ_ONLY_CODES.contains(error.getErrorCode()) || link.role != Link.Role.WRITER) {
            return false;
        }
        try {
            return !links.check(link, wait);
        } catch (SQLException e) {
            return link.isLostBy(e);
        }
    }

    /** Returns if the refused statement was the whole of its transaction so far, and cannot have run in part. */
    private void undoOrThrow(SQLException refusal, Kind kind, Link link, boolean isRepeatable) throws SQLException {
        if (isRepeatable && (kind == Kind.READ || kind == Kind.WRITE)) {
            // Connector/J refuses rollback() if SQL has turned autocommit off.
            rollBackTransaction(SessionSettings.statement("ROLLBACK"));
        } else if (transaction.isOpen()) {
            link.abort(link.server + " has become read-only");
            throw transaction.lose(kind, /* mayHaveRun= */ false, link.abortReason(), refusal);
        } else {
            throw refusal;
        }
    }

    /** Returns if the link was lost, but the statement had no effect and no transaction was lost with it. */
    private void throwUnlessHarmless(SQLException error, Kind kind, Link link, boolean isSent) throws SQLException {
        if (!isSent) {
            links.requireOpen();
        }
        if (!link.isLostBy(error)) {
            transaction.afterError(kind, error);
            throw error;
        }
        if (kind == Kind.ROLLBACK) {
            transaction.end();
        } else if (transaction.isOpen()) {
            throw transaction.lose(kind, isSent, link.abortReason(), error);
        } else if (isSent && kind == Kind.READ) {
            throw SqlErrors.readInterrupted(link.abortReason(), error);
        } else if (isSent && (Transaction.touchesData(kind) || mayCommitUnseenWork(kind))) {
            throw SqlErrors.outcomeUnknown(link.abortReason(), error);
        }
    }

    /** A procedure or an unwrapped connection may have opened a transaction that the driver did not see. */
    private boolean mayCommitUnseenWork(Kind kind) {
        return transaction.isCommittedBy(kind) && state.isPinnedTo(Link.Role.WRITER);
    }

    void commit() throws SQLException {
        try (Unlock unused = lock()) {
            if (transaction.isOpen() || mayCommitUnseenWork(Kind.COMMIT)) {
                execute(SqlEffect.of(Kind.COMMIT), asExecution(Connection::commit));
            } else {
                applyIfConnected(Connection::commit);
            }
        }
    }

    /** Never waits for a server: losing the connection rolls back too. */
    void rollback() throws SQLException {
        try (Unlock unused = lock()) {
            links.requireOpen();
            if (transaction.isOpen()) {
                rollBackTransaction(Connection::rollback);
            } else {
                applyIfConnected(Connection::rollback);
            }
        }
    }

    private void rollBackTransaction(SessionSettings.Setting rollback) throws SQLException {
        Link link = transaction.link();
        if (link != null) {
            var unused = apply(rollback, link);
            transaction.end();
        }
    }

    void setAutoCommit(boolean isOn) throws SQLException {
        Kind kind = isOn ? Kind.AUTOCOMMIT_ON : Kind.AUTOCOMMIT_OFF;
        SessionSettings.Setting setting = connection -> connection.setAutoCommit(isOn);
        try (Unlock unused = lock()) {
            if (transaction.isOpen() || mayCommitUnseenWork(kind)) {
                execute(SqlEffect.of(kind), asExecution(setting));
            } else {
                set(AUTOCOMMIT, setting);
                transaction.isAutoCommit = isOn;
            }
        }
    }

    /** A reader stays read-only, also if its transaction is still open. */
    void setReadOnly(boolean isOn) throws SQLException {
        boolean wasOn = isReadOnly;
        try (Unlock unused = lock()) {
            isReadOnly = isOn;
            set("setReadOnly", connection -> connection.setReadOnly(isOn || links.isReader(connection)));
        } catch (SQLException e) {
            isReadOnly = wasOn;
            throw e;
        }
    }

    /** Never waits for a server, because a pool resets its connections when they are returned. */
    void set(Object key, SessionSettings.Setting setting) throws SQLException {
        try (Unlock unused = lock()) {
            Optional<Link> link = applyIfConnected(setting);
            if (link.isPresent()) {
                remember(key, setting, link.get());
            } else if (!settings.put(key, setting)) {
                links.abort();
                throw SqlErrors.cannotMove(TOO_MANY_SETTINGS);
            }
        }
    }

    private void remember(Object key, SessionSettings.Setting setting, Link link) {
        if (!settings.put(key, setting, link)) {
            state.pin(link, TOO_MANY_SETTINGS);
        }
    }

    /** Returns the link on which the call succeeded. */
    Optional<Link> applyIfConnected(SessionSettings.Setting call) throws SQLException {
        try (Unlock unused = lock()) {
            links.requireOpen();
            Optional<Link> link = links.current(role());
            return link.isPresent() && apply(call, link.get()) ? link : Optional.empty();
        }
    }

    /** Returns false if the link is lost. */
    private static boolean apply(SessionSettings.Setting call, Link link) throws SQLException {
        try {
            if (!link.isAborted()) {
                call.applyTo(link.connection());
                return true;
            }
        } catch (SQLException e) {
            if (!link.isLostBy(e)) {
                throw e;
            }
        }
        return false;
    }

    private static Execution<Boolean> asExecution(SessionSettings.Setting call) {
        return link -> {
            call.applyTo(link.connection());
            return true;
        };
    }

    /** A link that has died is replaced if that is safe, so the answer is true only after a server has answered. */
    boolean isValid(int seconds) {
        SessionSettings.Setting ping = connection -> {
            if (!connection.isValid(seconds)) {
                throw new SQLException("no answer to a ping", "08006");
            }
        };
        Duration limit = seconds == 0 ? url.waitLimit() : Duration.ofSeconds(seconds);
        try (Unlock unused = lock()) {
            return (!state.isLost() && applyIfConnected(ping).isPresent())
                    || (!transaction.isOpen() && execute(SqlEffect.NEUTRAL, asExecution(ping), limit) != null);
        } catch (SQLException e) {
            return false;
        }
    }

    /** The driver cannot see what the application does with an object of the wrapped driver. */
    <T> @Nullable T unwrap(Work<T> work) throws SQLException {
        return query(link -> {
            T unwrapped = work.run(link);
            state.pin(link, "an object that unwrap returned");
            return unwrapped;
        });
    }

    /** Counts a result that is still arriving as open work. Must be called during a {@link Work}. */
    Runnable holdForStreaming(Link link) {
        router.retain(link);
        AtomicBoolean hasEnded = new AtomicBoolean();
        return () -> {
            if (!hasEnded.getAndSet(true)) {
                router.leave(link);
            }
        };
    }

    /** Explains an error in reading a result. */
    @SuppressWarnings("ReferenceEquality")
    SQLException explain(SQLException error, Link link) {
        try (Unlock unused = lock()) {
            if (!link.isLostBy(error)) {
                transaction.afterError(Kind.READ, error);
                return error;
            }
            return transaction.link() == link
                    ? transaction.lose(Kind.READ, /* mayHaveRun= */ true, link.abortReason(), error)
                    : SqlErrors.readInterrupted(link.abortReason(), error);
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // The caller has the try.
    private Unlock lock() {
        lock.lock();
        return lock::unlock;
    }

    boolean isClosed() {
        return links.isClosed();
    }

    void close() {
        if (lock.tryLock()) {
            try (Unlock unused = lock::unlock) {
                links.close();
            }
        }
        abort();
    }

    void abort() {
        links.abort();
    }
}
