package io.quorate.sim;

import io.quorate.adapters.hooks.Hook;
import io.quorate.adapters.hooks.HookCommand;
import io.quorate.adapters.hooks.HookOutcome;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.config.hooks.HookOptions;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.recovery.run.RecoveryServices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Simulates the hooks of all nodes. Each hook point has one hook, which succeeds after a few milliseconds
 * unless a test overrides it.
 */
public final class SimHooks {

    private static final Duration DEFAULT_DURATION = Duration.ofMillis(5);

    /** A hook that has started. */
    public record Run(String node, HookPoint point, HookValues values) {}

    private record Script(Duration duration, Predicate<HookValues> action) {}

    private final Trace trace;
    private final Runnable onStart;
    private final Map<HookPoint, Script> scripts = new EnumMap<>(HookPoint.class);
    private final List<Run> runs = new ArrayList<>();

    SimHooks(Trace trace, Runnable onStart) {
        this.trace = trace;
        this.onStart = onStart;
    }

    /** @param action runs after the duration, and returns whether the hook succeeds */
    public void set(HookPoint point, Duration duration, Predicate<HookValues> action) {
        scripts.put(point, new Script(duration, action));
    }

    public void fail(HookPoint point) {
        set(point, DEFAULT_DURATION, values -> false);
    }

    public List<Run> runs() {
        return List.copyOf(runs);
    }

    RecoveryServices.Hooks forNode(SimTasks node) {
        return (point, values, listener) -> {
            Script script = scripts.getOrDefault(point, new Script(DEFAULT_DURATION, hookValues -> true));
            node.sleep(Duration.ZERO);
            runs.add(new Run(node.toString(), point, values));
            trace.add(node.toString(), () -> "hook " + point.key());
            onStart.run();
            node.sleep(script.duration());
            int status = script.action().test(values) ? 0 : 1;
            Hook hook = new Hook(
                    point, 1, new Hook.Program(HookCommand.parse(point, 1, "hook"), false), HookOptions.DEFAULTS);
            return HookResult.of(
                    point, List.of(new HookOutcome(hook, new HookOutcome.Exited(status), script.duration(), "")));
        };
    }
}
