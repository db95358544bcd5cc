package io.quorate.control.act.operations.plan;

/** The configured rule for how many replicas acknowledge a primary's commits. */
public enum SemiSyncRule {
    /** All replicas whose semi-sync priority is above 0. */
    ALL,
    /** Exactly as many replicas as the primary waits for ({@code EnforceExactSemiSyncReplicas}). */
    EXACT,
    /** At least as many replicas as the primary waits for ({@code RecoverLockedSemiSyncMaster}). */
    AT_LEAST
}
