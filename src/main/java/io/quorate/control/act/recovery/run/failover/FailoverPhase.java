package io.quorate.control.act.recovery.run.failover;

/** The phases of a {@link PrimaryFailover}. The recovery can end in any of them. */
enum FailoverPhase {
    /** Finds out how far an interrupted recovery got, if there was one. */
    RESUME,
    /** Reads the replicas and checks that the primary is still down; changes nothing. */
    INSPECT,
    /** Stops the replicas' I/O threads and reads what each replica has received. */
    FREEZE,
    /** Chooses the candidate, and waits for a blocked replica if that gives a better candidate. */
    SELECT,
    /** The candidate applies its relay logs and fetches what other replicas have. */
    CATCH_UP,
    /** Runs the fencing hooks. The last phase after which the replicas can return to the old primary. */
    FENCE,
    /** Checks that the candidate has all transactions, and resets its replication. */
    PROMOTE,
    /** Turns {@code read_only} off on the candidate. */
    MAKE_WRITABLE,
    /** Publishes the new primary, repoints the replicas and checks that commits work. */
    REPOINT;

    /**
     * The transition table. A failover goes back to {@link #FREEZE} to select a candidate again. A resumed failover
     * that skipped {@link #INSPECT} goes back to that phase if it cannot make its candidate writable.
     */
    boolean canTransitionTo(FailoverPhase next) {
        return switch (this) {
            case RESUME -> next == INSPECT || next == MAKE_WRITABLE;
            case INSPECT -> next == FREEZE;
            case FREEZE -> next == SELECT || next == FREEZE;
            case SELECT -> next == CATCH_UP || next == FREEZE;
            case CATCH_UP -> next == FENCE || next == FREEZE;
            case FENCE -> next == PROMOTE || next == FREEZE;
            case PROMOTE -> next == MAKE_WRITABLE || next == FREEZE;
            case MAKE_WRITABLE -> next == REPOINT || next == FREEZE || next == INSPECT;
            case REPOINT -> false;
        };
    }

    boolean mayHaveResetCandidate() {
        return switch (this) {
            case RESUME, PROMOTE, MAKE_WRITABLE, REPOINT -> true;
            case INSPECT, FREEZE, SELECT, CATCH_UP, FENCE -> false;
        };
    }
}
