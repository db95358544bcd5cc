package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A job and its progress.
 *
 * @param state one of scheduled, running, paused, stopped, cancelling, succeeded, failed, cancelled and expired
 * @param message why the job is in its state
 * @param isWorking whether the leader is working on the job; a paused or stopped job first finishes its running steps
 * @param work the steps on each cluster; empty for a job from a list
 */
public record Job(
        long id,
        String kind,
        String title,
        String state,
        Optional<String> message,
        boolean isWorking,
        String owner,
        Optional<String> reason,
        Optional<Schedule> schedule,
        Optional<Instant> endedAt,
        int doneSteps,
        int totalSteps,
        List<String> clusters,
        List<Work> work,
        JsonNode document) {

    /** @param localTime the start time in the zone in which it was given */
    public record Schedule(Instant at, String localTime, Instant expiresAt) {

        static Optional<Schedule> of(JsonNode json) {
            return Fields.time(json.path("at"))
                    .map(at -> new Schedule(
                            at,
                            json.path("localTime").asText(),
                            Fields.time(json.path("expiresAt")).orElse(at)));
        }
    }

    /** @param state one of pending, running, waiting (for a resume), done, stopped, cancelled and skipped */
    public record Work(
            String cluster, String state, Optional<String> message, List<Step> steps, Optional<DrillReport> drill) {

        static Work of(JsonNode json) {
            return new Work(
                    json.path("cluster").asText(),
                    json.path("state").asText(),
                    Fields.text(json.path("message")),
                    Fields.list(json.path("steps"), Step::of),
                    Optional.of(json.path("drill")).filter(JsonNode::isObject).map(DrillReport::of));
        }
    }

    /**
     * @param state as in {@link Work}
     * @param attempts more than 1 after a change of leader or a resume
     */
    public record Step(String description, String state, int attempts, Optional<String> message) {

        static Step of(JsonNode json) {
            return new Step(
                    json.path("description").asText(),
                    json.path("state").asText(),
                    json.path("attempts").asInt(),
                    Fields.text(json.path("message")));
        }
    }

    /**
     * What a drill's canary writer saw. A number is empty if it was not measured.
     *
     * @param verdict {@code passed}, {@code failed} or {@code incomplete}
     */
    public record DrillReport(
            String verdict,
            Optional<Long> longestPauseMillis,
            Optional<Long> acknowledgedWrites,
            Optional<Long> errors,
            Optional<Long> lostRows,
            Optional<String> route,
            Optional<String> reason) {

        static DrillReport of(JsonNode json) {
            return new DrillReport(
                    json.path("verdict").asText(),
                    Fields.number(json.path("longestPauseMillis")),
                    Fields.number(json.path("acknowledgedWrites")),
                    Fields.number(json.path("errors")),
                    Fields.number(json.path("lostRows")),
                    Fields.text(json.path("route")),
                    Fields.text(json.path("reason")));
        }

        public boolean hasPassed() {
            return verdict.equals("passed");
        }
    }

    static Job of(JsonNode json) {
        return new Job(
                json.path("id").asLong(),
                json.path("kind").asText(),
                json.path("title").asText(),
                json.path("state").asText(),
                Fields.text(json.path("message")),
                json.path("isWorking").asBoolean(),
                json.path("owner").asText(),
                Fields.text(json.path("reason")),
                Schedule.of(json.path("schedule")),
                Fields.time(json.path("endedAt")),
                json.path("doneSteps").asInt(),
                json.path("totalSteps").asInt(),
                Fields.texts(json.path("clusters")),
                Fields.list(json.path("work"), Work::of),
                json);
    }

    /** A drill that did not pass is no success, although its job can be resumed to the end. */
    public boolean hasSucceeded() {
        return state.equals("succeeded")
                && work.stream().flatMap(cluster -> cluster.drill().stream()).allMatch(DrillReport::hasPassed);
    }

    public boolean hasEnded() {
        return endedAt.isPresent();
    }

    /** Whether the job met something unexpected, and does nothing more until it is resumed or cancelled. */
    public boolean hasStopped() {
        return state.equals("stopped") && !isWorking;
    }
}
