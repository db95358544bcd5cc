package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Dependency;
import io.quorate.jdbc.SqlEffect.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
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

        /** Needed only for {@link Kind#SETTING}. */
        default String sql() {
            return "";
        }
    }

    /** ER_OPTION_PREVENTS_STATEMENT, which other options than {@code read_only} cause too, and ER_READ_ONLY_MODE. */
    private static final Set<Integer> READ_ONLY_CODES = Set.of(1290, 1836);

    private static final String AUTOCOMMIT = "setAutoCommit";

    private final DriverUrl url;
    private final Router router;
    private final SessionSettings settings = new SessionSettings();
    private final SessionLinks links;
    private final ReentrantLock lock = new ReentrantLock();

    private volatile boolean isAutoCommit = true;
    private volatile boolean isReadOnly;

    /** The link of the open transaction. If it is aborted, every statement fails until the application ends it. */
    private @Nullable Link transaction;

    /** Whether a statement in the open transaction, such as DDL, may have committed. */
    private boolean mayHaveCommitted;

    private @Nullable Link lastWrite;
    private @Nullable Link lastStatement;
    private long ownStatementsAtLastStatement;

    private Session(DriverUrl url, Router router, Link.Connector connector, Runnable onClose) {
        this.url = url;
        this.router = router;
        this.links = new SessionLinks(url, router, connector, settings, onClose);
    }

    /** @param onClose runs once, also if this method fails */
    static Session open(DriverUrl url, Router router, Link.Connector connector, Duration limit, Runnable onClose)
            throws SQLException {
        Session session = new Session(url, router, connector, onClose);
        try {
            session.isAutoCommit = Boolean.TRUE.equals(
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

    boolean isAutoCommit() throws SQLException {
        links.requireOpen();
        return isAutoCommit;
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
        lock.lock();
        try {
            SessionLinks.Wait wait = links.newWait(limit);
            while (true) {
                links.requireOpen();
                boolean wasInTransaction = transaction != null;
                Link link = enter(effect.kind(), wait);
                boolean isSent = false;
                try {
                    execution.bind(link);
                    requireDependency(effect.dependency(), link);
                    if (!mayBeSent(effect.kind(), link)) {
                        throw new SQLException("not sent");
                    }
                    isSent = true;
                    beforeSending(effect, link);
                    T result = execution.run(link);
                    afterSuccess(effect.kind(), execution, link);
                    return result;
                } catch (SqlErrors.CannotMove e) {
                    links.abort();
                    throw e;
                } catch (SQLException e) {
                    throwUnlessRepeatable(
                            new Failure(e, effect.kind(), link, wasInTransaction, isSent), execution, wait);
                } finally {
                    router.leave(link);
                }
                wait.pause();
            }
        } finally {
            lock.unlock();
        }
    }

    private Link enter(Kind kind, SessionLinks.Wait wait) throws SQLException {
        Link link = transaction;
        if (link != null && router.enter(link, /* mayMove= */ false)) {
            return link;
        }
        if (link != null) {
            if (kind != Kind.ROLLBACK) {
                throw lostTransaction(kind, link.abortReason(), /* mayHaveCommittedNow= */ false, null);
            }
            endTransaction();
        }
        return links.enter(links.roleFor(isReadOnly), wait);
    }

    private boolean mayBeSent(Kind kind, Link link) {
        return (transaction != null && commits(kind)) ? router.beginCommit(link) : !link.isAborted();
    }

    /** Whether the statement commits an open transaction. */
    private boolean commits(Kind kind) {
        return kind == Kind.COMMIT || kind == Kind.BEGIN || (kind == Kind.AUTOCOMMIT_ON && !isAutoCommit);
    }

    private static boolean touchesData(Kind kind) {
        return kind == Kind.READ || kind == Kind.WRITE || kind == Kind.OTHER;
    }

    /** Another server would answer {@code LAST_INSERT_ID()} or {@code FOUND_ROWS()} wrongly, without an error. */
    @SuppressWarnings("ReferenceEquality")
    private void requireDependency(Dependency dependency, Link link) throws SQLException {
        boolean isLost = switch (dependency) {
            case NONE -> false;
            case LAST_WRITE -> lastWrite != null && lastWrite != link;
            case LAST_STATEMENT ->
                lastStatement != null
                        && (lastStatement != link || ownStatementsAtLastStatement != links.ownStatements());
        };
        if (isLost) {
            throw SqlErrors.cannotMove("the result of an earlier statement, such as LAST_INSERT_ID(),");
        }
    }

    /** A statement that fails may still have begun a transaction, committed one, or left state. */
    private void beforeSending(SqlEffect effect, Link link) {
        if (effect.state() != null) {
            links.pin(link, effect.state());
        }
        if (touchesData(effect.kind())) {
            if (!isAutoCommit) {
                beginTransaction(link);
            }
            mayHaveCommitted |= transaction != null && effect.kind() == Kind.OTHER;
            lastWrite = effect.kind() == Kind.READ ? lastWrite : link;
            lastStatement = link;
            ownStatementsAtLastStatement = links.ownStatements();
        }
    }

    private void afterSuccess(Kind kind, Execution<?> execution, Link link) {
        if (commits(kind) || kind == Kind.ROLLBACK) {
            endTransaction();
        }
        switch (kind) {
            case BEGIN -> beginTransaction(link);
            case AUTOCOMMIT_ON, AUTOCOMMIT_OFF -> rememberAutoCommit(kind == Kind.AUTOCOMMIT_ON, link);
            case SETTING -> {
                String sql = execution.sql();
                remember(
                        sql,
                        connection -> {
                            try (Statement statement = connection.createStatement()) {
                                statement.execute(sql);
                            }
                        },
                        link);
            }
            default -> {}
        }
    }

    private record Failure(SQLException error, Kind kind, Link link, boolean wasInTransaction, boolean isSent) {}

    /** Returns if the statement certainly had no effect, and no transaction is lost with it. */
    private void throwUnlessRepeatable(Failure failure, Execution<?> execution, SessionLinks.Wait wait)
            throws SQLException {
        SQLException error = failure.error();
        Kind kind = failure.kind();
        Link link = failure.link();
        if (links.isClosed() && !failure.isSent()) {
            throw error;
        }
        if (failure.isSent() && wasRefusedAsReadOnly(error, link, wait)) {
            boolean isAtomic = (kind == Kind.READ || kind == Kind.WRITE) && execution.isRepeatable();
            if (!failure.wasInTransaction() && isAtomic) {
                rollBackTransaction();
                return;
            }
            if (transaction == null) {
                throw error;
            }
            link.abort(link.server + " has become read-only");
            throw lostTransaction(kind, link.abortReason(), /* mayHaveCommittedNow= */ false, error);
        }
        if (!link.isLostBy(error)) {
            throw error;
        }
        String reason = link.abortReason();
        if (kind == Kind.ROLLBACK) {
            endTransaction();
        } else if (failure.wasInTransaction() || (transaction != null && failure.isSent())) {
            throw lostTransaction(kind, reason, failure.isSent() && commits(kind), error);
        } else if (failure.isSent() && touchesData(kind)) {
            throw kind == Kind.READ
                    ? SqlErrors.readInterrupted(reason, error)
                    : SqlErrors.outcomeUnknown(reason, error);
        }
        wait.note(reason, error);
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

    /** An attempt to commit ends the transaction. After any other statement, the application must still end it. */
    private SQLException lostTransaction(
            Kind kind, String reason, boolean mayHaveCommittedNow, @Nullable SQLException cause) {
        SQLException error = mayHaveCommitted || mayHaveCommittedNow
                ? SqlErrors.outcomeUnknown(reason, cause)
                : SqlErrors.rolledBack(reason, cause);
        if (commits(kind)) {
            endTransaction();
        }
        return error;
    }

    private void beginTransaction(Link link) {
        if (transaction == null) {
            router.retain(link);
            transaction = link;
        }
    }

    private void endTransaction() {
        if (transaction != null) {
            router.leave(transaction);
        }
        transaction = null;
        mayHaveCommitted = false;
    }

    void commit() throws SQLException {
        lock.lock();
        try {
            if (transaction == null) {
                applyIfConnected(Connection::commit);
            } else {
                execute(SqlEffect.of(Kind.COMMIT), asExecution(Connection::commit));
            }
        } finally {
            lock.unlock();
        }
    }

    /** Never waits for a server: losing the connection rolls back too. */
    void rollback() throws SQLException {
        lock.lock();
        try {
            links.requireOpen();
            if (transaction == null) {
                applyIfConnected(Connection::rollback);
            } else {
                rollBackTransaction();
            }
        } finally {
            lock.unlock();
        }
    }

    private void rollBackTransaction() throws SQLException {
        if (transaction != null) {
            var unused = apply(Connection::rollback, transaction);
            endTransaction();
        }
    }

    void setAutoCommit(boolean isOn) throws SQLException {
        lock.lock();
        try {
            SessionSettings.Setting setting = connection -> connection.setAutoCommit(isOn);
            if (transaction != null) {
                execute(SqlEffect.of(isOn ? Kind.AUTOCOMMIT_ON : Kind.AUTOCOMMIT_OFF), asExecution(setting));
            } else {
                set(AUTOCOMMIT, setting);
                isAutoCommit = isOn;
            }
        } finally {
            lock.unlock();
        }
    }

    private void rememberAutoCommit(boolean isOn, Link link) {
        isAutoCommit = isOn;
        remember(AUTOCOMMIT, connection -> connection.setAutoCommit(isOn), link);
    }

    void setReadOnly(boolean isOn) throws SQLException {
        boolean wasOn = isReadOnly;
        lock.lock();
        try {
            isReadOnly = isOn;
            set("setReadOnly", connection -> connection.setReadOnly(isOn));
        } catch (SQLException e) {
            isReadOnly = wasOn;
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Never waits for a server, because a pool resets its connections when they are returned. */
    void set(Object key, SessionSettings.Setting setting) throws SQLException {
        lock.lock();
        try {
            Optional<Link> link = applyIfConnected(setting);
            if (link.isPresent()) {
                remember(key, setting, link.get());
            } else if (!settings.put(key, setting)) {
                throw links.closeBecause("more settings than the driver can remember");
            }
        } finally {
            lock.unlock();
        }
    }

    private void remember(Object key, SessionSettings.Setting setting, Link link) {
        if (!settings.put(key, setting, link)) {
            links.pin(link, "more settings than the driver can remember");
        }
    }

    /** Returns the link on which the call succeeded. A reader never gets the settings of a writer. */
    Optional<Link> applyIfConnected(SessionSettings.Setting call) throws SQLException {
        lock.lock();
        try {
            links.requireOpen();
            Link.Role role = links.roleFor(isReadOnly);
            Optional<Link> link = transaction != null && transaction.role == Link.Role.WRITER
                    ? links.current(Link.Role.WRITER)
                    : links.current(role);
            return link.isPresent() && apply(call, link.get()) ? link : Optional.empty();
        } finally {
            lock.unlock();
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
        lock.lock();
        try {
            if (transaction != null) {
                return apply(ping, transaction);
            }
            return (!links.hasLostState() && applyIfConnected(ping).isPresent())
                    || execute(
                                    SqlEffect.NEUTRAL,
                                    asExecution(ping),
                                    seconds == 0 ? url.waitLimit() : Duration.ofSeconds(seconds))
                            != null;
        } catch (SQLException e) {
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** The driver cannot see what the application does with an object of the wrapped driver. */
    <T> @Nullable T unwrap(Work<T> work) throws SQLException {
        return query(link -> {
            T unwrapped = work.run(link);
            links.pin(link, "an object that unwrap returned");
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
        lock.lock();
        try {
            if (!link.isLostBy(error)) {
                return error;
            }
            return transaction == link
                    ? lostTransaction(Kind.READ, link.abortReason(), /* mayHaveCommittedNow= */ false, error)
                    : SqlErrors.readInterrupted(link.abortReason(), error);
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        return links.isClosed();
    }

    void close() {
        if (lock.tryLock()) {
            try {
                links.close();
            } finally {
                lock.unlock();
            }
        }
        abort();
    }

    void abort() {
        links.abort();
    }
}
