package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The connections on which one query, operation or recovery reads. Each is opened once,
 * shared by all its plans, and closed at the end.
 * Thread-safe.
 */
public final class ServerConnections implements AutoCloseable {

    private final ServerGateways gateways;
    private final Function<InstanceKey, ServerGateway> opener;
    private final ConcurrentMap<InstanceKey, ServerGateway> openConnections;
    private final ConcurrentMap<Channel, Account> preloadedAccounts;
    private final BiConsumer<InstanceKey, ServerGateway> onUse;

    private record Channel(InstanceKey server, String name) {}

    /** What a replication channel needs to log in to its source. */
    record Account(Optional<ReplicationCredentials> credentials, Map<ChannelOption, String> options) {}

    public ServerConnections(ServerGateways gateways) {
        this(gateways, gateways::forOperations);
    }

    ServerConnections(ServerGateways gateways, Function<InstanceKey, ServerGateway> opener) {
        this(gateways, opener, new ConcurrentHashMap<>(), new ConcurrentHashMap<>(), (key, connection) -> {});
    }

    private ServerConnections(
            ServerGateways gateways,
            Function<InstanceKey, ServerGateway> opener,
            ConcurrentMap<InstanceKey, ServerGateway> openConnections,
            ConcurrentMap<Channel, Account> preloadedAccounts,
            BiConsumer<InstanceKey, ServerGateway> onUse) {
        this.gateways = gateways;
        this.opener = opener;
        this.openConnections = openConnections;
        this.preloadedAccounts = preloadedAccounts;
        this.onUse = onUse;
    }

    /** The same connections, for one step. The listener is called for each use of {@link #to}. */
    ServerConnections withListener(BiConsumer<InstanceKey, ServerGateway> listener) {
        return new ServerConnections(gateways, opener, openConnections, preloadedAccounts, listener);
    }

    /** The shared connection to the server; it connects on first use. */
    public ServerGateway to(InstanceKey key) {
        ServerGateway connection = openConnections.computeIfAbsent(key, opener);
        onUse.accept(key, connection);
        return connection;
    }

    /** Reads the channel's replication account now, so that a later step can copy it even if the server has failed. */
    public void preloadAccount(InstanceKey server, String channel) throws ServerException {
        preloadedAccounts.put(new Channel(server, channel), accountOf(server, channel));
    }

    Account accountOf(InstanceKey server, String channel) throws ServerException {
        Account preloaded = preloadedAccounts.get(new Channel(server, channel));
        if (preloaded != null) {
            return preloaded;
        }
        ChannelSettings settings = to(server).channelSettings();
        return new Account(settings.readCredentials(channel), settings.readOptions(channel));
    }

    /** A separate connection with probe timeouts. The caller closes it. */
    ServerGateway openForPing(InstanceKey key) {
        return gateways.forProbing(key);
    }

    @Override
    public void close() {
        openConnections.values().forEach(ServerGateway::close);
        openConnections.clear();
        preloadedAccounts.clear();
    }
}
