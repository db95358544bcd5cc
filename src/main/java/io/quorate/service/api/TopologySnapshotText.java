package io.quorate.service.api;

import io.quorate.model.InstanceKey;
import io.quorate.model.TopologySnapshot.Placement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Draws a recorded topology as an indented tree. Snapshots do not record server health, so every replica is marked with
 * {@code -}.
 */
public final class TopologySnapshotText {

    private final Map<InstanceKey, List<InstanceKey>> replicas = new TreeMap<>();
    private final List<InstanceKey> roots = new ArrayList<>();
    private final List<InstanceKey> allServers = new ArrayList<>();

    /** @param servers the servers of one cluster */
    public TopologySnapshotText(Collection<Placement> servers) {
        Set<InstanceKey> serverKeys = new HashSet<>();
        servers.forEach(server -> serverKeys.add(server.key()));
        servers.stream().sorted((a, b) -> a.key().compareTo(b.key())).forEach(server -> {
            allServers.add(server.key());
            if (server.source().filter(serverKeys::contains).isPresent()) {
                replicas.computeIfAbsent(server.source().get(), key -> new ArrayList<>())
                        .add(server.key());
            } else {
                roots.add(server.key());
            }
        });
    }

    public String tree() {
        return depths().entrySet().stream()
                .map(server -> server.getValue() == 0
                        ? server.getKey().toString()
                        : "  ".repeat(server.getValue() - 1) + "- " + server.getKey())
                .collect(Collectors.joining("\n"));
    }

    /**
     * The replication depth of each server, in tree order. Replication rings have no root, so they come last and start
     * at depth 0.
     */
    public Map<InstanceKey, Integer> depths() {
        Map<InstanceKey, Integer> depths = new LinkedHashMap<>();
        roots.forEach(root -> assignDepth(root, 0, depths));
        allServers.forEach(server -> assignDepth(server, 0, depths));
        return depths;
    }

    private void assignDepth(InstanceKey server, int depth, Map<InstanceKey, Integer> depths) {
        if (depths.putIfAbsent(server, depth) == null) {
            replicas.getOrDefault(server, List.of()).forEach(replica -> assignDepth(replica, depth + 1, depths));
        }
    }
}
