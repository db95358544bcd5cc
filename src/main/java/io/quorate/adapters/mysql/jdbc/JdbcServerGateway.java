package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.AccountPasswords;
import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.Clients;
import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.Schemas;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerLifecycle;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.UserQuery;
import io.quorate.adapters.mysql.WriterSessions;
import io.quorate.adapters.mysql.connection.ConnectionGuard;
import io.quorate.adapters.mysql.connection.ServerConnection;
import io.quorate.adapters.mysql.connection.SessionCommands;
import io.quorate.adapters.mysql.probe.BlockageReader;
import io.quorate.adapters.mysql.probe.InstanceReader;
import io.quorate.adapters.mysql.probe.PasswordReader;
import io.quorate.adapters.mysql.probe.ProbeRows;
import io.quorate.adapters.mysql.probe.ProbeScript;
import io.quorate.adapters.mysql.probe.ServerKeyResolver;
import io.quorate.adapters.mysql.probe.ServerUptime;
import io.quorate.adapters.mysql.resolve.KnownPeers;
import io.quorate.adapters.mysql.resolve.RegisteredNames;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LoginObstacles;
import io.quorate.model.LoginVerdict;
import io.quorate.model.Privileges;
import io.quorate.model.gtid.GtidSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Implements {@link ServerGateway} with MySQL Connector/J, for all flavors. */
sealed class JdbcServerGateway implements ServerGateway permits JdbcServerWriter {

    /** Added to the timeout of a call that waits inside the server. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(5);

    /**
     * Extra time before the watchdog aborts a ping. The socket timeout already ends the ping of an unresponsive server,
     * so this limit matters only if the reply arrives very slowly, byte by byte.
     */
    private static final Duration PING_GRACE_PERIOD = Duration.ofSeconds(30);

    final ConnectionGuard guard;
    final WriterSessions sessions;

    private final Supplier<MySqlSettings> settingsSupplier;
    private MySqlSettings settings;
    private final KnownPeers peers;
    final RegisteredNames registeredNames;
    private final Function<MySqlSettings.TimeLimits, Limits> limitsSelector;
    volatile Duration callTimeout;
    final ProbeScript script;
    final KnownProcess knownProcess = new KnownProcess();
    private InstanceReader reader;
    private final PasswordReader passwords = new PasswordReader(System::nanoTime);
    private volatile Optional<TrialLogin> trialLogin = Optional.empty();
    private final Accounts accounts;
    final ReplicationCommands commands;
    final NetTimeoutOverride netTimeoutOverride;
    private final BinaryLogs.Writer binaryLogs;
    private final TransactionHistory.Writer history;
    private final ChannelSettings.Writer channelSettings;
    private final Clients.Writer clients;
    private final Cloning.Writer cloning;
    private volatile BooleanSupplier areVariableNamesOutdated = () -> false;

    /**
     * @param accounts used to log in to a clone donor, and to check their passwords
     * @param settingsSupplier read again before each probe
     * @param limitsSelector selects the timeouts of this gateway
     */
    record Parts(
            ConnectionGuard guard,
            WriterSessions sessions,
            Supplier<MySqlSettings> settingsSupplier,
            Accounts accounts,
            KnownPeers peers,
            RegisteredNames registeredNames,
            NetTimeoutOverride netTimeoutOverride,
            ServerUptime uptime,
            Function<MySqlSettings.TimeLimits, Limits> limitsSelector) {}

