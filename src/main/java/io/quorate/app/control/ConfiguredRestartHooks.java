package io.quorate.app.control;

import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.jobs.rolling.RestartHooks;
import java.util.Map;

/** Looks for {@code RestartProcesses} in the current configuration. */
record ConfiguredRestartHooks(LiveConfiguration configuration) implements RestartHooks {

    @Override
    public boolean areConfigured(String hookSet) {
        Configuration current = configuration.current();
        return !current.hookSets()
                .getOrDefault(hookSet, Map.of())
                .getOrDefault(HookPoint.RESTART, current.hooks(HookPoint.RESTART))
                .isEmpty();
    }
}
