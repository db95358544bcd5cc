package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.IdentityReader;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.WriteProbeConnection;
import io.quorate.adapters.mysql.WriteProbeTable;
import io.quorate.adapters.mysql.WriterSessions;
import io.quorate.adapters.mysql.connection.ConnectionFactory;
import io.quorate.adapters.mysql.connection.ConnectionGuard;
import io.quorate.adapters.mysql.connection.TlsContext;
import io.quorate.adapters.mysql.connection.Watchdog;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateway.Limits;
import io.quorate.adapters.mysql.probe.ServerUptime;
import io.quorate.adapters.mysql.resolve.HostnameResolver;
import io.quorate.adapters.mysql.resolve.KnownPeers;
import io.quorate.adapters.mysql.resolve.NameService;
import io.quorate.adapters.mysql.resolve.RegisteredNames;
import io.quorate.adapters.mysql.resolve.SourceIdentifier;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.ServerIdentity;
import io.quorate.model.TableName;
import io.quorate.model.health.ReleasedCommits;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Creates gateways that use MySQL Connector/J. The gateways share settings, the TLS context, name resolution and the
 * watchdog.
 */
public final class JdbcServerGateways implements ServerGateways {

    private static final Duration IDENTITY_QUERY_TIMEOUT = Duration.ofSeconds(2);
    private static final String IDENTITY = "CONCAT_WS(' ', @@server_id, @@hostname, @@port, @@datadir)";

    private volatile MySqlSettings settings;
    private final Accounts accounts;
    private final NameService nameService;
    private final HostnameResolver resolver;
    private final KnownPeers peers;
    private final RegisteredNames registeredNames;
    private final ConnectionFactory factory;
    private final Watchdog watchdog = new Watchdog();
    private final WriterSessions sessions = new WriterSessions();
    private final Map<InstanceKey, NetTimeoutOverride.TimeoutChange> unrestoredNetTimeouts = new ConcurrentHashMap<>();
    private final Map<InstanceKey, Long> startTimes = new ConcurrentHashMap<>();
    private final Set<InstanceKey> serversWithOutdatedVariableNames = ConcurrentHashMap.newKeySet();
    private final ReleasedCommits releases = new ReleasedCommits();

    /**
     * @param accounts overrides the account from {@code settings}
     * @param registeredNames the names by which replicas should connect to servers; called often, from any thread
     * @param clock for the expiry of resolved names
     */
    public JdbcServerGateways(
            MySqlSettings settings,
            Accounts accounts,
            Supplier<? extends Map<InstanceKey, String>> registeredNames,
            NameService nameService,
            InstantSource clock) {
        this.settings = settings;
        this.accounts = accounts;
        this.nameService = nameService;

        this.resolver = new HostnameResolver(settings.nameResolution(), nameService, clock);
        this.peers = new KnownPeers(resolver, registeredNames, new SourceIdentifier(this::readOwnKey, clock));
        this.registeredNames = new RegisteredNames(
                registeredNames,
                this::readIdentity,
                () -> this.settings.options().skipBinlogServerUnresolveCheck());
        this.factory = new ConnectionFactory(settings, accounts, nameService, new TlsContext(settings.tls()));
    }

    /** Applies reloaded settings to later probes, connections and operations. Open connections are kept. */
    public void configure(MySqlSettings newSettings) {
        settings = newSettings;
        factory.configure(newSettings);
        resolver.configure(newSettings.nameResolution());
    }

    /** See {@link WriterSessions#followLeadership}. */
    public void followLeadership(Supplier<OptionalLong> epoch) {
        sessions.followLeadership(epoch);
    }

    public HostnameResolver resolver() {
        return resolver;
    }

    /** Records the identity of a probed server, and returns the data to store for use after a restart. */
    public LastKnownServer remember(Instance server, Instant seenAt) {
        factory.lastKnownAddresses()
                .setIdentity(server.key(), ServerIdentity.of(server).id());
        return LastKnownServer.of(
                server, seenAt, factory.lastKnownAddresses().addressesOf(server.key()), peers.aliasesOf(server.key()));
    }

    /** Loads the addresses and names that were stored before a restart. */
    public void restore(LastKnownServer server) {
        LastKnownServer.Profile profile = server.profile();
        factory.lastKnownAddresses()
                .restore(server.key(), ServerIdentity.id(profile.serverUuid(), profile.serverId()), server.addresses());
        peers.restore(server.key(), profile.serverUuid(), server.aliases());
    }

    @Override
    public boolean isHostNameUnresolved(InstanceKey key) {
        return factory.lastKnownAddresses().isUnresolved(key);
    }

    @Override
    public ServerGateway forProbing(InstanceKey key) {
        JdbcServerGateway gateway = new JdbcServerGateway(
                parts(key, () -> settings, limits -> new Limits(limits.probeRead(), limits.probe())));
        gateway.rereadVariableNamesIf(() -> serversWithOutdatedVariableNames.remove(key));
        gateway.testNewLogins();
        return gateway;
    }

