package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A failover that starts as soon as one obstacle is removed.
 *
 * @param cluster the cluster's alias
 * @param blockedBy the obstacle: {@code recovery} (an unacknowledged one), {@code recoveries_disabled} or
 *     {@code downtime}
 */
public record PendingFailover(String cluster, Failover failover, String blockedBy) {

    static PendingFailover of(JsonNode json) {
        return new PendingFailover(
                json.path("cluster").asText(),
                Failover.of(json),
                json.path("blockedBy").asText());
    }
}
