package io.quorate.app.control;

import io.quorate.config.LiveConfiguration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.jobs.rolling.RestartHooks;

/** Looks for {@code RestartProcesses} in the current configuration. */
record ConfiguredRestartHooks(LiveConfiguration configuration) implements RestartHooks {

    @Override
    public boolean areConfigured(String hookSet) {
        return configuration.current().hasHooks(HookPoint.RESTART, hookSet);
    }
}
