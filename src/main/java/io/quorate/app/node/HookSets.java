package io.quorate.app.node;

import io.quorate.config.Configuration;
import io.quorate.config.mapping.ToHooks;
import io.quorate.hooks.HookEvent;
import io.quorate.hooks.HookPoint;
import io.quorate.hooks.HookResult;
import io.quorate.hooks.HookRunner;
import io.quorate.hooks.HookSettings;
import io.quorate.hooks.HookValues;
import io.quorate.recovery.run.RecoveryServices;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hooks of the configuration: those that stand by themselves, and the sets that policies name. A set that only another
 * node defines is not there: the hooks outside of sets run in its place, which is better than none.
 *
 * @param vetoByMissingShell why no recovery will begin; empty when all is well
 */
record HookSets(HookRunner common, Map<String, HookRunner> sets, Optional<String> vetoByMissingShell)
        implements RecoveryServices.Hooks {

    private static final Logger LOG = LoggerFactory.getLogger(HookSets.class);

    /** @param common read already */
    static HookSets of(HookSettings common, Configuration configuration) {
        Map<String, HookRunner> sets = new TreeMap<>();
        ToHooks.sets(configuration).forEach((name, settings) -> sets.put(name, HookRunner.of(settings)));
        return new HookSets(HookRunner.of(common), sets, common.vetoByMissingShell());
    }

    @Override
    public HookResult run(HookPoint point, HookValues values, Consumer<HookEvent> listener) {
        return common.run(point, values, listener);
    }

    @Override
    public RecoveryServices.Hooks ofSet(String name) {
        HookRunner set = sets.get(name);
        if (set == null && !name.isEmpty()) {
            LOG.warn(
                    "A cluster policy names the hook set '{}', which is not in HookSets on this node;"
                            + " running the default hooks instead",
                    name);
        }
        return set == null ? this : set::run;
    }

    /** Any runner whose hooks need the shell, which is the same for all sets. */
    Optional<HookRunner> usingShell() {
        return Stream.concat(Stream.of(common), sets.values().stream())
                .filter(HookRunner::usesShell)
                .findFirst();
    }
}
