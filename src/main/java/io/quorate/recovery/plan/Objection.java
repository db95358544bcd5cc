package io.quorate.recovery.plan;

/** Something against promoting a replica. */
public record Objection(String reason, Drawback drawback, Topic topic) {

    /** What it concerns, for callers that check some of the same things. */
    public enum Topic {
        PROMOTION_RULE,
        BINARY_LOG,
        DELAY,
        ERRANT_TRANSACTIONS,
        CHANNELS,
        OTHER
    }

    Objection(String reason, Drawback drawback) {
        this(reason, drawback, Topic.OTHER);
    }

    Objection about(Topic concerned) {
        return new Objection(reason, drawback, concerned);
    }

    static Objection firm(String reason) {
        return new Objection(reason, Drawback.FORBIDDEN);
    }

    static Objection overridable(String reason) {
        return new Objection(reason, Drawback.NEEDS_OPERATOR);
    }

    /** Whether an operator who names this replica is obeyed nevertheless. */
    boolean isOverridable() {
        return drawback.isOverridable();
    }

    boolean bars() {
        return drawback.barsAutomaticChoice();
    }
}
