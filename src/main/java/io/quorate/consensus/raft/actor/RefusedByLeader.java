package io.quorate.consensus.raft.actor;

/** The leader refused a membership change or leadership transfer that the current membership does not allow. */
public final class RefusedByLeader extends RuntimeException {

    private static final long serialVersionUID = 1L;

    RefusedByLeader(String reason) {
        super(reason);
    }
}
