package io.quorate.app.settings;

import io.quorate.adapters.hooks.HookSettings;
import io.quorate.base.tls.TlsContexts;
import io.quorate.config.Configuration;
import io.quorate.config.SecretSearch;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.HookKeys;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Maps the configuration to the hook settings. */
public final class HookSettingsMapper {

    private HookSettingsMapper() {}

    /** @throws IllegalArgumentException with a message for the operator if a CA file or a file of credentials cannot be used */
    public static HookSettings settings(Configuration config) {
        return settings(config, Map.of());
    }

    /**
     * The named hook sets. A list that a set omits defaults to the top-level list.
     *
     * @throws IllegalArgumentException if a CA file or a file of credentials cannot be used
     */
    public static Map<String, HookSettings> settingsByHookSet(Configuration config) {
        Map<String, HookSettings> sets = new TreeMap<>();
        config.hookSets().forEach((name, set) -> sets.put(name, settings(config, set)));
        return sets;
    }

    private static HookSettings settings(Configuration config, Map<HookPoint, List<HookDefinition>> set) {
        Map<HookPoint, List<HookDefinition>> definitions = new EnumMap<>(HookPoint.class);
        for (HookPoint point : HookPoint.values()) {
            definitions.put(point, set.getOrDefault(point, config.hooks(point)));
        }
        return HookSettings.ofDefinitions(
                definitions,
                config.get(HookKeys.PROCESSES_SHELL_COMMAND),
                config.duration(HookKeys.HOOK_TIMEOUT_SECONDS),
                new HookSettings.ConfiguredSecrets(config.secretVariables(), SecretSearch.textsOf(config)),
                TlsContexts::trusting);
    }
}
