package io.quorate.control.act.recovery.plan;

/** Test shorthands for {@link LastResort}. */
public final class LastResortFixtures {

    private LastResortFixtures() {}

    public static LastResort withLastResortPromotionPrevented(LastResort base, boolean isPrevented) {
        return new LastResort(isPrevented, base.allowsFilteredReplicas());
    }

    public static LastResort withFilteredReplicasAllowed(LastResort base, boolean isAllowed) {
        return new LastResort(base.isPromotionPrevented(), isAllowed);
    }
}
