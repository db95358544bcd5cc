package io.quorate.control.act.jobs.rolling;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.jobs.rolling.RestartProgress.Request;
import io.quorate.model.jobs.StepProgress;
import io.quorate.model.jobs.WorkState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RestartProgressTest {

    /** The results that a release has stored for a step whose hook is running. */
    private static final Map<String, String> RELEASED = Map.of(
            "wasSemiSyncReplica", "true",
            "hadErrantTransactions", "false",
            "startTimeBefore", "1700000000",
            "restartId", "job-1-5",
            "requestedAt", "2026-01-01T00:00:00Z",
            "hook", "started",
            "cameBackWritable", "true");

    @Test
    void readsAndWritesTheResultsOfARelease() {
        RestartProgress progress = new RestartProgress(new StepProgress(
                WorkState.RUNNING, 1, Optional.empty(), Optional.empty(), "", new TreeMap<>(RELEASED)));
        Request request = new Request(1_700_000_000, "job-1-5", Instant.parse("2026-01-01T00:00:00Z"), true);

        assertThat(progress.request()).contains(request);
        assertThat(progress)
                .matches(RestartProgress::wasSemiSyncReplica)
                .matches(RestartProgress::hadNoErrantTransactions)
                .matches(RestartProgress::hasStartedWritable);

        Map<String, String> written = new TreeMap<>(request.toResults());
        written.putAll(RestartProgress.beforeRestart(true, false));
        written.putAll(RestartProgress.STARTED_WRITABLE);
        assertThat(written).isEqualTo(RELEASED);
    }
}
