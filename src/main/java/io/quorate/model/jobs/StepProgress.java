package io.quorate.model.jobs;

import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far a step has come.
 *
 * @param attempts how often the step was begun; more than 1 after a change of leader or a resume
 * @param startedAt the start of the first attempt
 * @param message what the step is doing, what it did, or why it stopped; may be empty
 * @param results the values that the step recorded, for its own next attempt, for later steps and for the job's report
 */
public record StepProgress(
        WorkState state,
        int attempts,
        Optional<Instant> startedAt,
        Optional<Instant> endedAt,
        String message,
        SortedMap<String, String> results) {

    public static final StepProgress PENDING =
            new StepProgress(WorkState.PENDING, 0, Optional.empty(), Optional.empty(), "", new TreeMap<>());

    public StepProgress {
        results = Collections.unmodifiableSortedMap(new TreeMap<>(results));
    }

    public boolean hasBegun() {
        return attempts > 0;
    }

    public StepProgress withState(WorkState newState) {
        return new StepProgress(newState, attempts, startedAt, endedAt, message, results);
    }

    public Optional<String> result(String name) {
        return Optional.ofNullable(results.get(name));
    }
}
