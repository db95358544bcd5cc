package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import io.quorate.jdbc.SqlEffect.Trait;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** One connection of the application, with its settings and the requests of a pool's borrowers. Thread-safe. */
final class Session {

    private interface Unlock extends AutoCloseable {
        @Override
        void close();
    }

    private static final int MAX_CACHED_EFFECTS = 256;
    private static final int MAX_CACHED_SQL_LENGTH = 2_048;
    private static final SqlEffect COMMIT = SqlEffect.of(Kind.COMMIT, Trait.AFFECTS_NO_ROWS, Trait.MAY_SEND_NOTHING);

    private final DriverUrl url;
    private final Router router;
    private final SessionSettings settings = new SessionSettings();
    private final Map<String, SqlEffect> preparedEffects = new ConcurrentHashMap<>();
    private final SessionState state;
    private final Transaction transaction;
    private final SessionLinks links;
    private final StatementRunner runner;

    /** Not a monitor, which would pin a virtual thread during each statement. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Unlock unlock = lock::unlock;

    /** The URL's database and the first other one. A pool resets a connection to one of them. */
    private final List<String> defaultCatalogs = new ArrayList<>();

    private volatile boolean isAutoCommitInJdbc;
    private volatile Duration networkTimeout = Duration.ZERO;
    private boolean usesSchemas;
    private boolean isPooled;

