package io.quorate.app.node;

import io.quorate.adapters.hooks.HookEvent;
import io.quorate.adapters.hooks.HookOutcome;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.health.metrics.Samples;
import java.util.function.Consumer;

/** Reports the duration and result of each hook, including those that the recovery does not wait for. */
record TimedHooks(RecoveryServices.Hooks hooks, Samples samples) implements RecoveryServices.Hooks {

    @Override
    public HookResult run(HookPoint point, HookValues values, Consumer<HookEvent> listener) {
        return hooks.run(point, values, event -> {
            if (event instanceof HookEvent.Finished finished
                    && !(finished.outcome().termination() instanceof HookOutcome.Detached)) {
                samples.recordHook(
                        point.key(),
                        finished.outcome().isSuccess(),
                        finished.outcome().elapsed());
            }
            listener.accept(event);
        });
    }

    @Override
    public RecoveryServices.Hooks forHookSet(String name) {
        return new TimedHooks(hooks.forHookSet(name), samples);
    }
}
