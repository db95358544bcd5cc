package io.quorate.recovery.plan;

/** How an objection affects a candidate, mildest first. */
public enum Drawback {
    /** Errant GTIDs, a minority version or a minority binlog format: ranks after clean candidates. */
    BLEMISH(1),
    /** A lock or a waiting applier: ranks after every free candidate. */
    BLOCKED(2),
    /** Filters that the policy tolerates: ranks after every complete candidate. */
    FILTERED(4),
    /** Promoted only when an operator names the replica. */
    NEEDS_OPERATOR(8),
    /** The topology account could not complete the promotion. */
    MISSING_PRIVILEGE(16),
    /** Never promoted. */
    FORBIDDEN(32);

    private final int weight;

    Drawback(int weight) {
        this.weight = weight;
    }

    int weight() {
        return weight;
    }

    boolean barsAutomaticChoice() {
        return compareTo(NEEDS_OPERATOR) >= 0;
    }

    boolean isOverridable() {
        return compareTo(NEEDS_OPERATOR) <= 0;
    }
}