    private Session(DriverUrl url, Router router, Link.Connector connector, Runnable onClose) {
        this.url = url;
        this.router = router;
        this.state = new SessionState(settings, url.isMariaDb());
        this.transaction = new Transaction(router);
        this.links = new SessionLinks(url, router, connector, settings, state, transaction, onClose);
        this.runner = new StatementRunner(url, router, links, settings, state, transaction);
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
            var unused = session.query(
                    asExecution(session::readDefaults),
                    /* needsData= */ false,
                    session.newWait().within(loginTimeout, Wait.Limit.LOGIN));
            return session;
        } catch (SQLException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    private void readDefaults(Link link) throws SQLException {
        Connection connection = link.connection();
        int flags = link.flags();
        runner.hasBackslashEscapes = (flags & ServerStatus.NO_BACKSLASH_ESCAPES) == 0;
        isAutoCommitInJdbc = connection.getAutoCommit();
        transaction.isAutoCommit =
                flags == ServerStatus.UNKNOWN ? isAutoCommitInJdbc : (flags & ServerStatus.AUTOCOMMIT) != 0;
        networkTimeout = Duration.ofMillis(connection.getNetworkTimeout());
        // Both wrapped drivers can be set to call a database a schema. MariaDB's then calls the catalog "def".
        usesSchemas = connection.getSchema() != null || (url.isMariaDb() && "def".equals(connection.getCatalog()));
        String catalog = Objects.requireNonNullElse(usesSchemas ? connection.getSchema() : connection.getCatalog(), "");
        defaultCatalogs.add(catalog);
        var unused = state.setCatalog(catalog);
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
        try (Unlock unused = lock()) {
            return state.context();
        }
    }

    /** Frameworks ask this when they begin a transaction. */
    boolean isAutoCommit() throws SQLException {
        links.requireOpen();
        if (!transaction.isAutoCommit) {
            transaction.thread = router.currentThread();
        }
        return url.isMariaDb() ? transaction.isAutoCommit : isAutoCommitInJdbc;
    }

    boolean isReadOnly() throws SQLException {
        try (Unlock unused = lock()) {
            links.requireOpen();
            return (settings.contains(SessionValues.READ_ONLY) && !url.isMariaDb())
                    ? Boolean.TRUE.equals(query(link -> link.connection().isReadOnly()))
                    : runner.isReadOnly;
        }
    }

    int networkTimeoutMillis() throws SQLException {
        links.requireOpen();
        return (int) networkTimeout.toMillis();
    }

    Wait newWait() {
        return new Wait(router, url).within(networkTimeout, Wait.Limit.NETWORK);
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
        try (Unlock unused = lock()) {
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
        try (Unlock unused = lock()) {
            return runner.execute(effect, execution, wait);
        } catch (SqlErrors.CannotMove e) {
            abort();
            throw e;
        }
    }

    private boolean mayHaveTransaction() {
        return transaction.isOpen() || links.mayHideTransaction(runner.role());
    }

    /** Connector/J refuses to commit or roll back in this mode, whatever the server's state. */
    private boolean refusesToEndTransactions() {
        return isAutoCommitInJdbc && !url.isMariaDb();
    }

    /** MariaDB Connector/J sends nothing without a transaction, so {@code SET TRANSACTION} stays in force. */
    private boolean keepsOptions() {
        return url.isMariaDb() && transaction.awaitsFirstStatement();
    }

    void commit() throws SQLException {
        try (Unlock unused = lock()) {
            links.requireOpen();
            transaction.requireNoFailedCommit();
            if (keepsOptions()) {
                return;
            }
            if (refusesToEndTransactions()) {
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
        try (Unlock unused = lock()) {
            links.requireOpen();
            if (keepsOptions()) {
                return;
            }
            if (refusesToEndTransactions()) {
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

    void setAutoCommit(boolean isOn) throws SQLException {
        SessionSettings.Setting setting = link -> link.connection().setAutoCommit(isOn);
        try (Unlock unused = lock()) {
            if (mayHaveTransaction()) {
                Link link = execute(
                        SqlEffect.of(isOn ? Kind.AUTOCOMMIT_ON : Kind.AUTOCOMMIT_OFF, Trait.MAY_SEND_NOTHING),
                        asExecution(setting));
                settings.putOrPin("setAutoCommit", setting, Objects.requireNonNull(link));
            } else {
                setValid("setAutoCommit", setting);
                transaction.setAutoCommit(isOn);
            }
            isAutoCommitInJdbc = isOn;
        }
    }

    /** A reader stays read-only, also if its transaction is still open. */
    void setReadOnly(boolean isOn) throws SQLException {
        try (Unlock unused = lock()) {
            links.requireOpen();
            if (url.isMariaDb() && isOn == runner.isReadOnly) {
                return;
            }
            if (url.readsFromReplicas()) {
                state.save();
            }
            SessionSettings.Setting setting =
                    link -> link.connection().setReadOnly(isOn || link.role == Link.Role.READER);
            if (!settings.contains(SessionValues.READ_ONLY)) {
                setValid("setReadOnly", setting);
            } else if (url.readsFromReplicas()) {
                String value = String.valueOf(isOn);
                setValid("setReadOnly", setting);
                setValid(
                        SessionValues.READ_ONLY,
                        SessionValues.assignment(SessionValues.READ_ONLY, new SessionValues.Value(value, value)));
            } else {
                // Whether the call overrides what SQL has set depends on the versions of the wrapped driver and the
                // server.
                Link link = Objects.requireNonNull(
                        execute(SqlEffect.ofSetting(SessionValues.READ_ONLY), asExecution(setting)));
                settings.putOrPin("setReadOnly", setting, link);
                settings.moveToEnd(SessionValues.READ_ONLY, link);
            }
            if (runner.isReadOnly != isOn) {
                transaction.afterAccessModeChange();
            }
            runner.isReadOnly = isOn;
        }
    }

    /** Connector/J uses the executor. HikariCP's runs tasks out of order, unless the URL begins with {@code jdbc:mysql}. */
    void setNetworkTimeout(int millis) throws SQLException {
        set(
                "setNetworkTimeout",
                link -> link.connection().setNetworkTimeout(Runnable::run, millis),
                /* isValid= */ millis >= 0);
        networkTimeout = Duration.ofMillis(millis);
    }

    /** @param call {@code setCatalog} or {@code setSchema}. The wrapped driver ignores one of them. */
    void setDatabase(Invocation call) throws SQLException {
        SessionSettings.Setting setting = link -> call.on(link.connection());
        try (Unlock unused = lock()) {
            if (call.name().equals("setSchema") != usesSchemas) {
                links.requireOpen();
            } else if (!(call.argument(0) instanceof String name)) {
                queryAnyServer(asExecution(setting));
            } else {
                boolean isDefault = defaultCatalogs.contains(name);
                Optional<Link> link = isDefault && !name.isEmpty() ? applyOrDefer(setting) : applyToAnyServer(setting);
                remember(SessionValues.DATABASE, state.setCatalog(name), link);
                if (!isDefault && defaultCatalogs.size() < 2) {
                    defaultCatalogs.add(name);
                }
            }
        }
    }

    /** A replica may not have a new database yet, so only the primary's refusal counts for a session that writes. */
    private Optional<Link> applyToAnyServer(SessionSettings.Setting setting) throws SQLException {
        try {
            return Optional.ofNullable(queryAnyServer(asExecution(setting)));
        } catch (SQLException e) {
            if (!runner.hasChoice() || e.getErrorCode() <= 0) {
                throw e;
            }
            return Optional.ofNullable(query(asExecution(setting)));
        }
    }

    private void setValid(Object key, SessionSettings.Setting setting) throws SQLException {
        set(key, setting, /* isValid= */ true);
    }

    /** @param isValid whether no server has to check the value. A pool's reset of a connection must not wait for one. */
    void set(Object key, SessionSettings.Setting setting, boolean isValid) throws SQLException {
        try (Unlock unused = lock()) {
            remember(key, setting, isValid ? applyOrDefer(setting) : applyToAnyServer(setting));
        }
    }

    private Optional<Link> applyOrDefer(SessionSettings.Setting setting) throws SQLException {
        links.requireOpen();
        Optional<Link> link = runner.hasChoice() ? Optional.empty() : applyIfConnected(setting);
        if (link.isEmpty()) {
            // A value that is read later would overwrite the setting.
            state.save();
        }
        return link;
    }

    private void remember(Object key, SessionSettings.Setting setting, Optional<Link> appliedTo) throws SQLException {
        if (appliedTo.isPresent()) {
            settings.putOrPin(key, setting, appliedTo.get());
        } else if (!settings.put(key, setting)) {
            abort();
            throw SqlErrors.cannotMove("more settings than the driver can remember");
        }
    }

    /** Returns the link on which the call succeeded. */
    Optional<Link> applyIfConnected(SessionSettings.Setting call) throws SQLException {
        try (Unlock unused = lock()) {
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

    private static Execution<Link> asExecution(SessionSettings.Setting call) {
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
        try (Unlock unused = unlock) {
            return !links.hasLostState() && query(asExecution(ping), /* needsData= */ false, wait) != null;
        } catch (SQLException e) {
            return false;
        }
    }

    /** HikariCP calls this last when a connection is returned. */
    void clearWarnings() throws SQLException {
        try (Unlock unused = lock()) {
            applyIfConnected(link -> link.connection().clearWarnings());
            boolean hasState = state.hasRequestState()
                    || transaction.isLost()
                    || transaction.thread != null
                    || links.isNeeded(Link.Role.WRITER)
                    || links.isNeeded(Link.Role.READER);
            if (isPooled && !hasState) {
                // Looking at the caller would take a tenth of a short query's time.
                state.forgetReads();
            } else if (PoolCalls.isReturningConnection()) {
                endRequest();
            }
        }
    }

    void beginRequest() {
        try (Unlock unused = lock()) {
            if (!isPooled) {
                links.forEach(link -> link.pins.keepForAllBorrowers());
                state.save();
            }
            isPooled = true;
        }
    }

    /** Gives up what only the last borrower could need. */
    void endRequest() {
        try (Unlock unused = lock()) {
            isPooled = true;
            state.endRequest();
            links.forEach(link -> link.pins.endRequest());
            if (transaction.isLost() || !transaction.isOpen() || keepsOptions()) {
                transaction.end();
            }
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
        try (Unlock unused = lock()) {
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
        try (Unlock unused = lock()) {
            return runner.explain(error, kind, link);
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // The caller has the try.
    private Unlock lock() {
        lock.lock();
        return unlock;
    }

    boolean isClosed() {
        return links.isClosed();
    }

    void close() {
        if (lock.tryLock()) {
            try (Unlock unused = unlock) {
                links.close();
            }
        }
        abort();
    }

    void abort() {
        links.abort();
    }
}
