package io.quorate.recovery.plan.failover;

import io.quorate.recovery.plan.Drawback;

/** A reason against promoting a replica. */
public record Objection(String reason, Drawback drawback, Topic topic) {

    /**
     * What the objection is about. A caller that runs overlapping checks of its own uses the topic to avoid reporting a
     * problem twice.
     */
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

    Objection withTopic(Topic newTopic) {
        return new Objection(reason, drawback, newTopic);
    }

    static Objection forbidden(String reason) {
        return new Objection(reason, Drawback.FORBIDDEN);
    }

    static Objection overridable(String reason) {
        return new Objection(reason, Drawback.NEEDS_OPERATOR);
    }

    /** Whether an operator can promote the replica anyway by naming it. */
    boolean isOverridable() {
        return drawback.isOverridable();
    }

    boolean preventsAutomaticPromotion() {
        return drawback.preventsAutomaticPromotion();
    }
}
