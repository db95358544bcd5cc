package io.quorate.control.act.recovery.plan;

/** How an objection affects a replica's chance of promotion, mildest first. */
public enum Drawback {
    /** Errant GTIDs, or a version or binlog format that most replicas do not have: ranks after flawless candidates. */
    MINOR_FLAW(1),
    /** Downtimed by an operator or a recovery: ranks after every candidate that is neither downtimed nor blocked. */
    DOWNTIMED(2),
    /** The applier is blocked by a lock or is waiting: ranks after every candidate that is not blocked. */
    BLOCKED(4),
    /** A proxy could not send writes to it, so the outage would last: ranks after blocked and downtimed candidates. */
    UNREACHED_BY_PROXY(8),
    /** The replica's rows may differ, which is worse than an outage: ranks after all candidates above. */
    DATA_ERROR(16),
    /**
     * The replica made no progress while catching up in this recovery. It is tried again only if promoting any other
     * candidate would lose more transactions.
     */
    STALLED(32),
    /**
     * The replica has filters, which {@code AllowFilteredPromotion} tolerates: ranks after every candidate with
     * complete data.
     */
    FILTERED(64),
    /** Promoted only when an operator names the replica. */
    NEEDS_OPERATOR(128),
    /** Quorate's MySQL account lacks a privilege that the promotion needs on this replica. */
    MISSING_PRIVILEGE(256),
    /** Never promoted. */
    FORBIDDEN(512);

    private final int weight;

    Drawback(int weight) {
        this.weight = weight;
    }

    public int weight() {
        return weight;
    }

    public boolean preventsAutomaticPromotion() {
        return compareTo(NEEDS_OPERATOR) >= 0;
    }

    public boolean isOverridable() {
        return compareTo(NEEDS_OPERATOR) <= 0;
    }
}
