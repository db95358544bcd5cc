package io.quorate.sandbox;

import io.quorate.sandbox.TopologyBuilder.Blueprint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;

/**
 * A pool of topologies that are reset between tests, because starting servers is most of the cost of a failover test. A
 * topology that cannot be reset is discarded, and the next test gets new servers.
 *
 * <p>Thread-safe.
 */
public final class ReusedTopologies {

    /** Limits the pool, because idle servers use memory. */
    private static final int MAX_IDLE = 3;

    private final Deque<PooledTopology> pooledTopology = new ArrayDeque<>();

    private record PooledTopology(
            Blueprint blueprint, SandboxTopology servers, GlobalVariableChecksums initialSettings) {}

    /** Closing the lease returns its servers to the pool. */
    public final class Lease implements AutoCloseable {

        private final PooledTopology leased;

        private Lease(PooledTopology leased) {
            this.leased = leased;
        }

        public SandboxTopology servers() {
            return leased.servers();
        }

        @Override
        public void close() {
            release(leased);
        }
    }

    /** Returns empty servers that replicate as described, reusing a matching idle topology if there is one. */
    public Lease lease(TopologyBuilder builder) {
        Blueprint blueprint = builder.blueprint();
        for (Optional<PooledTopology> candidate = take(blueprint); candidate.isPresent(); candidate = take(blueprint)) {
            SandboxTopology servers = candidate.get().servers();
            try {
                servers.servers().forEach(ServerReset::reset);
                if (candidate.get().initialSettings().matches(servers)) {
                    builder.reconnect(servers);
                    return new Lease(candidate.get());
                }
            } catch (SandboxException resetFailed) {
                System.out.println("[sandbox] discarding servers that cannot be reset: " + resetFailed.getMessage());
            }
            servers.close();
        }
        SandboxTopology servers = builder.start();
        return new Lease(new PooledTopology(blueprint, servers, GlobalVariableChecksums.of(servers)));
    }

    private synchronized Optional<PooledTopology> take(Blueprint blueprint) {
        for (Iterator<PooledTopology> iterator = pooledTopology.iterator(); iterator.hasNext(); ) {
            PooledTopology pooled = iterator.next();
            if (pooled.blueprint().equals(blueprint)) {
                iterator.remove();
                return Optional.of(pooled);
            }
        }
        return Optional.empty();
    }

    private synchronized void release(PooledTopology returned) {
        pooledTopology.addFirst(returned);
        while (pooledTopology.size() > MAX_IDLE) {
            pooledTopology.removeLast().servers().close();
        }
    }
}
