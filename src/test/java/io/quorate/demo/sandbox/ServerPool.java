package io.quorate.demo.sandbox;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Servers that are reset between tests, because starting them is much of the cost of a failover test. A topology of any
 * shape takes each server from the pool if one has the same spec. A server that cannot be reset is discarded.
 *
 * <p>Thread-safe.
 */
public final class ServerPool {

    /** Limits the pool, because idle servers use memory. */
    private static final int MAX_IDLE_SERVERS = 12;

    /** The most recently used come first. They are paused, because even an idle MySQL server uses CPU time. */
    private final Deque<SandboxServer> idleServers = new ArrayDeque<>();

    /** Closing the lease gives its servers back. */
    public record Lease(SandboxTopology servers, Runnable onClose) implements AutoCloseable {

        /** A lease of servers that no other test may get. */
        public static Lease exclusive(SandboxTopology servers) {
            return new Lease(servers, servers::close);
        }

        @Override
        public void close() {
            onClose.run();
        }
    }

    /** Returns empty servers that replicate as described. */
    public Lease lease(TopologyBuilder builder) {
        SandboxTopology topology = builder.startReusing(this::takeIdleServer);
        Map<SandboxServer, ServerSnapshot> snapshots = new LinkedHashMap<>();
        topology.servers().forEach(server -> snapshots.put(server, ServerSnapshot.of(server)));
        AtomicBoolean isReleased = new AtomicBoolean();
        return new Lease(topology, () -> {
            if (!isReleased.getAndSet(true)) {
                release(snapshots);
            }
        });
    }

    private synchronized Optional<SandboxServer> takeIdleServer(ServerSpec spec) {
        Optional<SandboxServer> server =
                idleServers.stream().filter(idle -> idle.spec().equals(spec)).findFirst();
        server.ifPresent(idleServers::remove);
        server.ifPresent(SandboxServer::resume);
        return server;
    }

    private void release(Map<SandboxServer, ServerSnapshot> snapshots) {
        Set<SandboxServer> servers = snapshots.keySet();
        // Stopping replication is slow while the source hangs, so every server must respond before any is reset.
        for (SandboxServer server : servers) {
            server.link().ifPresent(StallableLink::restore);
            if (server.isRunning()) {
                server.resume();
            }
        }
        List<SandboxServer> resetServers = servers.stream()
                .filter(server -> server.isRunning() && succeeds(() -> ServerReset.reset(server)))
                .toList();
        // A plugin can be uninstalled only when no replica uses it, so the settings are restored after all resets.
        snapshots.forEach((server, snapshot) -> {
            if (resetServers.contains(server) && succeeds(() -> snapshot.restore(server))) {
                addIdleServer(server);
            } else {
                server.close();
            }
        });
    }

    private static boolean succeeds(Runnable resetStep) {
        try {
            resetStep.run();
            return true;
        } catch (SandboxException e) {
            System.out.println("[sandbox] discarding a server: " + e.getMessage());
            return false;
        }
    }

    private synchronized void addIdleServer(SandboxServer server) {
        server.pause();
        idleServers.addFirst(server);
        if (idleServers.size() > MAX_IDLE_SERVERS) {
            idleServers.removeLast().close();
        }
    }
}
