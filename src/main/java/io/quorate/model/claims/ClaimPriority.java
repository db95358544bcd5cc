package io.quorate.model.claims;

import io.quorate.model.RecoveryKind;

/**
 * The kinds of work that change servers. Work pre-empts work of a lower rank, and waits for work of its own or a higher
 * rank. Fencing is not listed, because it waits for no claim.
 */
public enum ClaimPriority {
    /** Replaces a failed primary. */
    FAILOVER(4),
    TAKEOVER(3),
    /** A recovery that replaces no primary: it only moves replicas or adjusts settings. */
    RECOVERY(3),
    /** An operator's maintenance of one server. It also stops the automatic failover of that server. */
    MAINTENANCE(3),
    JOB(2),
    OPERATION(2),
    /** An unfinished copy. It keeps repairs away between its attempts, each of which is an operation. */
    COPY(1),
    /** Background work of the reconciler. It stores no claim, unless it runs as an operation. */
    REPAIR(1);

    private final int rank;

    ClaimPriority(int rank) {
        this.rank = rank;
    }

    public static ClaimPriority of(RecoveryKind kind) {
        if (kind == RecoveryKind.TAKEOVER) {
            return TAKEOVER;
        }
        return kind.replacesPrimary() ? FAILOVER : RECOVERY;
    }

    public boolean preempts(ClaimPriority other) {
        return rank > other.rank;
    }

    /** Whether claims of this priority come from a recovery record, and so cover a whole cluster. */
    public boolean isRecovery() {
        return this == FAILOVER || this == TAKEOVER || this == RECOVERY;
    }
}
