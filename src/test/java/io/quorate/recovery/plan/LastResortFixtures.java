package io.quorate.recovery.plan;

/** Test shorthands for {@link LastResort}. */
public final class LastResortFixtures {

    private LastResortFixtures() {}

    public static LastResort withPrevented(LastResort base, boolean isEnabled) {
        return new LastResort(isEnabled, base.allowsFilteredReplicas());
    }

    public static LastResort withFilteredAllowed(LastResort base, boolean isEnabled) {
        return new LastResort(base.isPrevented(), isEnabled);
    }
}