    @Override
    public void rereadVariableNames(InstanceKey key) {
        serversWithOutdatedVariableNames.add(key);
    }

    @Override
    public ReleasedCommits releasedCommits() {
        return releases;
    }

    @Override
    public ServerGateway forOperations(InstanceKey key) {
        return new JdbcServerGateway(partsForOperations(key));
    }

    private JdbcServerGateway.Parts partsForOperations(InstanceKey key) {
        MySqlSettings settingsSnapshot = settings;
        return parts(key, () -> settingsSnapshot, limits -> new Limits(limits.operationRead(), limits.operationRead()));
    }

    @Override
    public ServerWriter forChanges(InstanceKey key, WriteClaim claim) {
        return new JdbcServerWriter(partsForOperations(key), claim);
    }

    @Override
    public ServerWriter forChanges(InstanceKey key, WriteClaim claim, Duration timeout) {
        return new JdbcServerWriter(parts(key, () -> settings, limits -> new Limits(timeout, timeout)), claim);
    }

    @Override
    public ServerGateway withTimeout(InstanceKey key, Duration timeout) {
        return new JdbcServerGateway(parts(key, () -> settings, limits -> new Limits(timeout, timeout)));
    }

    /** Creates a connection for write probes, which connects on first use. */
    public WriteProbeConnection forWriteProbe(InstanceKey key, WriteProbeTable table, Duration timeout) {
        return new JdbcWriteProbeConnection(
                new ConnectionGuard(key, factory, watchdog, timeout, Duration.ZERO), timeout, table);
    }

    @Override
    public CanaryConnection forCanary(InstanceKey address, InstanceKey member, TableName table, Duration timeout) {
        return new JdbcCanaryConnection(guardForProxy(address, member, timeout), timeout, table);
    }

    @Override
    public Optional<IdentityReader> forIdentity(
            InstanceKey address, String comment, InstanceKey member, Duration timeout) {
        ConnectionGuard guard = guardForProxy(address, member, timeout);
        return Optional.of(() -> {
            try {
                return guard.call(timeout, (connection, deadline) -> {
                    // A proxy that splits reads from writes sends a transaction and a locking read to the writer.
                    connection.query(comment + "BEGIN");
                    return Row.firstOf(connection.query(comment + "SELECT " + IDENTITY + " FOR UPDATE"))
                            .orElse("");
                });
            } finally {
                guard.close();
            }
        });
    }

    /** Has a factory of its own, because a proxy's address does not tell which cluster's account to use. */
    private ConnectionGuard guardForProxy(InstanceKey address, InstanceKey member, Duration timeout) {
        ConnectionFactory connections = new ConnectionFactory(
                settings, _ -> accounts.forServer(member), nameService, new TlsContext(settings.tls()));
        return new ConnectionGuard(address, connections, watchdog, timeout, Duration.ZERO);
    }

    /** Returns a string that is unique to the server, on any flavor. */
    private String readIdentity(InstanceKey key) throws ServerException {
        return selectValue(key, IDENTITY);
    }

    /** Returns the same key as {@link io.quorate.adapters.mysql.probe.ServerKeyResolver}, without a full probe. */
    private InstanceKey readOwnKey(InstanceKey connectedKey) throws ServerException {
        String name = switch (settings.nameResolution().ownName()) {
            case AS_CONNECTED -> "";
            case HOSTNAME -> selectValue(connectedKey, "@@hostname");
            case REPORT_HOST -> selectValue(connectedKey, "@@report_host");
        };
        return name.isBlank() ? connectedKey : new InstanceKey(name.trim(), connectedKey.port());
    }

    private String selectValue(InstanceKey key, String expression) throws ServerException {
        ConnectionGuard guard = new ConnectionGuard(key, factory, watchdog, IDENTITY_QUERY_TIMEOUT, Duration.ZERO);
        try {
            return guard.call(
                    IDENTITY_QUERY_TIMEOUT,
                    (connection, deadline) -> connection.query("SELECT " + expression + " AS answer").stream()
                            .map(row -> row.textOrEmpty("answer"))
                            .collect(Collectors.joining()));
        } finally {
            guard.close();
        }
    }

    private JdbcServerGateway.Parts parts(
            InstanceKey key,
            Supplier<MySqlSettings> settingsSupplier,
            Function<MySqlSettings.TimeLimits, Limits> limits) {
        ConnectionGuard guard = new ConnectionGuard(
                key,
                factory,
                watchdog,
                limits.apply(settings.limits()).read(),
                settings.limits().connectionLifetime());
        return new JdbcServerGateway.Parts(
                guard,
                sessions,
                settingsSupplier,
                accounts,
                peers,
                registeredNames,
                new NetTimeoutOverride(key, unrestoredNetTimeouts),
                new ServerUptime(key, startTimes),
                limits);
    }
}
