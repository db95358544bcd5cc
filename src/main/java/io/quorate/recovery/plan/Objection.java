package io.quorate.recovery.plan;

/** Something against promoting a replica. */
record Objection(String reason, Drawback drawback) {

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
