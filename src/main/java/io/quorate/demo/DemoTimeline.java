package io.quorate.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Prints each step of each recovery once, with the milliseconds since a start time. */
final class DemoTimeline {

    private final Console console;
    private final Instant startTime;
    private final Set<Long> printedSteps = new HashSet<>();
    private final Set<String> printedRecoveries = new HashSet<>();

    DemoTimeline(Console console, Instant startTime) {
        this.console = console;
        this.startTime = startTime;
    }

    void print(JsonNode fleet) {
        List<JsonNode> recoveries = new ArrayList<>();
        fleet.path("recoveries").forEach(recoveries::add);
        recoveries.sort(
                Comparator.comparingLong(recoveryJson -> recoveryJson.path("id").asLong()));
        for (JsonNode recovery : recoveries) {
            if (printedRecoveries.add(recovery.path("uid").asText())) {
                console.printTimed(
                        elapsedMillis(recovery.path("startedAt").asText()),
                        recovery.path("analysis").asText() + " of "
                                + recovery.path("failed").asText() + ": recovery registered by "
                                + recovery.path("node").asText());
            }
            for (JsonNode step : recovery.path("steps")) {
                if (printedSteps.add(step.path("id").asLong())) {
                    console.printTimed(
                            elapsedMillis(step.path("at").asText()),
                            step.path("message").asText());
                }
            }
        }
    }

    long elapsedMillis(String timestamp) {
        return Duration.between(startTime, Instant.parse(timestamp)).toMillis();
    }

    long elapsedMillis(Instant timestamp) {
        return Duration.between(startTime, timestamp).toMillis();
    }
}
