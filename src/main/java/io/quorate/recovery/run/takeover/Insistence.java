package io.quorate.recovery.run.takeover;

import io.quorate.operations.executor.PlanReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Tries again and again, for half a minute: a primary that nobody opens is an outage. */
final class Insistence {

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(200);
    private static final Duration GIVE_UP_AFTER = Duration.ofSeconds(30);

    private Insistence() {}

    /** Answers with the first attempt that succeeded, was fenced off, or was the last one. */
    static CompletionStage<PlanReport> on(Supplier<CompletionStage<PlanReport>> attempt) {
        return on(attempt, new Deadline(GIVE_UP_AFTER));
    }

    private static CompletionStage<PlanReport> on(Supplier<CompletionStage<PlanReport>> attempt, Deadline patience) {
        return attempt.get().thenCompose(report -> {
            boolean isOver = report.failures().isEmpty()
                    || patience.isOver()
                    || report.fenced().isPresent();
            return isOver
                    ? CompletableFuture.completedFuture(report)
                    : CompletableFuture.supplyAsync(
                                    () -> on(attempt, patience),
                                    CompletableFuture.delayedExecutor(
                                            BETWEEN_ATTEMPTS.toMillis(), TimeUnit.MILLISECONDS))
                            .thenCompose(next -> next);
        });
    }
}
