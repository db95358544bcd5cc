package io.quorate.recovery.plan;

/**
 * The settings that decide whether a flawed replica may be promoted when there is no better candidate.
 *
 * @param isPrevented {@code PreventLastResortPromotion}: replicas with errant GTIDs, a minority version or a minority
 *     binlog format are promoted only when an operator names them
 * @param allowsFilteredReplicas {@code AllowFilteredPromotion}: the operator declares that filters exclude no needed data
 */
public record LastResort(boolean isPrevented, boolean allowsFilteredReplicas) {

    public static final LastResort DEFAULT = new LastResort(false, false);
}
