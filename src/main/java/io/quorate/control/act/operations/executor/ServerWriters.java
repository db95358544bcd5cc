package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.health.ReleasedCommits;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The connections on which one piece of work changes servers, under its claim. A {@link LostCallWatch} ends each call that
 * its server will never answer. Thread-safe.
 */
public final class ServerWriters implements AutoCloseable {

    private final ServerGateways gateways;
    private final WriteClaim claim;
    private final Map<InstanceKey, ServerWriter> writers = new ConcurrentHashMap<>();
    private final ServerConnections readers;
    private final LostCallWatch lostCalls;

    public ServerWriters(ServerGateways gateways, Tasks tasks, WriteClaim claim) {
        this.gateways = gateways;
        this.claim = claim;
        this.readers = new ServerConnections(gateways, this::to);
        this.lostCalls = new LostCallWatch(gateways, tasks);
    }

    /** The shared connection to the server; it connects on first use. */
    public ServerWriter to(InstanceKey key) {
        return writers.computeIfAbsent(key, server -> lostCalls.watch(gateways.forChanges(server, claim)));
    }

    /** The same connections, for code that only reads. */
    public ServerConnections readers() {
        return readers;
    }

    /** A separate connection, for statements that only keep clients from writing. The caller closes it. */
    public ServerWriter openFence(InstanceKey key) {
        return lostCalls.watch(gateways.forChanges(key, claim.asFence()));
    }

    ReleasedCommits releasedCommits() {
        return gateways.releasedCommits();
    }

    Verdict checkLease() {
        return claim.lease().check();
    }

    /** How many calls to the server have ended because a request or its reply was lost. */
    int lostCallCount(InstanceKey key) {
        return lostCalls.count(key);
    }

    /** Connects in the background, so that a later plan finds the connections open. Failures are left for its steps to report. */
    public void warmUp(Collection<InstanceKey> keys, Executor executor) {
        keys.forEach(key -> executor.execute(() -> connect(to(key))));
    }

    private static void connect(ServerWriter writer) {
        try {
            writer.readStatus();
            writer.admit();
        } catch (ServerException unreachable) {
            writer.close();
        }
    }

    @Override
    public void close() {
        lostCalls.close();
        writers.values().forEach(ServerWriter::close);
    }
}
