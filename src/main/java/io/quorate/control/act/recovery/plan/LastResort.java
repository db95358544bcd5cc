package io.quorate.control.act.recovery.plan;

/**
 * The settings that decide whether a flawed replica may be promoted when there is no better candidate.
 *
 * @param isPromotionPrevented {@code PreventLastResortPromotion}: a replica that has errant GTIDs, or a version or
 *     binlog format that most replicas do not have, is promoted only when an operator names it
 * @param allowsFilteredReplicas {@code AllowFilteredPromotion}: the operator declares that filters exclude no needed
 *     data
 */
public record LastResort(boolean isPromotionPrevented, boolean allowsFilteredReplicas) {

    public static final LastResort DEFAULT = new LastResort(false, false);
}