    JdbcServerGateway(Parts parts) {
        this.netTimeoutOverride = parts.netTimeoutOverride();
        this.guard = parts.guard();
        this.sessions = parts.sessions();
        this.settingsSupplier = parts.settingsSupplier();
        this.settings = settingsSupplier.get();
        this.peers = parts.peers();
        this.accounts = parts.accounts();
        this.registeredNames = parts.registeredNames();
        this.limitsSelector = parts.limitsSelector();
        this.callTimeout = limitsSelector.apply(settings.limits()).call();
        this.script = new ProbeScript(guard.key(), settings.probing(), parts.uptime());
        String credentialsQuery = settings.probing().queries().getOrDefault(UserQuery.REPLICATION_CREDENTIALS, "");
        this.commands = new ReplicationCommands(script, credentialsQuery, this::protectionOf);
        this.reader = new InstanceReader(settings.probing(), peers);
        SessionRunner calls = new TimedCalls();
        this.binaryLogs = new JdbcBinaryLogs(calls, commands);
        this.history = new JdbcTransactionHistory(calls, commands, this::readStatus);
        this.clients =
                new JdbcClients(calls, commands, new BlockageReader(calls, script, guard::close), peers::isSameHost);
        this.cloning = new JdbcCloning(calls, parts.accounts(), settings.tls());
        this.channelSettings = new JdbcChannelSettings(
                calls, commands, credentialsQuery, settings.probing().replicationAccount());
    }

    private ReplicationCommands.Protection protectionOf(InstanceKey source) {
        if (guard.usesTlsTo(key()) && guard.usesTlsTo(source)) {
            return ReplicationCommands.Protection.TLS;
        }
        return settings.tls().allowsPlaintextPasswordsTo(source)
                ? ReplicationCommands.Protection.PUBLIC_KEY
                : ReplicationCommands.Protection.NONE;
    }

    /** Makes the probes report whether a new connection would work. */
    void testNewLogins() {
        trialLogin = Optional.of(new TrialLogin(guard));
    }

    /** @param condition tested before each probe */
    void rereadVariableNamesIf(BooleanSupplier condition) {
        areVariableNamesOutdated = condition;
    }

    @Override
    public InstanceKey key() {
        return guard.key();
    }

    @Override
    public void ping(Duration timeout) throws ServerException {
        guard.call(
                timeout,
                new GatewayCall<Boolean>((connection, deadline) -> {
                    connection.ping(deadline.limit());
                    return true;
                }) {
                    @Override
                    public Duration gracePeriod() {
                        return PING_GRACE_PERIOD;
                    }

                    @Override
                    void prepare(ServerConnection connection) {}
                });
    }

    @Override
    public boolean isSettled() throws ServerException {
        return call(callTimeout, this::sweep);
    }

    @Override
    public boolean endIsolationFences() throws ServerException {
        return call(
                callTimeout,
                connection -> connection.untracked(
                        session -> WriterSessions.endIsolationFences(key(), new SessionCommands(session))));
    }

    @Override
    public boolean wasReadOnlySetByAnotherAccount() throws ServerException {
        return call(
                callTimeout,
                session ->
                        VariableSetter.of(session, "read_only", "super_read_only") == VariableSetter.ANOTHER_ACCOUNT);
    }

    void beforeCall(ServerConnection connection) {}

    private boolean sweep(ServerConnection connection) throws SQLException {
        return connection.untracked(session -> sessions.sweep(key(), new SessionCommands(session)));
    }

    @Override
    public void onDisconnect(Runnable listener) {
        guard.onDisconnect(listener);
    }

    @Override
    public Optional<Duration> replyWaitTime() {
        return guard.replyWaitTime();
    }

    @Override
    public Instance probe() throws ServerException {
        try {
            return probeOnce();
        } catch (ServerException e) {
            // Only the socket's own timeout counts. A call that was cancelled must end.
            if (script.hasGivenUpEarly() && SqlErrors.isReadTimeout(e)) {
                return probeOnce();
            }
            throw e;
        }
    }

    private Instance probeOnce() throws ServerException {
        MySqlSettings.TimeLimits configuredLimits = settingsSupplier.get().limits();
        Limits selectedLimits = limitsSelector.apply(configuredLimits);
        callTimeout = selectedLimits.call();
        guard.configure(selectedLimits.read(), configuredLimits.connectionLifetime());
        Instance instance = guard.call(callTimeout, new GatewayCall<Instance>(this::probe) {
            @Override
            public boolean hasPartialResult() {
                return script.hasResponded();
            }

            @Override
            public boolean isRepeatable() {
                return true;
            }
        });
        if (!instance.impairments().missingPrivileges().isEmpty()
                && script.accountHasRoles()
                && instance.impairments().missingPrivileges().stream()
                        .anyMatch(privilege -> Privileges.isRequired(privilege, /* makesWritable= */ true))) {
            // Reconnect for the next probe. Default roles are activated at login, so only a new connection sees a
            // privilege that was added through a role.
            guard.close();
        }
        return instance;
    }

