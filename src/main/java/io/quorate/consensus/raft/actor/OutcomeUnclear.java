package io.quorate.consensus.raft.actor;

/** The request may have taken effect, or may still do so. A proposal with a request ID can safely be retried. */
public final class OutcomeUnclear extends RuntimeException {

    public OutcomeUnclear(String reason) {
        super(reason);
    }
}
