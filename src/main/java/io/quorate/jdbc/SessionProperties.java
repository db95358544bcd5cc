package io.quorate.jdbc;

import io.quorate.jdbc.SqlEffect.Kind;
import io.quorate.jdbc.SqlEffect.Trait;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The getters and setters of a {@link Session}. It records each change in {@link SessionSettings}, for the next link. */
final class SessionProperties {

    private final Session session;
    private final DriverUrl url;
    private final Router router;
    private final SessionSettings settings;
    private final SessionState state;
    private final Transaction transaction;
    private final SessionLinks links;
    private final StatementRunner runner;

    /** The URL's database and the first other one. A pool resets a connection to one of them. */
    private final List<String> defaultCatalogs = new ArrayList<>();

    private volatile boolean isAutoCommitInJdbc;
    private volatile Duration networkTimeout = Duration.ZERO;
    private boolean usesSchemas;

    SessionProperties(
            Session session,
            DriverUrl url,
            Router router,
            SessionSettings settings,
            SessionState state,
            Transaction transaction,
            SessionLinks links,
            StatementRunner runner) {
        this.session = session;
        this.url = url;
        this.router = router;
        this.settings = settings;
        this.state = state;
        this.transaction = transaction;
        this.links = links;
        this.runner = runner;
    }

    /** Connector/J refuses to commit or roll back in this mode, whatever the server's state. */
    boolean refusesToEndTransactions() {
        return isAutoCommitInJdbc && !url.isMariaDb();
    }

    Duration networkTimeout() {
        return networkTimeout;
    }

    void readDefaults(Link link) throws SQLException {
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
        var _ = state.setCatalog(catalog);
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
        try (var _ = session.lock()) {
            links.requireOpen();
            return (settings.contains(SessionValues.READ_ONLY) && !url.isMariaDb())
                    ? Boolean.TRUE.equals(
                            session.query(link -> link.connection().isReadOnly()))
                    : runner.isReadOnly;
        }
    }

    int networkTimeoutMillis() throws SQLException {
        links.requireOpen();
        return (int) networkTimeout.toMillis();
    }

    void setAutoCommit(boolean isOn) throws SQLException {
        SessionSettings.Setting setting = link -> link.connection().setAutoCommit(isOn);
        try (var _ = session.lock()) {
            if (session.mayHaveTransaction()) {
                Link link = session.execute(
                        SqlEffect.of(isOn ? Kind.AUTOCOMMIT_ON : Kind.AUTOCOMMIT_OFF, Trait.MAY_SEND_NOTHING),
                        Session.asExecution(setting));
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
        try (var _ = session.lock()) {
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
                        session.execute(SqlEffect.ofSetting(SessionValues.READ_ONLY), Session.asExecution(setting)));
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
        try (var _ = session.lock()) {
            if (call.name().equals("setSchema") != usesSchemas) {
                links.requireOpen();
            } else if (!(call.argument(0) instanceof String name)) {
                session.queryAnyServer(Session.asExecution(setting));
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
            return Optional.ofNullable(session.queryAnyServer(Session.asExecution(setting)));
        } catch (SQLException e) {
            if (!runner.hasChoice() || e.getErrorCode() <= 0) {
                throw e;
            }
            return Optional.ofNullable(session.query(Session.asExecution(setting)));
        }
    }

    private void setValid(Object key, SessionSettings.Setting setting) throws SQLException {
        set(key, setting, /* isValid= */ true);
    }

    /** @param isValid whether no server has to check the value. A pool's reset of a connection must not wait for one. */
    void set(Object key, SessionSettings.Setting setting, boolean isValid) throws SQLException {
        try (var _ = session.lock()) {
            remember(key, setting, isValid ? applyOrDefer(setting) : applyToAnyServer(setting));
        }
    }

    private Optional<Link> applyOrDefer(SessionSettings.Setting setting) throws SQLException {
        links.requireOpen();
        Optional<Link> link = runner.hasChoice() ? Optional.empty() : session.applyIfConnected(setting);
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
            session.abort();
            throw SqlErrors.cannotMove("more settings than the driver can remember");
        }
    }
}