    private Instance probe(ServerConnection connection, CallDeadline deadline) throws SQLException, ServerException {
        applyReload();
        netTimeoutOverride.restoreAfterInterruptedCall(connection);
        if (areVariableNamesOutdated.getAsBoolean()) {
            script.reloadProfile(connection);
        }
        ProbeRows rows = script.run(connection);
        script.adminInterface().ifPresent(guard::setAdminInterface);
        InstanceKey ownKey =
                ServerKeyResolver.of(key(), settings.nameResolution().ownName(), rows);
        peers.recordOwnName(key(), ownKey);
        Instance instance = reader.read(
                ownKey,
                rows,
                passwords.read(
                        connection,
                        rows,
                        () -> accounts.forServer(key()),
                        settings.probing().replicationAccount()));
        // A binlog server may report its source's UUID as its own.
        peers.recordProbe(instance.key(), instance.version().isBinlogServer() ? "" : instance.serverUuid());
        registeredNames.recordProbe(instance.key(), instance.version().isBinlogServer());
        knownProcess.accept(instance);
        LoginObstacles obstacles = new LoginObstacles(
                verdictForNode(instance, connection), passwords.replicaRefusal(), !connection.mayCarryPasswords());
        return obstacles.isEmpty()
                ? instance
                : instance.withImpairments(instance.impairments().withLoginObstacles(obstacles));
    }

    /** Before the account's first reading, the probe's own login is recent enough. */
    private LoginVerdict verdictForNode(Instance server, ServerConnection connection) {
        return trialLogin
                .flatMap(trial -> passwords
                        .sessionAccount()
                        .map(account -> trial.verdict(
                                server, connection.id(), List.of(account, accounts.forServer(key()), settings.tls()))))
                .orElse(LoginVerdict.WORKS);
    }

    /**
     * Applies reloaded settings. Call only while holding the connection's lock, which also guards {@code script} and
     * {@code reader}.
     */
    private void applyReload() {
        MySqlSettings latestSettings = settingsSupplier.get();
        if (!latestSettings.equals(settings)) {
            settings = latestSettings;
            script.configure(latestSettings.probing());
            reader = new InstanceReader(latestSettings.probing(), peers);
        }
    }

    @Override
    public Optional<ReplicationCredentials> configuredReplicationAccount() {
        return settingsSupplier.get().probing().replicationAccount();
    }

    @Override
    public boolean refuses(ReplicationCredentials account) throws ServerException {
        return call(callTimeout, connection -> {
            try {
                return AccountPasswords.refuse(
                        AccountPasswords.read(connection, commands.version(connection), List.of(account.user())),
                        account.user(),
                        account.password());
            } catch (SQLException e) {
                if (SqlErrors.isAccessDenied(e) || SqlErrors.isUnknownToServer(e)) {
                    return false;
                }
                throw e;
            }
        });
    }

    @Override
    public String readServerId() throws ServerException {
        return call(callTimeout, this::readServerId);
    }

    String readServerId(Session session) throws SQLException {
        return knownProcess.serverId(session, script.loadProfile(session).has("server_uuid"));
    }

    @Override
    public Duration uptime() throws ServerException {
        return call(callTimeout, JdbcServerLifecycle::uptime);
    }

    @Override
    public ReplicationStatus readStatus() throws ServerException {
        return call(callTimeout, this::readStatus);
    }

    ReplicationStatus readStatus(Session session) throws SQLException {
        return reader.readStatus(script.readStatus(session));
    }

