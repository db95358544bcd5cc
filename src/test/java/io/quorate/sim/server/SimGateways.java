package io.quorate.sim.server;

import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.IdentityReader;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.WriterSessions;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import io.quorate.model.TableName;
import io.quorate.model.health.ReleasedCommits;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/** The gateways of one Quorate node, with the default time limits. Create a new instance when the node restarts. */
public final class SimGateways implements ServerGateways {

    private static final MySqlSettings.TimeLimits LIMITS = MySqlSettings.TimeLimits.DEFAULT;

    final SimNetwork network;
    final String node;
    final Tasks tasks;
    final Set<Connection> openConnections = new LinkedHashSet<>();
    /** Lowered values of {@code replica_net_timeout} that this node failed to restore. The next probe restores them. */
    final Map<InstanceKey, ReconnectCalls.LoweredTimeout> unrestoredTimeouts = new HashMap<>();

    private Supplier<OptionalLong> leaderEpoch = OptionalLong::empty;
    final WriterSessions sessions = new WriterSessions();
    private long lastEpoch = -1;
    private final ReleasedCommits releases = new ReleasedCommits();

    SimGateways(SimNetwork network, String node, Tasks tasks) {
        this.network = network;
        this.node = node;
        this.tasks = tasks;
    }

    /** @param epoch empty while the node does not hold the lease */
    public void followLeadership(Supplier<OptionalLong> epoch) {
        leaderEpoch = epoch;
        sessions.followLeadership(this::currentEpoch);
    }

    OptionalLong currentEpoch() {
        OptionalLong epoch = leaderEpoch.get();
        lastEpoch = epoch.orElse(lastEpoch);
        return epoch;
    }

    /** The latest epoch in which this node has called a server as the leader. */
    long lastEpoch() {
        return lastEpoch;
    }

    @Override
    public SimGateway forProbing(InstanceKey key) {
        return withTimeout(key, LIMITS.probe());
    }

    @Override
    public ReleasedCommits releasedCommits() {
        return releases;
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
    public SimGateway forChanges(InstanceKey key, WriteClaim claim) {
        return forChanges(key, claim, network.statementTimeout());
    }

    @Override
    public SimGateway forChanges(InstanceKey key, WriteClaim claim, Duration timeout) {
        Connection connection = new Connection(this, key, timeout, LIMITS.connect());
        connection.claim = claim;
        return new SimGateway(connection);
    }

    @Override
    public CanaryConnection forCanary(InstanceKey address, InstanceKey member, TableName table, Duration timeout) {
        return new SimCanaryConnection(new Connection(this, address, timeout, LIMITS.connect()));
    }

    @Override
    public Optional<IdentityReader> forIdentity(
            InstanceKey address, String comment, InstanceKey member, Duration timeout) {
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
