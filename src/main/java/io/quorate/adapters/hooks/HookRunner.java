package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.hooks.HookPoint.AfterFailure;
import io.quorate.config.hooks.OnFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the hooks of a {@link HookPoint} in order. Calls block, so make them on a blocking dispatcher. Secrets are
 * redacted from events and results. Thread-safe.
 *
 * <p>A hook that ends in {@code &} or is configured as asynchronous runs in the background. Its failure does not fail
 * the hook list, and its default timeout is one day.
 */
public final class HookRunner {

    private static final Duration ASYNCHRONOUS_HOOK_TIMEOUT = Duration.ofDays(1);

    /** Copying terabytes takes hours. */
    private static final Duration COPY_TIMEOUT = Duration.ofDays(2);

    /** An upgrade downloads packages and converts the data dictionary, and should not be killed halfway. */
    private static final Duration RESTART_TIMEOUT = Duration.ofHours(1);

    private final HookSettings settings;
    private final Executor backgroundExecutor;

    /**
     * Creates a runner.
     *
     * @param backgroundExecutor runs asynchronous hooks; each occupies one thread until it ends
     */
    public HookRunner(HookSettings settings, Executor backgroundExecutor) {
        this.settings = settings;
        this.backgroundExecutor = backgroundExecutor;
    }

    /** Creates a runner that starts a daemon thread for each asynchronous hook. */
    public static HookRunner of(HookSettings settings) {
        return new HookRunner(settings, task -> {
            Thread thread = new Thread(task, "detached-hook");
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Runs the hooks of a hook point, and stops at a veto. An interrupt kills the running hook, and skips the rest. */
    public HookResult run(HookPoint point, HookValues values, Consumer<HookEvent> listener) {
        return run(point, values, point.afterFailure(), listener);
    }

    /**
     * Runs the hooks of a hook point.
     *
     * @param values a {@link RoleSwap} for {@link HookPoint#POST_TAKE_PRIMARY}, a {@link DataCopy} for
     *     {@link HookPoint#COPY}, a {@link ServerRestart} for {@link HookPoint#RESTART}, otherwise a {@link HookContext}
     * @param afterFailure whether the remaining hooks run after a veto
     * @param listener receives each event immediately; must be fast and must not throw
     */
    public HookResult run(HookPoint point, HookValues values, AfterFailure afterFailure, Consumer<HookEvent> listener) {
        if (point.isRoleSwap() != (values instanceof RoleSwap)) {
            throw new IllegalArgumentException(
                    point + " does not accept a " + values.getClass().getSimpleName());
        }
        List<Hook> hooks = settings.hooks(point);
        listener.accept(new HookEvent.ListStarted(point, hooks.size()));
        List<HookOutcome> outcomes = new ArrayList<>();
        for (Hook hook : hooks) {
            String description = settings.redaction().redact(hook.describe(values));
            listener.accept(new HookEvent.Started(point, hook, hooks.size(), description));
            HookOutcome outcome = run(hook, values, listener);
            outcomes.add(outcome);
            boolean isVeto = !outcome.isSuccess() && hook.onFailure() == OnFailure.VETO;
            if ((isVeto && afterFailure == AfterFailure.STOP)
                    || Thread.currentThread().isInterrupted()) {
                break;
            }
        }
        HookResult result = HookResult.of(point, outcomes);
        listener.accept(new HookEvent.ListFinished(result));
        return result;
    }

    public boolean usesShell() {
        return ShellStartCheck.isNeeded(settings);
    }

    /**
     * Checks that hooks can be started, by running a script that does nothing. Blocks.
     *
     * @throws IllegalStateException with the cause and the remedy, if the script cannot be run
     */
    public void requireShell() {
        Optional<String> failure = ShellStartCheck.findStartFailure(settings);
        if (failure.isPresent()) {
            throw new IllegalStateException(failure.get());
        }
    }

    private HookOutcome run(Hook hook, HookValues values, Consumer<HookEvent> listener) {
        if (hook.isAsynchronous()) {
            backgroundExecutor.execute(() -> listener.accept(new HookEvent.Finished(
                    hook.point(), runWithRetries(hook, values, hook.timeout(ASYNCHRONOUS_HOOK_TIMEOUT), listener))));
            return new HookOutcome(hook, new HookOutcome.Detached(), Duration.ZERO, "");
        }
        Duration defaultTimeout = switch (hook.point()) {
            case COPY -> COPY_TIMEOUT;
            case RESTART -> RESTART_TIMEOUT;
            default -> settings.timeout();
        };
        HookOutcome outcome = runWithRetries(hook, values, hook.timeout(defaultTimeout), listener);
        listener.accept(new HookEvent.Finished(hook.point(), outcome));
        return outcome;
    }

    /** Returns the outcome of the last attempt. */
    private HookOutcome runWithRetries(Hook hook, HookValues values, Duration timeout, Consumer<HookEvent> listener) {
        for (int attempt = 1; ; attempt++) {
            HookOutcome outcome = runOnce(hook, values, timeout).redactedBy(settings.redaction());
            if (attempt == hook.options().attempts() || !outcome.shouldRetry()) {
                return outcome;
            }
            Duration pause = hook.options().retryDelayAfter(attempt);
            listener.accept(new HookEvent.AttemptFailed(hook.point(), outcome, attempt, pause));
            try {
                TimeUnit.MILLISECONDS.sleep(pause.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new HookOutcome(hook, new HookOutcome.Interrupted(), outcome.elapsed(), outcome.outputTail());
            }
        }
    }

    /** An internal error counts as a failure of the hook, so the hook's failure mode applies. */
    private HookOutcome runOnce(Hook hook, HookValues values, Duration timeout) {
        try {
            return hook.action() instanceof Hook.Program program
                    ? new HookProcess(hook, program, values, settings).run(timeout)
                    : new WebhookCall(hook, (WebhookTarget) hook.action(), values).run(timeout);
        } catch (RuntimeException e) {
            // The exception's message may contain a secret.
            return new HookOutcome(hook, new HookOutcome.NotStarted(e.getClass().getSimpleName()), Duration.ZERO, "");
        }
    }
}
