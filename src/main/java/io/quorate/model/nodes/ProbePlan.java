package io.quorate.model.nodes;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.InstanceKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The leader's plan for which nodes probe which servers. The nodes that probe a server are its owners. Each node
 * computes the owners by rendezvous hashing, so the plan's size does not depend on the number of servers, and the loss
 * of a node reassigns only that node's servers.
 *
 * @param dataCenters the data center of each participating node; an empty string for a node without a data center
 * @param fallbackDataCenters for each data center, the other data centers whose nodes take over its servers, in order
 *     of preference
 */
public record ProbePlan(
        Map<String, String> dataCenters,
        @JsonProperty("sourceOwners") int ownersPerSource,
        @JsonProperty("replicaOwners") int ownersPerReplica,
        @JsonProperty("fallback") Map<String, List<String>> fallbackDataCenters) {

    /** Every node probes every server. */
    public static final ProbePlan ALL_NODES_PROBE_ALL = new ProbePlan(Map.of(), 1, 1, Map.of());

    public ProbePlan {
        dataCenters = Map.copyOf(dataCenters);
        fallbackDataCenters = Map.copyOf(fallbackDataCenters);
    }

    public boolean isOwner(String node, InstanceKey server, String dataCenter, boolean isSource) {
        return dataCenters.isEmpty() || owners(server, dataCenter, isSource).contains(node);
    }

    /**
     * Returns the nodes that probe the server, nearest first. For a server that is a source, the second node is in a
     * different data center from the first, if possible.
     */
    public List<String> owners(InstanceKey server, String dataCenter, boolean isSource) {
        List<String> rankedNodes = new ArrayList<>(dataCenters.keySet());
        rankedNodes.sort(Comparator.<String>comparingInt(node -> distance(dataCenter, dataCenterOf(node)))
                .thenComparingLong(node -> hash(server + "/" + node))
                .thenComparing(Comparator.naturalOrder()));
        for (int i = 1; isSource && i < rankedNodes.size(); i++) {
            if (!dataCenterOf(rankedNodes.get(i)).equals(dataCenterOf(rankedNodes.get(0)))) {
                rankedNodes.add(1, rankedNodes.remove(i));
                break;
            }
        }
        return rankedNodes.stream()
                .limit(isSource ? ownersPerSource : ownersPerReplica)
                .toList();
    }

    private String dataCenterOf(String node) {
        return dataCenters.getOrDefault(node, "");
    }

    private int distance(String serverDataCenter, String nodeDataCenter) {
        if (serverDataCenter.isEmpty() || serverDataCenter.equals(nodeDataCenter)) {
            return 0;
        }
        int position =
                fallbackDataCenters.getOrDefault(serverDataCenter, List.of()).indexOf(nodeDataCenter);
        return position < 0 ? Integer.MAX_VALUE : position + 1;
    }

    /** Must give the same result on every node and in every version. */
    private static long hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }
}
