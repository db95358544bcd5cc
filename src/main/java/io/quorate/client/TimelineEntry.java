package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One event in the history of a cluster or of Quorate itself.
 *
 * @param kind {@code audit}, {@code detection}, {@code recovery} or {@code takeover}
 * @param user who requested the change; empty if Quorate acted automatically
 * @param recoveryUid the recovery or takeover that the event belongs to, if any
 * @param writeOutage how long writes were unavailable; empty if that is unknown or no primary changed
 */
public record TimelineEntry(
        Optional<Instant> at,
        String kind,
        Optional<String> cluster,
        Optional<String> server,
        Optional<String> user,
        String summary,
        boolean isFailure,
        Optional<String> recoveryUid,
        Optional<Duration> writeOutage,
        JsonNode document) {

    static TimelineEntry of(JsonNode json) {
        return new TimelineEntry(
                Fields.time(json.path("at")),
                json.path("kind").asText(),
                Fields.text(json.path("cluster")),
                Fields.text(json.path("server")),
                Fields.text(json.path("user")),
                json.path("summary").asText(),
                json.path("isFailure").asBoolean(),
                Fields.text(json.path("recoveryUid")),
                Fields.number(json.path("writeOutageMillis")).map(Duration::ofMillis),
                json);
    }
}
