package io.quorate.readiness;

import akka.actor.typed.ActorSystem;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.readmodel.ReadModel;
import java.time.Duration;
import java.util.function.Supplier;

/** Has the log say which entries of filters find nothing; on the node that leads. */
public final class FilterReport {

    private static final Duration EVERY = Duration.ofMinutes(1);
    private static final int ROUNDS = 5;

    private FilterReport() {}

    public static void start(ActorSystem<?> system, ReadModel readModel, Supplier<NamedFilters> filters) {
        FilterWatch watch = new FilterWatch(ROUNDS);
        PeriodicTask.each(
                EVERY, system, "Failed to check the recovery filters", () -> round(system, readModel, filters, watch));
    }

    private static void round(
            ActorSystem<?> system, ReadModel readModel, Supplier<NamedFilters> filters, FilterWatch watch) {
        if (readModel.leadership().isLeader()) {
            watch.after(filters.get().idle(readModel.view()))
                    .forEach(entry -> system.log().warn("{}: is it mistyped, or out of date?", entry.sentence()));
        }
    }
}
