package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.StreamSupport;

/** Draws a cluster from a node's fleet JSON as a text tree. */
final class DemoTree {

    private DemoTree() {}

    static String of(JsonNode cluster) {
        StringBuilder text = new StringBuilder();
        for (JsonNode member : cluster.path("members")) {
            if (member.path("depth").asInt() == 0) {
                append(text, cluster, member);
            }
        }
        return text.toString();
    }

    private static void append(StringBuilder text, JsonNode cluster, JsonNode member) {
        int depth = member.path("depth").asInt();
        String key = member.path("key").asText();
        text.append("  ".repeat(depth))
                .append(depth == 0 ? "" : "+ ")
                .append(key)
                .append(' ');
        text.append(statusLabel(member)).append('\n');
        for (JsonNode possibleReplica : cluster.path("members")) {
            if (possibleReplica.path("depth").asInt() == depth + 1
                    && possibleReplica.path("source").asText().equals(key)) {
                append(text, cluster, possibleReplica);
            }
        }
    }

    private static String statusLabel(JsonNode member) {
        if (!member.path("isReachable").asBoolean()) {
            return "down";
        }
        return member.path("isReadOnly").asBoolean() ? "read-only" : "writable";
    }

    /** The number of reachable members whose I/O thread is running. */
    static long countReplicating(JsonNode cluster) {
        return StreamSupport.stream(cluster.path("members").spliterator(), false)
                .filter(member -> member.path("isReachable").asBoolean())
                .filter(member -> member.path("channel").path("io").asText().equals("running"))
                .count();
    }

    /** Whether the cluster has this primary and this number of replicating replicas. */
    static boolean hasTopology(JsonNode cluster, String primary, int replicas) {
        return cluster.path("name").asText().equals(primary) && countReplicating(cluster) == replicas;
    }
}