    @Override
    public Optional<BinlogCoordinates> readBinlogEnd() throws ServerException {
        return call(callTimeout, commands::readBinlogEnd);
    }

    @Override
    public void requireRestartable(String channel) throws ServerException {
        call(callTimeout, connection -> {
            commands.unstoredAccounts().requireRestartable(connection, channel);
            return true;
        });
    }

    @Override
    public long netTimeout() throws ServerException {
        return call(callTimeout, NetTimeoutOverride::readSeconds);
    }

    @Override
    public Optional<Duration> ioErrorAge(String channel) throws ServerException {
        return call(callTimeout, connection -> IoErrorAge.read(connection, commands.version(connection), channel));
    }

    @Override
    public boolean awaitRelayLogsApplied(String channel, Duration timeout) throws ServerException {
        RelayLogDrain drain = new RelayLogDrain(this::readStatus, commands, channel);
        return call(timeout.plus(GRACE_PERIOD), connection -> drain.await(connection, timeout));
    }

    @Override
    public boolean awaitExecuted(GtidSet set, Duration timeout) throws ServerException {
        return call(
                timeout.plus(GRACE_PERIOD),
                connection -> set.isEmpty() || commands.awaitExecuted(connection, set, timeout));
    }

    @Override
    public BinaryLogs.Writer binaryLogs() {
        return binaryLogs;
    }

    @Override
    public TransactionHistory.Writer history() {
        return history;
    }

    @Override
    public ChannelSettings.Writer channelSettings() {
        return channelSettings;
    }

    @Override
    public Clients.Writer clients() {
        return clients;
    }

    @Override
    public ServerLifecycle.Writer lifecycle() {
        return new JdbcServerLifecycle(new TimedCalls());
    }

    @Override
    public Cloning.Writer cloning() {
        return cloning;
    }

    @Override
    public Rewinding.Writer rewinding() {
        return new JdbcRewinding(new TimedCalls(), commands, this::readStatus, binaryLogs, guard::close);
    }

    @Override
    public Schemas schemas() {
        return new JdbcSchemas(new TimedCalls(), commands);
    }

    @Override
    public void close() {
        guard.close();
    }

    <T> T call(Duration timeout, ConnectionFunction<T> call) throws ServerException {
        return guard.call(timeout, new GatewayCall<T>((connection, deadline) -> call.apply(connection)));
    }

    /** Runs calls with the gateway's timeout. */
    final class TimedCalls implements SessionRunner {
        @Override
        public <T> T call(SessionCallback<T> call) throws ServerException {
            return JdbcServerGateway.this.call(callTimeout, call::run);
        }
    }

    interface ConnectionFunction<T> {
        T apply(ServerConnection connection) throws SQLException, ServerException;
    }

    private interface CallBody<T> {
        T run(ServerConnection connection, CallDeadline deadline) throws SQLException, ServerException;
    }

    /** A call that discards the cached server profile and dialect whenever the connection is replaced. */
    private class GatewayCall<T> implements ConnectionGuard.Call<T> {

        private final CallBody<T> body;

        GatewayCall(CallBody<T> body) {
            this.body = body;
        }

        void prepare(ServerConnection connection) throws SQLException {
            beforeCall(connection);
            try {
                var _ = sweep(connection);
            } catch (SQLException e) {
                // The server must stay monitored. An admission sweeps again, and fails with this error.
                if (!SqlErrors.leavesConnectionUsable(e)) {
                    throw e;
                }
            }
        }

        @Override
        public T run(ServerConnection connection, CallDeadline deadline) throws SQLException, ServerException {
            knownProcess.onCallStarted();
            prepare(connection);
            T result = body.run(connection, deadline);
            knownProcess.onCallSucceeded();
            return result;
        }

        @Override
        public void onReconnect() {
            script.reset();
            commands.reset();
            knownProcess.onReconnect();
        }
    }

    /**
     * @param read the read timeout
     * @param call the timeout of a whole call, unless the call has its own
     */
    record Limits(Duration read, Duration call) {}
}
