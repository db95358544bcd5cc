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

    /** Idle servers cost memory. */
    private static final int MAX_IDLE = 3;

    private final Deque<Idle> idle = new ArrayDeque<>();

    private record Idle(Blueprint blueprint, SandboxTopology servers, Fingerprints initialSettings) {}

    /** Closing the lease returns its servers to the pool. */
    public final class Lease implements AutoCloseable {

        private final Idle leased;

        private Lease(Idle leased) {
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
        for (Optional<Idle> found = take(blueprint); found.isPresent(); found = take(blueprint)) {
            SandboxTopology servers = found.get().servers();
            try {
                servers.servers().forEach(ServerReset::reset);
                if (found.get().initialSettings().matches(servers)) {
                    builder.reconnect(servers);
                    return new Lease(found.get());
                }
            } catch (SandboxException resetFailed) {
                System.out.println("[sandbox] discarding servers that cannot be reset: " + resetFailed.getMessage());
            }
            servers.close();
        }
        SandboxTopology servers = builder.start();
        return new Lease(new Idle(blueprint, servers, Fingerprints.of(servers)));
    }

    private synchronized Optional<Idle> take(Blueprint blueprint) {
        for (Iterator<Idle> all = idle.iterator(); all.hasNext(); ) {
            Idle next = all.next();
            if (next.blueprint().equals(blueprint)) {
                all.remove();
                return Optional.of(next);
            }
        }
        return Optional.empty();
    }

    private synchronized void release(Idle returned) {
        idle.addFirst(returned);
        while (idle.size() > MAX_IDLE) {
            idle.removeLast().servers().close();
        }
    }
}
