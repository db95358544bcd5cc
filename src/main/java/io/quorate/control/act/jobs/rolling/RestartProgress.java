package io.quorate.control.act.jobs.rolling;

import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.StepProgress;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the results of a restart step. They are stored in the replicated log, so no name may change. */
record RestartProgress(StepProgress stored) {

    private static final String WAS_SEMI_SYNC_REPLICA = "wasSemiSyncReplica";
    private static final String HAD_ERRANT_TRANSACTIONS = "hadErrantTransactions";
    private static final String CAME_BACK_WRITABLE = "cameBackWritable";
    private static final String START_TIME_BEFORE = "startTimeBefore";
    private static final String RESTART_ID = "restartId";
    private static final String REQUESTED_AT = "requestedAt";
    private static final String HOOK = "hook";
    private static final String STARTED = "started";

    static final Map<String, String> HOOK_ENDED = Map.of(HOOK, "ended");
    static final Map<String, String> STARTED_WRITABLE = Map.of(CAME_BACK_WRITABLE, "true");

    /**
     * A restart that was committed, and may or may not have happened.
     *
     * @param startTimeBefore the start time of the process that is to end
     * @param mayHookBeRunning whether a hook was started, and no leader has seen its end
     */
    record Request(long startTimeBefore, String id, Instant at, boolean mayHookBeRunning) {
        Map<String, String> toResults() {
            return Map.of(
                    START_TIME_BEFORE,
                    String.valueOf(startTimeBefore),
                    RESTART_ID,
                    id,
                    REQUESTED_AT,
                    at.toString(),
                    HOOK,
                    mayHookBeRunning ? STARTED : "none");
        }
    }

    static RestartProgress of(JobStep step) {
        return new RestartProgress(step.progress());
    }

    /** What the server's return compares with. */
    static Map<String, String> beforeRestart(boolean isSemiSyncReplica, boolean hasErrantTransactions) {
        return Map.of(
                WAS_SEMI_SYNC_REPLICA, String.valueOf(isSemiSyncReplica),
                HAD_ERRANT_TRANSACTIONS, String.valueOf(hasErrantTransactions));
    }

    Optional<Request> request() {
        return stored.result(START_TIME_BEFORE)
                .map(startTime -> new Request(
                        Long.parseLong(startTime),
                        stored.result(RESTART_ID).orElseThrow(),
                        Instant.parse(stored.result(REQUESTED_AT).orElseThrow()),
                        mayHookBeRunning()));
    }

    boolean mayHookBeRunning() {
        return is(HOOK, STARTED);
    }

    boolean wasSemiSyncReplica() {
        return is(WAS_SEMI_SYNC_REPLICA, "true");
    }

    boolean hadNoErrantTransactions() {
        return is(HAD_ERRANT_TRANSACTIONS, "false");
    }

    boolean hasStartedWritable() {
        return is(CAME_BACK_WRITABLE, "true");
    }

    private boolean is(String name, String value) {
        return value.equals(stored.results().get(name));
    }
}
