package io.quorate.model;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The source of each server at one point in time. */
public record TopologySnapshot(Instant at, List<Placement> servers) {

    /**
     * One server's source and cluster at the time of the snapshot.
     *
     * @param source empty if the server had no source
     * @param cluster the name of its cluster at that time
     */
    public record Placement(InstanceKey key, Optional<InstanceKey> source, String cluster) {}

    public TopologySnapshot {
        servers = List.copyOf(servers);
    }

    /** Returns the servers of the cluster that had this name at the time of the snapshot. */
    public List<Placement> cluster(String name) {
        return servers.stream().filter(server -> server.cluster().equals(name)).toList();
    }

    /**
     * Returns the servers that the given cluster had at the time of the snapshot, or an empty list. A cluster's name
     * changes with its primary, so if the name is not found, the cluster that contained most of the current members is
     * used.
     */
    public List<Placement> cluster(Topology currentTopology) {
        List<Placement> clusterWithSameName = cluster(currentTopology.name());
        return clusterWithSameName.isEmpty()
                ? servers.stream()
                        .filter(server -> currentTopology.member(server.key()).isPresent())
                        .collect(Collectors.groupingBy(Placement::cluster, TreeMap::new, Collectors.counting()))
                        .entrySet()
                        .stream()
                        .max(Map.Entry.comparingByValue())
                        .map(largest -> cluster(largest.getKey()))
                        .orElse(List.of())
                : clusterWithSameName;
    }
}
