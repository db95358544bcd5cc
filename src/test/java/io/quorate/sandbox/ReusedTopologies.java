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
    private static final int MAX_IDLE_TOPOLOGIES = 3;

    private final Deque<PooledTopology> idleTopologies = new ArrayDeque<>();

    private record PooledTopology(
            Blueprint blueprint, SandboxTopology servers, GlobalVariableChecksums initialSettings) {}

    /** Closing the lease returns its servers to the pool. */
    public final class Lease implements AutoCloseable {

        private final PooledTopology leasedTopology;

        private Lease(PooledTopology leasedTopology) {
            this.leasedTopology = leasedTopology;
        }

        public SandboxTopology servers() {
            return leasedTopology.servers();
        }

        @Override
        public void close() {
            release(leasedTopology);
        }
    }

    /** Returns empty servers that replicate as described, reusing a matching idle topology if there is one. */
    public Lease lease(TopologyBuilder builder) {
        Blueprint blueprint = builder.blueprint();
        for (Optional<PooledTopology> candidate = takeIdleTopology(blueprint);
                candidate.isPresent();
                candidate = takeIdleTopology(blueprint)) {
            SandboxTopology servers = candidate.get().servers();
            try {
                servers.servers().forEach(ServerReset::reset);
                if (candidate.get().initialSettings().matches(servers)) {
                    builder.reconnect(servers);
                    return new Lease(candidate.get());
                }
            } catch (SandboxException resetFailure) {
                System.out.println("[sandbox] discarding servers that cannot be reset: " + resetFailure.getMessage());
            }
            servers.close();
        }
        SandboxTopology servers = builder.start();
        return new Lease(new PooledTopology(blueprint, servers, GlobalVariableChecksums.of(servers)));
    }

    private synchronized Optional<PooledTopology> takeIdleTopology(Blueprint blueprint) {
        for (Iterator<PooledTopology> iterator = idleTopologies.iterator(); iterator.hasNext(); ) {
            PooledTopology idleTopology = iterator.next();
            if (idleTopology.blueprint().equals(blueprint)) {
                iterator.remove();
                return Optional.of(idleTopology);
            }
        }
        return Optional.empty();
    }

    private synchronized void release(PooledTopology topology) {
        idleTopologies.addFirst(topology);
        while (idleTopologies.size() > MAX_IDLE_TOPOLOGIES) {
            idleTopologies.removeLast().servers().close();
        }
    }
}
