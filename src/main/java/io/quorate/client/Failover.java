package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A failover that has not started yet.
 *
 * @param from the {@code host:port} of the failed server
 * @param to the {@code host:port} of the expected successor; empty if the successor is not known yet
 */
public record Failover(String from, Optional<String> to) {

    static Failover of(JsonNode json) {
        return new Failover(json.path("from").asText(), Fields.text(json.path("to")));
    }
}
