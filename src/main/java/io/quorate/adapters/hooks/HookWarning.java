package io.quorate.adapters.hooks;

import io.quorate.config.hooks.HookPoint;

/**
 * A warning about a likely mistake in a hook. It is reported when the configuration is read, and does not prevent
 * startup.
 *
 * @param position the one-based position in the hook list
 * @param message the problem and how to correct it
 */
public record HookWarning(HookPoint point, int position, String message) {

    @Override
    public String toString() {
        return point.key() + " hook " + position + ": " + message;
    }
}
