package io.quorate.control.diagnose.supervision.health;

import io.quorate.model.nodes.HealthProblem;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A health check that repeatedly tries an operation, with one attempt at a time. The check fails after two failed
 * attempts in a row, or while an attempt hangs.
 */
public final class RepeatedAttemptCheck implements HealthCheck {

    private static final int RETRY_TICKS = 3;

    private final HealthProblem timeoutProblem;
    private final int intervalTicks;
    private final int timeoutTicks;
    private final Supplier<CompletionStage<Void>> attempt;
    private @Nullable CompletableFuture<?> runningAttempt;
    private int ticks;
    private int consecutiveFailures;
    private Optional<HealthProblem> problem = Optional.empty();
    private volatile boolean isDue = true;

    /** @param attempt must not block; the message of its failure becomes the message of the problem */
    public RepeatedAttemptCheck(
            HealthProblem timeoutProblem,
            int intervalTicks,
            int timeoutTicks,
            Supplier<CompletionStage<Void>> attempt) {
        this.timeoutProblem = timeoutProblem;
        this.intervalTicks = intervalTicks;
        this.timeoutTicks = timeoutTicks;
        this.attempt = attempt;
    }

    /** Starts the next attempt without waiting for the interval. May be called from any thread. */
    public void repeatSoon() {
        isDue = true;
    }

    @Override
    public Optional<HealthProblem> tick() {
        ticks++;
        if (runningAttempt != null && runningAttempt.isDone()) {
            recordResult(runningAttempt);
            runningAttempt = null;
        }
        if (runningAttempt != null) {
            if (ticks >= timeoutTicks) {
                problem = Optional.of(timeoutProblem);
            }
        } else if (isDue
                || consecutiveFailures == 1
                || ticks >= (consecutiveFailures == 0 ? intervalTicks : RETRY_TICKS)) {
            isDue = false;
            ticks = 0;
            runningAttempt = CompletableFuture.completedFuture(attempt).thenCompose(Supplier::get);
        }
        return problem;
    }

    private void recordResult(CompletableFuture<?> completedAttempt) {
        try {
            completedAttempt.join();
            consecutiveFailures = 0;
            problem = Optional.empty();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (++consecutiveFailures > 1) {
                String message = Optional.ofNullable(cause.getMessage()).orElseGet(cause::toString);
                problem = Optional.of(new HealthProblem(timeoutProblem.code(), message.replaceAll("\\s+", " ")));
            }
        }
    }
}
