package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.Answer;
import io.quorate.client.ApiPath;
import io.quorate.client.Call;
import io.quorate.client.QuorateClient;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the list for the {@code recoveries} command. The entries are those of API v1, because scripts parse that
 * format. Only API v2 follows a cluster across failovers and knows how long writes were unavailable.
 */
record RecoveryList(QuorateClient client, Optional<String> cluster) {

    /** The size of a page of API v1. */
    private static final int LIMIT = 20;

    /** Returns the entries as API v1 sends them. */
    Answer forScripts() {
        return new Answer(cluster.isEmpty() ? read("audit-recovery") : entriesOf(readV2Recoveries()));
    }

    /** Returns the entries with the fields {@code writeOutageMillis} and {@code label} of API v2 added. */
    Answer forTable() {
        JsonNode recoveries = readV2Recoveries();
        JsonNode entries = cluster.isEmpty() ? read("audit-recovery") : entriesOf(recoveries);
        for (JsonNode entry : entries) {
            for (JsonNode recovery : recoveries) {
                if (recovery.path("uid").equals(entry.path("UID")) && entry instanceof ObjectNode fields) {
                    fields.set("writeOutageMillis", recovery.get("writeOutageMillis"));
                    fields.set("label", recovery.get("label"));
                }
            }
        }
        return new Answer(entries);
    }

    private JsonNode readV2Recoveries() {
        String path = cluster.map(hint -> ApiPath.of("v2/clusters", hint, "recoveries"))
                .orElse("v2/recoveries");
        return read(path + "?limit=" + LIMIT).path("items");
    }

    private JsonNode entriesOf(JsonNode recoveries) {
        List<CompletableFuture<Answer>> requests = recoveries
                .valueStream()
                .map(recovery -> client.call(Call.read(
                        ApiPath.of("audit-recovery/uid", recovery.path("uid").asText()))))
                .toList();
        ArrayNode entries = JsonNodeFactory.instance.arrayNode();
        requests.forEach(request -> QuorateClient.await(request).value().forEach(entries::add));
        return entries;
    }

    private JsonNode read(String path) {
        return QuorateClient.await(client.call(Call.read(path))).value();
    }
}
