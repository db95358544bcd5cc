package io.quorate.app.node;

import io.quorate.adapters.hooks.HookEvent;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookRunner;
import io.quorate.adapters.hooks.HookSettings;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.app.settings.HookSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.recovery.run.RecoveryServices;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configured hooks: the default hooks, and the named sets that cluster policies select. If a policy names a set
 * that this node does not define, the default hooks run.
 *
 * @param missingShellWarning warns that the shell for hooks is missing, so that a failing hook would abort every
 *     recovery; empty if that is not the case
 */
record HookSets(HookRunner defaultHooks, Map<String, HookRunner> sets, Optional<String> missingShellWarning)
        implements RecoveryServices.Hooks {

    private static final Logger LOG = LoggerFactory.getLogger(HookSets.class);

    /** @param defaultHooks the default hooks, already parsed from the configuration */
    static HookSets of(HookSettings defaultHooks, Configuration configuration) {
        Map<String, HookRunner> sets = new TreeMap<>();
        HookSettingsMapper.settingsByHookSet(configuration)
                .forEach((name, settings) -> sets.put(name, HookRunner.of(settings)));
        return new HookSets(HookRunner.of(defaultHooks), sets, defaultHooks.missingShellWarning());
    }

    @Override
    public HookResult run(HookPoint point, HookValues values, Consumer<HookEvent> listener) {
        return defaultHooks.run(point, values, listener);
    }

    @Override
    public RecoveryServices.Hooks forHookSet(String name) {
        HookRunner runner = sets.get(name);
        if (runner == null && !name.isEmpty()) {
            LOG.warn(
                    "A cluster policy names the hook set '{}', which is not in HookSets on this node;"
                            + " running the default hooks instead",
                    name);
        }
        return runner == null ? this : runner::run;
    }

    /**
     * Returns any one runner whose hooks need the shell. One runner is enough to check the shell, because all sets use
     * the same shell.
     */
    Optional<HookRunner> anyRunnerUsingShell() {
        return Stream.concat(Stream.of(defaultHooks), sets.values().stream())
                .filter(HookRunner::usesShell)
                .findFirst();
    }
}
