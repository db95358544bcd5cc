package io.quorate.sim.server;

import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.IdentityReader;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import io.quorate.model.TableName;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The gateways of one Quorate node, with the default time limits. Create a new instance when the node restarts. */
public final class SimGateways implements ServerGateways {

    private static final MySqlSettings.TimeLimits LIMITS = MySqlSettings.TimeLimits.DEFAULT;

    final SimNetwork network;
    final String node;
    final Tasks tasks;
    final Set<Connection> openConnections = new LinkedHashSet<>();
    /** Lowered values of {@code replica_net_timeout} that this node failed to restore. The next probe restores them. */
    final Map<InstanceKey, ReconnectCalls.LoweredTimeout> unrestoredTimeouts = new HashMap<>();

    SimGateways(SimNetwork network, String node, Tasks tasks) {
        this.network = network;
        this.node = node;
        this.tasks = tasks;
    }

    @Override
    public SimGateway forProbing(InstanceKey key) {
        return withTimeout(key, LIMITS.probe());
    }

    @Override
    public SimGateway forOperations(InstanceKey key) {
        return withTimeout(key, network.statementTimeout());
    }

    @Override
    public SimGateway withTimeout(InstanceKey key, Duration timeout) {
        return new SimGateway(new Connection(this, key, timeout, LIMITS.connect()));
    }

    @Override
    public CanaryConnection forCanary(InstanceKey address, InstanceKey member, TableName table, Duration timeout) {
        return new SimCanaryConnection(new Connection(this, address, timeout, LIMITS.connect()));
    }

    @Override
    public Optional<IdentityReader> forIdentity(InstanceKey address, InstanceKey member, Duration timeout) {
        return Optional.of(() -> {
            network.checkLoginAt(address);
            InstanceKey server = network.reachedAt(address).map(SimServer::key).orElse(address);
            Connection connection = new Connection(this, server, timeout, LIMITS.connect());
            try {
                return connection.read(SimServer::name);
            } finally {
                connection.close();
            }
        });
    }

    /** Closes all of the node's connections and cancels their calls. */
    public void closeAll() {
        List.copyOf(openConnections).forEach(Connection::close);
    }
}
