package io.quorate.adapters.hooks;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** Test shorthands for {@link HookSettings}. */
public final class HookSettingsFixtures {

    private HookSettingsFixtures() {}

    public static HookSettings noHooks() {
        return HookSettings.of(Map.of(), "bash", Duration.ofSeconds(60), Set.of());
    }
}
