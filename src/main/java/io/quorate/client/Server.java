package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The last known state of one server.
 *
 * @param source empty for a primary
 * @param version empty if the server was never reached
 * @param isReachable whether the last probe succeeded
 * @param isReplicating whether both replication threads are running
 * @param lagSeconds empty if the lag is unknown, which is not the same as zero
 * @param errantGtids transactions that the server's source lacks; empty if there are none
 * @param depth 0 for a primary
 * @param problems codes such as {@code not_replicating}
 * @param lastSeen the time of the last successful probe
 * @param document the node's whole JSON for the server, with the API's field names
 */
public record Server(
        ServerKey key,
        String clusterName,
        String clusterAlias,
        Optional<ServerKey> source,
        List<ServerKey> replicas,
        String flavor,
        String version,
        boolean isReachable,
        boolean isReadOnly,
        boolean isReplicating,
        Optional<Long> lagSeconds,
        Optional<String> errantGtids,
        String dataCenter,
        int depth,
        boolean isDowntimed,
        String promotionRule,
        List<String> problems,
        Optional<Instant> lastSeen,
        JsonNode document) {

    public Server {
        replicas = List.copyOf(replicas);
        problems = List.copyOf(problems);
    }

    static Server of(JsonNode json) {
        return new Server(
                Fields.key(json.path("Key")),
                json.path("ClusterName").asText(),
                json.path("SuggestedClusterAlias").asText(),
                ServerKey.of(json.path("MasterKey")),
                Fields.keys(json.path("Replicas")),
                json.path("FlavorName").asText(),
                json.path("Version").asText(),
                json.path("IsLastCheckValid").asBoolean(),
                json.path("ReadOnly").asBoolean(),
                json.path("ReplicationIOThreadState").asInt(-1) == 1
                        && json.path("ReplicationSQLThreadState").asInt(-1) == 1,
                Fields.nullableLong(json.path("ReplicationLagSeconds")),
                Fields.text(json.path("GtidErrant")),
                json.path("DataCenter").asText(),
                json.path("ReplicationDepth").asInt(),
                json.path("IsDowntimed").asBoolean(),
                json.path("PromotionRule").asText(),
                Fields.texts(json.path("Problems")),
                Fields.time(json.path("LastSeenTimestamp")),
                json);
    }
}
