package io.quorate.mysql.jdbc;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Privileges;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.gtid.GtidSet;
import io.quorate.mysql.Accounts;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.ChannelOption;
import io.quorate.mysql.ChannelSettings;
import io.quorate.mysql.Clients;
import io.quorate.mysql.Cloning;
import io.quorate.mysql.Question;
import io.quorate.mysql.ReplicationCredentials;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.ReplicationThreads;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.Settings;
import io.quorate.mysql.SourceChange;
import io.quorate.mysql.TransactionHistory;
import io.quorate.mysql.connection.ConnectionGuard;
import io.quorate.mysql.connection.ServerConnection;
import io.quorate.mysql.probe.BlockageReader;
import io.quorate.mysql.probe.InstanceReader;
import io.quorate.mysql.probe.ProbeRows;
import io.quorate.mysql.probe.ProbeScript;
import io.quorate.mysql.probe.ServerKeyResolver;
import io.quorate.mysql.probe.ServerProfile;
import io.quorate.mysql.probe.ServerUptime;
import io.quorate.mysql.resolve.KnownPeers;
import io.quorate.mysql.resolve.RegisteredNames;
import io.quorate.mysql.sql.Calls;
import io.quorate.mysql.sql.Deadline;
import io.quorate.mysql.sql.ServerException;
import io.quorate.mysql.sql.Session;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The port over MySQL Connector/J, for all flavours. */
final class JdbcServerGateway implements ServerGateway {

    /** What a server-side wait may take beyond its limit. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** The socket's timeout ends a ping of a silent server. This bounds a reply that arrives byte by byte. */
    private static final Duration PING_GRACE = Duration.ofSeconds(30);

    private final ConnectionGuard switchboard;
    private final Supplier<Settings> current;
    private Settings settings;
    private final KnownPeers peers;
    private final RegisteredNames registered;
    private final Function<Settings.TimeLimits, Limits> limits;
    private volatile Duration callLimit;
    private final ProbeScript script;
    private InstanceReader reader;
    private final ReplicationCommands operations;
    private final ConnectLimit connectLimit;
    private final BinaryLogs binaryLogs;
    private final TransactionHistory history;
    private final ChannelSettings channelSettings;
    private final Clients clients;
    private final Cloning cloning;

    /**
     * @param accounts with which servers copy from each other
     * @param current read again before each probe
     * @param limits selects the timeouts of this gateway
     */
    JdbcServerGateway(
            ConnectionGuard switchboard,
            Supplier<Settings> current,
            Accounts accounts,
            KnownPeers peers,
            RegisteredNames registered,
            ConnectLimit connectLimit,
            ServerUptime uptime,
            Function<Settings.TimeLimits, Limits> limits) {
        this.connectLimit = connectLimit;
        this.switchboard = switchboard;
        this.current = current;
        this.settings = current.get();
        this.peers = peers;
        this.registered = registered;
        this.limits = limits;
        this.callLimit = limits.apply(settings.limits()).call();
        this.script = new ProbeScript(switchboard.key(), settings.probing(), uptime);
        String credentialsQuery = settings.probing().queries().getOrDefault(Question.REPLICATION_CREDENTIALS, "");
        this.operations = new ReplicationCommands(script, credentialsQuery);
        this.reader = new InstanceReader(settings.probing(), peers);
        Calls calls = new WithinLimit();
        this.binaryLogs = new JdbcBinaryLogs(calls, operations);
        this.history = new JdbcTransactionHistory(calls, operations, this::readStatus);
        this.clients = new JdbcClients(calls, new BlockageReader(calls, script, switchboard::close));
        this.cloning = new JdbcCloning(calls, new OnNewConnection(), accounts);
        this.channelSettings = new JdbcChannelSettings(calls, operations, credentialsQuery);
    }

    @Override
    public InstanceKey key() {
        return switchboard.key();
    }

    @Override
    public void ping(Duration timeout) throws ServerException {
        switchboard.call(
                timeout,
                new Use<Boolean>((line, deadline) -> {
                    line.ping(deadline.limit());
                    return true;
                }) {
                    @Override
                    public Duration grace() {
                        return PING_GRACE;
                    }
                });
    }

    @Override
    public void onDisconnect(Runnable listener) {
        switchboard.onDisconnect(listener);
    }

    @Override
    public Optional<Duration> silence() {
        return switchboard.silence();
    }

