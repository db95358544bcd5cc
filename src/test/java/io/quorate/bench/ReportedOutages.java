package io.quorate.bench;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.WriteOutage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares the write outage that each recovery reports with the one that a client has measured. */
final class ReportedOutages {

    private final List<Double> differences = new ArrayList<>();
    private int runs;
    private int closeRuns;

    /** Call once the latest recovery has ended. */
    void add(RecoveryHistory history, double measuredMillis) {
        RecoveryRecord recovery = history.recoveries().getLast();
        Optional<Long> reported =
                WriteOutage.of(recovery, history.stepsOf(recovery.uid())).map(Duration::toMillis);
        runs++;
        reported.map(millis -> millis - measuredMillis).ifPresent(difference -> {
            differences.add(difference);
            closeRuns += Math.abs(difference) <= Math.max(100, measuredMillis / 5) ? 1 : 0;
        });
    }

    void report() {
        Report.line(
                "reported outage within 20%% or 100 ms of the client's in %d of %d runs; target: all", closeRuns, runs);
        if (!differences.isEmpty()) {
            Report.line(
                    "reported minus measured, median (min to max): %s ms",
                    new Series(differences.stream()
                                    .mapToDouble(Double::doubleValue)
                                    .toArray())
                            .summary("%.0f"));
        }
    }
}
