package io.quorate.control.diagnose.analysis;

import java.time.Duration;

/** Test shorthands for {@link Confirmation}. */
public final class ConfirmationFixtures {

    private ConfirmationFixtures() {}

    public static Confirmation withStallTimeout(Confirmation base, Duration value) {
        return new Confirmation(base.attempts(), base.window(), base.replicas(), value, false, base.durability());
    }
}
