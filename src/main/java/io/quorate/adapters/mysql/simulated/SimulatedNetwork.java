package io.quorate.adapters.mysql.simulated;

import io.quorate.adapters.mysql.connection.InMemoryNetwork;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Simulated replication clusters. Thread-safe. */
public final class SimulatedNetwork implements InMemoryNetwork {

    private final Map<String, SimulatedServer> servers = new ConcurrentHashMap<>();

    /** Adds a primary and its replicas, and returns their keys with the primary first. */
    public synchronized List<InstanceKey> addCluster(String domain, int replicas) {
        List<InstanceKey> keys = IntStream.rangeClosed(0, replicas)
                .mapToObj(i -> new InstanceKey("db" + (servers.size() + i) + "." + domain, SimulatedServer.PORT))
                .toList();
        for (InstanceKey key : keys) {
            servers.put(
                    key.host(),
                    new SimulatedServer(
                            key.host(),
                            servers.size() + 1,
                            servers.get(keys.get(0).host()),
                            servers));
        }
        return keys;
    }

    /** Like SIGKILL: open connections end and new ones are refused. */
    public void kill(InstanceKey server) {
        Objects.requireNonNull(servers.get(server.host())).kill();
    }

    @Override
    public Socket connect(InstanceKey key) throws IOException {
        SimulatedServer server = servers.get(key.host());
        if (server == null || !server.isAlive()) {
            throw new ConnectException("Connection refused");
        }
        return new SimulatedSocket(server);
    }
}