    @Override
    public Instance probe() throws ServerException {
        Settings.TimeLimits configured = current.get().limits();
        Limits selected = limits.apply(configured);
        callLimit = selected.call();
        switchboard.configure(selected.read(), configured.connectionLifetime());
        Instance seen = switchboard.call(callLimit, new Use<Instance>(this::probe) {
            @Override
            public boolean isPartial() {
                return script.isTold();
            }
        });
        if (script.hasRoles()
                && seen.hindrances().missingPrivileges().stream()
                        .anyMatch(privilege -> Privileges.isIndispensable(privilege, true))) {
            // Default roles are activated at login, so only a new connection sees that the gap was closed.
            switchboard.close();
        }
        return seen;
    }

    private Instance probe(ServerConnection line, Deadline deadline) throws SQLException, ServerException {
        applyReload();
        connectLimit.restoreLeftover(line);
        ProbeRows reading = script.run(line);
        script.backDoor().ifPresent(switchboard::learn);
        InstanceKey own = ServerKeyResolver.of(key(), settings.names().own(), reading);
        peers.learn(key(), own);
        Instance seen = reader.read(own, reading);
        // What passes logs on may show the UUID of the server that it has them from.
        peers.met(seen.key(), seen.version().isBinlogServer() ? "" : seen.serverUuid());
        registered.probed(seen.key(), seen.version().isBinlogServer());
        return seen;
    }

    /** Called while holding the connection, which also guards the script and the reader. */
    private void applyReload() {
        Settings latest = current.get();
        if (!latest.equals(settings)) {
            settings = latest;
            script.configure(latest.probing());
            reader = new InstanceReader(latest.probing(), peers);
        }
    }

    @Override
    public ReplicationStatus readStatus() throws ServerException {
        return call(callLimit, this::readStatus);
    }

    private ReplicationStatus readStatus(Session session) throws SQLException {
        return reader.readStatus(script.readStatus(session));
    }

    @Override
    public Optional<BinlogCoordinates> readLogEnd() throws ServerException {
        return call(callLimit, operations::readLogEnd);
    }

    @Override
    public void startUntil(String channel, BinlogCoordinates until) throws ServerException {
        call(callLimit, line -> operations.startUntil(line, channel, until));
    }

    @Override
    public void stopReplication(String channel, ReplicationThreads threads) throws ServerException {
        call(callLimit, line -> {
            if (threads != ReplicationThreads.IO) {
                new PartialTransaction(this::readStatus, operations, channel).giveUp(line);
            }
            return operations.stop(line, channel, threads);
        });
    }

    @Override
    public void startReplication(String channel, ReplicationThreads threads) throws ServerException {
        call(callLimit, line -> operations.start(line, channel, threads));
    }

    @Override
    public void startReplicationWarily(String channel) throws ServerException {
        Reconnection reconnection = new Reconnection(this::readStatus, operations, channel, connectLimit);
        call(callLimit, line -> {
            reconnection.begin(line);
            return true;
        });
    }

    @Override
    public boolean reconnectReplication(String channel, Duration limit) throws ServerException {
        Reconnection reconnection = new Reconnection(this::readStatus, operations, channel, connectLimit);
        return call(callLimit, line -> {
            operations.unstoredAccounts().requireRestartable(line, channel);
            return reconnection.attempt(line, limit);
        });
    }

    @Override
    public void requireRestartable(String channel) throws ServerException {
        call(callLimit, line -> {
            operations.unstoredAccounts().requireRestartable(line, channel);
            return true;
        });
    }

    @Override
    public void restoreNetTimeout() throws ServerException {
        if (connectLimit.isLowered()) {
            call(callLimit, line -> {
                connectLimit.restore(line);
                return true;
            });
        }
    }

    @Override
    public void restoreNetTimeout(long lowered, long original) throws ServerException {
        call(callLimit, line -> {
            connectLimit.undo(line, new ConnectLimit.Lowered(original, lowered));
            return true;
        });
    }

    @Override
    public Optional<String> tryConnecting(
            InstanceKey source, ReplicationCredentials credentials, Map<ChannelOption, String> options)
            throws ServerException {
        return new TrialChannel(this, new WithinLimit(), operations, connectLimit)
                .connect(source, credentials, options);
    }

    @Override
    public long netTimeout() throws ServerException {
        return call(callLimit, ConnectLimit::seconds);
    }

    @Override
    public Optional<Duration> ioErrorAge(String channel) throws ServerException {
        return call(callLimit, line -> IoErrorAge.read(line, operations.version(line), channel));
    }

