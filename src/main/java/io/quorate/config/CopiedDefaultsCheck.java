package io.quorate.config;

import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.Origin;
import java.util.List;

/**
 * Refuses a configuration that lists defaults wholesale, such as a copy of an earlier release's full sample. A stated value
 * counts as the user's choice, and such a file would choose that release's unsafe defaults by accident.
 */
final class CopiedDefaultsCheck {

    /** Only Quorate's own keys count, because orchestrator's samples repeat many of orchestrator's defaults. */
    private static final int MAX_REPEATED_DEFAULTS = 40;

    private CopiedDefaultsCheck() {}

    /** @param config the merged files, before any value is derived */
    static void check(Configuration config, Findings findings) {
        List<Key<?>> stated = Catalogue.keys().stream()
                .filter(key -> key.isImplemented() && config.isExplicitlySet(key))
                .toList();
        List<Key<?>> repeated = stated.stream()
                .filter(key -> key.origin() == Origin.QUORATE && hasDefault(config, key))
                .toList();
        List<Key<?>> differing =
                stated.stream().filter(key -> !hasDefault(config, key)).toList();
        if (repeated.size() > MAX_REPEATED_DEFAULTS && !differing.isEmpty()) {
            findings.error(
                    config.location(repeated.getFirst()),
                    differing.getFirst().name(),
                    "this looks like a copy of quorate-full.conf.json, so it does not show which values you chose."
                            + " Delete every key but those that you did choose among " + differing);
        }
    }

    private static boolean hasDefault(Configuration config, Key<?> key) {
        return config.get(key).equals(key.defaultIn(config));
    }
}
