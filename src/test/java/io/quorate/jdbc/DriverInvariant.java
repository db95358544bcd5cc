package io.quorate.jdbc;

/** What the driver's simulation checks. */
enum DriverInvariant {
    /** No write runs twice, even if its first run was rolled back. */
    ONCE,
    /** An acknowledged commit was committed whole, on one physical connection. */
    COMMIT_IS_WHOLE,
    /** After 40001, nothing of the transaction is ever committed, and its statements fail until it ends. */
    ROLLED_BACK,
    /** A call that fails after it has committed something reports 08007, unless the error is the server's own. */
    UNKNOWN_IS_REPORTED,
    /** Each error is the server's own, or has one of the driver's SQL states. */
    KNOWN_ERRORS,
    /** Each statement runs with the settings and the state that the application gave its connection. */
    SESSION,
    /** A write goes to no reader, and only to a server that was found writable since the last hold. */
    WRITABLE,
    /** No work starts during a hold, and no work runs on a server that the driver has reported idle. */
    DRAIN,
    /** Takeovers and drains cause no error if the transactions are short and the announcements arrive. */
    NO_ERROR,
    /** The links to a replaced primary are aborted at once, and no work starts on a fenced server. */
    REPLACED,
    /** An outdated announcement changes nothing. */
    OUTDATED,
    /** A connection without open work uses no link, and a closed connection leaves nothing behind. */
    NO_LEAK,
    /** Once the faults have ended, each connection works or is closed, even if no node ends the last hold. */
    RECOVERS;

    /** Not an exception, so that neither the driver nor an application catches it. */
    static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1;

        final DriverInvariant invariant;

        Violation(DriverInvariant invariant, String detail) {
            super(invariant + ": " + detail);
            this.invariant = invariant;
        }
    }

    void require(boolean holds, String detail) {
        if (!holds) {
            throw new Violation(this, detail);
        }
    }
}
