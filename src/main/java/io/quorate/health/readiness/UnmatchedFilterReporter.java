package io.quorate.health.readiness;

import akka.actor.typed.ActorSystem;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.control.observe.readmodel.ReadModel;
import java.time.Duration;
import java.util.function.Supplier;

/** Logs a warning on the leader for each entry of a recovery filter that matches nothing. */
public final class UnmatchedFilterReporter {

    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final int CHECKS_BEFORE_WARNING = 5;

    private UnmatchedFilterReporter() {}

    public static void start(ActorSystem<?> system, ReadModel readModel, Supplier<ConfiguredFilters> filters) {
        UnmatchedFilterTracker tracker = new UnmatchedFilterTracker(CHECKS_BEFORE_WARNING);
        PeriodicTask.schedule(
                CHECK_INTERVAL,
                system,
                "Failed to check the recovery filters",
                () -> check(system, readModel, filters, tracker));
    }

    private static void check(
            ActorSystem<?> system,
            ReadModel readModel,
            Supplier<ConfiguredFilters> filters,
            UnmatchedFilterTracker tracker) {
        if (readModel.leadership().isLeader()) {
            tracker.update(filters.get().unmatchedEntries(readModel.view()))
                    .forEach(entry ->
                            system.log().warn("{}; the entry may be mistyped or out of date", entry.describe()));
        }
    }
}
