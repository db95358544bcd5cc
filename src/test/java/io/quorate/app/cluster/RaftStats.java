package io.quorate.app.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;

/** Reads a node's Raft statistics and membership from the hraftd-compatible API. */
public final class RaftStats {

    private static final ObjectMapper JSON = new ObjectMapper();

    private RaftStats() {}

    static String term(ClusterNode node) {
        return stat(node, "term");
    }

    /** One field of {@code /hraftd/raft/stats}; {@code ?} if it is missing. */
    public static String stat(ClusterNode node, String name) {
        return json(node, "/hraftd/raft/stats").path(name).asText("?");
    }

    /** The index of the node's latest configuration; 0 if the node does not report it. */
    static long configurationIndex(ClusterNode node) {
        return json(node, "/hraftd/raft/stats")
                .path("latest_configuration_index")
                .asLong();
    }

    /** The number of voters in the node's configuration; 0 if the node does not respond. */
    static int voterCount(ClusterNode node) {
        int voters = 0;
        for (JsonNode server : json(node, "/hraftd/raft/cluster").path("servers")) {
            voters += server.path("suffrage").asText().equals("Voter") ? 1 : 0;
        }
        return voters;
    }

    /** The sorted addresses of the voters in the node's configuration, without ports. */
    static List<String> voterHosts(ClusterNode node) {
        List<String> voters = new ArrayList<>();
        for (JsonNode server : json(node, "/hraftd/raft/cluster").path("servers")) {
            if (server.path("suffrage").asText().equals("Voter")) {
                voters.add(server.path("address").asText().replaceFirst(":\\d+$", ""));
            }
        }
        return voters.stream().sorted().toList();
    }

    private static JsonNode json(ClusterNode node, String path) {
        String body = node.get(path).map(PlainHttp.Response::body).orElse("{}");
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            throw new AssertionError(node + " returned invalid JSON for " + path + ": " + body, e);
        }
    }
}
