package io.quorate.app.command;

import io.quorate.hooks.Hook;
import io.quorate.hooks.HookEvent;
import io.quorate.hooks.HookPoint;
import io.quorate.hooks.HookResult;
import io.quorate.hooks.HookRunner;
import io.quorate.hooks.HookSettings;
import io.quorate.hooks.SampleEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Shows or runs hooks for an event that did not happen. */
final class HookTrial {

    private final HookSettings settings;
    private final SampleEvent sample;
    private final Consumer<String> out;

    /** @param out takes a line each */
    HookTrial(HookSettings settings, SampleEvent sample, Consumer<String> out) {
        this.settings = settings;
        this.sample = sample;
        this.out = out;
    }

    /** Tells what would be run. */
    void list(List<HookPoint> points) {
        settings.findings().forEach(finding -> out.accept("warning: " + finding));
        for (HookPoint point : points) {
            List<Hook> hooks = settings.hooks(point);
            out.accept(point.key() + (hooks.isEmpty() ? ": no hooks" : ""));
            hooks.forEach(this::list);
        }
        out.accept("Nothing was run. Use --event PreFailoverProcesses to run one list, or --event all.");
    }

    private void list(Hook hook) {
        out.accept("  " + hook.position() + "  " + hook.describe(sample.values(hook.point())));
        Duration limit = hook.terms().limit().orElse(settings.timeout());
        String terms = hook.isAsynchronous()
                ? "asynchronous"
                : "timeout " + limit.toMillis() / 1000.0 + " s; on failure: " + meaning(hook);
        int attempts = hook.terms().attempts();
        out.accept("     " + terms + (attempts == 1 ? "" : "; up to " + attempts + " attempts"));
    }

    private static String meaning(Hook hook) {
        return switch (hook.onFailure()) {
            case VETO -> "veto";
            case FAIL -> "recorded";
            case IGNORE -> "ignored";
        };
    }

    /**
     * Runs them.
     *
     * @param patience for those that nobody waits for
     * @return whether none failed
     */
    boolean run(List<HookPoint> points, Duration patience) {
        ExecutorService background = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "detached-hook");
            thread.setDaemon(true);
            return thread;
        });
        HookRunner runner = new HookRunner(settings, background);
        boolean isGood = true;
        for (HookPoint point : points) {
            HookResult result = runner.run(point, sample.values(point), this::tell);
            result.veto().ifPresent(why -> out.accept("=> would veto the operation: " + why));
            isGood &= result.fold(passed -> true, failed -> false);
        }
        background.shutdown();
        try {
            if (!background.awaitTermination(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                out.accept("=> asynchronous hooks are still running; no longer waiting");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return isGood;
    }

    /** Detached hooks tell from their own threads. */
    private synchronized void tell(HookEvent event) {
        out.accept(event.describe());
    }
}
