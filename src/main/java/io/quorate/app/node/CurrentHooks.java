package io.quorate.app.node;

import io.quorate.adapters.hooks.HookEvent;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.recovery.run.RecoveryServices;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Looks up the hooks each time they run, so that a configuration reload takes effect. */
record CurrentHooks(Supplier<HookSets> sets) implements RecoveryServices.Hooks {

    @Override
    public HookResult run(HookPoint point, HookValues values, Consumer<HookEvent> listener) {
        return sets.get().run(point, values, listener);
    }

    @Override
    public RecoveryServices.Hooks forHookSet(String name) {
        return sets.get().forHookSet(name);
    }
}
