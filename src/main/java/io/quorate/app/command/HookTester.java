package io.quorate.app.command;

import io.quorate.adapters.hooks.Hook;
import io.quorate.adapters.hooks.HookEvent;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookRunner;
import io.quorate.adapters.hooks.HookSettings;
import io.quorate.adapters.hooks.SampleEvent;
import io.quorate.config.hooks.HookPoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Lists or runs hooks with a sample event. */
final class HookTester {

    private final HookSettings settings;
    private final SampleEvent sampleEvent;
    private final Consumer<String> out;

    /** @param out receives the output line by line */
    HookTester(HookSettings settings, SampleEvent sampleEvent, Consumer<String> out) {
        this.settings = settings;
        this.sampleEvent = sampleEvent;
        this.out = out;
    }

    /** Prints the hooks without running them. */
    void list(List<HookPoint> points) {
        settings.warnings().forEach(finding -> out.accept("warning: " + finding));
        for (HookPoint point : points) {
            List<Hook> hooks = settings.hooks(point);
            out.accept(point.key() + (hooks.isEmpty() ? ": no hooks" : ""));
            hooks.forEach(this::list);
        }
        out.accept("Nothing was run. Use --event PreFailoverProcesses to run one list, or --event all.");
    }

    private void list(Hook hook) {
        out.accept("  " + hook.position() + "  " + hook.describe(sampleEvent.values(hook.point())));
        Duration timeout = hook.options().timeout().orElse(settings.timeout());
        String behavior = hook.isAsynchronous()
                ? "asynchronous"
                : "timeout " + timeout.toMillis() / 1000.0 + " s; on failure: " + failureEffect(hook);
        int attempts = hook.options().attempts();
        out.accept("     " + behavior + (attempts == 1 ? "" : "; up to " + attempts + " attempts"));
    }

    private static String failureEffect(Hook hook) {
        return switch (hook.onFailure()) {
            case VETO -> "veto";
            case FAIL -> "recorded";
            case IGNORE -> "ignored";
        };
    }

    /**
     * Runs the hooks, and returns whether all succeeded.
     *
     * @param asyncTimeout how long to wait for asynchronous hooks
     */
    boolean run(List<HookPoint> points, Duration asyncTimeout) {
        ExecutorService asyncExecutor = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "detached-hook");
            thread.setDaemon(true);
            return thread;
        });
        HookRunner runner = new HookRunner(settings, asyncExecutor);
        boolean allSucceeded = true;
        for (HookPoint point : points) {
            HookResult result = runner.run(point, sampleEvent.values(point), this::print);
            result.vetoReason().ifPresent(reason -> out.accept("=> would veto the operation: " + reason));
            allSucceeded &= result.fold(passed -> true, failed -> false);
        }
        asyncExecutor.shutdown();
        try {
            if (!asyncExecutor.awaitTermination(asyncTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
                out.accept("=> asynchronous hooks are still running; no longer waiting");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return allSucceeded;
    }

    /** Synchronized because asynchronous hooks report from their own threads. */
    private synchronized void print(HookEvent event) {
        out.accept(event.describe());
    }
}
