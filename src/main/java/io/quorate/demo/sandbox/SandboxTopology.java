package io.quorate.demo.sandbox;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Running servers that replicate from one primary, directly or through one another. Servers are looked up by the names
 * given to the builder.
 */
public final class SandboxTopology implements AutoCloseable {

    /** Name of the server that has no source. */
    public static final String PRIMARY = "primary";

    private static final Duration REPLICATION_TIMEOUT = Duration.ofMinutes(2);

    private final Map<String, SandboxServer> servers;

    SandboxTopology(Map<String, SandboxServer> servers) {
        this.servers = new LinkedHashMap<>(servers);
    }

    public SandboxServer primary() {
        return server(PRIMARY);
    }

    public SandboxServer server(String name) {
        return Optional.ofNullable(servers.get(name))
                .orElseThrow(() -> new SandboxException("No server " + name + " in " + servers.keySet()));
    }

    /** All servers, the primary first. */
    public List<SandboxServer> servers() {
        return List.copyOf(servers.values());
    }

    /** All servers except the primary, in the order of declaration. */
    public List<SandboxServer> replicas() {
        return servers().subList(1, servers.size());
    }

    void setUpReplication(List<ReplicaSpec> replicas) {
        for (ReplicaSpec replica : replicas) {
            createAccount(replica.channelSpec().account());
        }
        for (ReplicaSpec replica : replicas) {
            server(replica.name()).replication().replicateFrom(server(replica.source()), replica.channelSpec());
        }
        for (ReplicaSpec replica : replicas) {
            awaitReplicating(server(replica.name()), REPLICATION_TIMEOUT);
            if (replica.channelSpec().delay().isEmpty()) {
                awaitCaughtUp(server(replica.name()), server(replica.source()), REPLICATION_TIMEOUT);
            }
        }
    }

    /** Creates the account on the primary only; replication carries it to the other servers. */
    private void createAccount(String account) {
        boolean isNew = !account.equals(SandboxAccounts.REPLICATION)
                && primary()
                        .queryOne("SELECT 1 FROM mysql.user WHERE user = '" + account + "'")
                        .isEmpty();
        if (isNew) {
            SandboxAccounts.replicationAccount(account).forEach(sql -> primary().execute(sql));
        }
    }

    /** Waits until both replication threads run. */
    public static void awaitReplicating(SandboxServer replica, Duration timeout) {
        if (!Poll.until(timeout, () -> replica.replication().isRunning())) {
            throw new SandboxException(replica + " does not replicate; end of its log:\n" + replica.logTail());
        }
    }

    /** Waits until the replica has applied every transaction that the source has now. */
    public static void awaitCaughtUp(SandboxServer replica, SandboxServer source, Duration timeout) {
        String position = source.replication().position();
        ReplicationSql sql = new ReplicationSql(replica.installation());
        String waitQuery = sql.awaitPosition(position, timeout);
        if (!position.isEmpty() && !replica.queryOne(waitQuery).equals(Optional.of("0"))) {
            throw new SandboxException(replica + " has not reached " + position + " of " + source
                    + "; end of its log:\n" + replica.logTail());
        }
        replica.execute(sql.commitBarrierStatements().toArray(String[]::new));
    }

    /** Waits until all running replicas have applied every transaction that the primary has now. */
    public void awaitCaughtUp(Duration timeout) {
        replicas().stream()
                .filter(SandboxServer::isRunning)
                .forEach(replica -> awaitCaughtUp(replica, primary(), timeout));
    }

    /** Kills all servers and deletes their folders. */
    @Override
    public void close() {
        servers.values().forEach(SandboxServer::close);
    }
}