    @Override
    public boolean awaitRelayLogsApplied(String channel, Duration limit) throws ServerException {
        RelayLogDrain drain = new RelayLogDrain(this::readStatus, operations, channel);
        return call(limit.plus(GRACE), line -> drain.await(line, limit));
    }

    @Override
    public boolean awaitExecuted(GtidSet set, Duration limit) throws ServerException {
        return call(limit.plus(GRACE), line -> set.isEmpty() || operations.awaitExecuted(line, set, limit));
    }

    @Override
    public void changeSource(String channel, SourceChange change) throws ServerException {
        SourceChange named = registered.applied(change);
        call(callLimit, line -> {
            operations.changeSource(line, channel, named);
            return true;
        });
    }

    @Override
    public void resetReplication(String channel) throws ServerException {
        call(callLimit, line -> operations.run(line, dialect -> dialect.forget(channel)));
    }

    @Override
    public void setReadOnly(boolean readOnly, boolean withSuper, Duration patience) throws ServerException {
        Duration limit = readOnly ? patience.plus(GRACE) : callLimit;
        call(limit.compareTo(callLimit) < 0 ? callLimit : limit, line -> {
            operations.setReadOnly(line, readOnly, withSuper, patience);
            return true;
        });
    }

    @Override
    public void setSemiSyncSource(boolean enabled) throws ServerException {
        call(callLimit, line -> {
            operations.setSwitch(line, ServerProfile::semiSyncSourceVariable, enabled);
            return true;
        });
    }

    @Override
    public void setSemiSyncReplica(boolean enabled) throws ServerException {
        call(callLimit, line -> {
            operations.setSwitch(line, ServerProfile::semiSyncReplicaVariable, enabled);
            return true;
        });
    }

    @Override
    public void configureSemiSync(SemiSyncSettings wanted) throws ServerException {
        call(callLimit, line -> {
            operations.configureSemiSync(line, wanted);
            return true;
        });
    }

    @Override
    public void enableEvents(List<ScheduledEvents.Name> events) throws ServerException {
        call(callLimit, line -> new EventSwitch(line, script.introduce(line)).enable(events));
    }

    @Override
    public void disableEvents(List<ScheduledEvents.Name> events) throws ServerException {
        call(callLimit, line -> new EventSwitch(line, script.introduce(line)).disable(events));
    }

    @Override
    public void killQuery(long connectionId) throws ServerException {
        call(callLimit, line -> line.ask(Statements.killQuery(connectionId)));
    }

    @Override
    public BinaryLogs binaryLogs() {
        return binaryLogs;
    }

    @Override
    public TransactionHistory history() {
        return history;
    }

    @Override
    public ChannelSettings channelSettings() {
        return channelSettings;
    }

    @Override
    public Clients clients() {
        return clients;
    }

    @Override
    public Cloning cloning() {
        return cloning;
    }

    @Override
    public void close() {
        switchboard.close();
    }

    private <T> T call(Duration limit, OnLine<T> call) throws ServerException {
        return switchboard.call(limit, new Use<T>((line, deadline) -> call.apply(line)));
    }

    /** Calls of the parts of the port. */
    private final class WithinLimit implements Calls {
        @Override
        public <T> T call(OnSession<T> call) throws ServerException {
            return JdbcServerGateway.this.call(callLimit, call::on);
        }
    }

    /** A call on a connection that was used before is made again when that one turns out to be broken; these are not. */
    private final class OnNewConnection implements Calls {
        @Override
        public <T> T call(OnSession<T> call) throws ServerException {
            switchboard.close();
            return JdbcServerGateway.this.call(callLimit, call::on);
        }
    }

    private interface OnLine<T> {
        T apply(ServerConnection line) throws SQLException, ServerException;
    }

    private interface Body<T> {
        T on(ServerConnection line, Deadline deadline) throws SQLException, ServerException;
    }

    /** A call that forgets what was learned of the server whenever a new connection is made. */
    private class Use<T> implements ConnectionGuard.Call<T> {

        private final Body<T> body;

        Use(Body<T> body) {
            this.body = body;
        }

        @Override
        public T on(ServerConnection line, Deadline deadline) throws SQLException, ServerException {
            return body.on(line, deadline);
        }

        @Override
        public void reconnected() {
            script.forget();
            operations.forget();
        }
    }

    /**
     * @param read how long the server may be silent
     * @param call for a whole call, unless the call has its own limit
     */
    record Limits(Duration read, Duration call) {}
}
