package io.quorate.config.hooks;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What the failure of a hook means. */
public enum OnFailure {
    /** Cancels the pending action and skips the remaining hooks. Applies only to hooks that run before an action. */
    VETO,
    /** The hook list counts as failed, but the remaining hooks and the pending action still run. */
    FAIL,
    /** The failure is recorded and has no other effect. */
    IGNORE;

    public static Optional<OnFailure> ofConfigName(String name) {
        return Arrays.stream(values())
                .filter(value -> value.configName().equals(name))
                .findFirst();
    }

    public String configName() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static OnFailure defaultAt(HookPoint point) {
        return point.canVeto() ? VETO : FAIL;
    }
}
