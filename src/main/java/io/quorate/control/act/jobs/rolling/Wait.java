package io.quorate.control.act.jobs.rolling;

/** What one poll of a waiting step has found. */
sealed interface Wait {

    record Over() implements Wait {}

    /** @param reason what the step still waits for, which the operator sees as its progress */
    record Pending(String reason) implements Wait {}

    static Wait overIf(boolean isOver, String pendingReason) {
        return isOver ? new Over() : new Pending(pendingReason);
    }

    static Wait afterError(String error) {
        return new Pending("waiting for the server: " + error);
    }
}
