package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * What a job would do.
 *
 * @param refusal why the job cannot start; empty if it can
 * @param schedule empty if the job would start at once
 * @param clusters the selected clusters that have work or obstacles
 */
public record JobPlan(
        String planId,
        String title,
        boolean canStart,
        Optional<String> refusal,
        int concurrency,
        Optional<Job.Schedule> schedule,
        List<ClusterPlan> clusters,
        JsonNode document) {

    /** @param notes risks and current warnings, which do not prevent the job */
    public record ClusterPlan(
            String cluster, String primary, List<String> steps, List<String> notes, List<String> obstacles) {}

    /** Whether the job discards data. */
    public boolean erases() {
        return document.path("erases").asBoolean();
    }

    static JobPlan of(JsonNode json) {
        return new JobPlan(
                json.path("planId").asText(),
                json.path("title").asText(),
                json.path("canStart").asBoolean(),
                Fields.text(json.path("refusal")),
                json.path("concurrency").asInt(),
                Job.Schedule.of(json.path("schedule")),
                Fields.list(
                        json.path("clusters"),
                        cluster -> new ClusterPlan(
                                cluster.path("cluster").asText(),
                                cluster.path("primary").asText(),
                                Fields.texts(cluster.path("steps")),
                                Fields.texts(cluster.path("notes")),
                                Fields.texts(cluster.path("obstacles")))),
                json);
    }
}
