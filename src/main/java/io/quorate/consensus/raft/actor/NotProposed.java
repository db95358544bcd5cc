package io.quorate.consensus.raft.actor;

/**
 * The request did not take effect and never will: there is no leader, too many requests are pending, or the node has
 * stopped.
 */
public final class NotProposed extends RuntimeException {

    public NotProposed(String reason) {
        super(reason);
    }
}
