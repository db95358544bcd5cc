package io.quorate.consensus.raft.actor.storage;

/** The journal's events do not form a valid Raft state. The message tells the operator what to do. */
public final class JournalUnusable extends RuntimeException {

    JournalUnusable(String problem) {
        super(problem + ". This node's log cannot be trusted. Stop the node, move its journal away and start it again:"
                + " the other nodes rebuild it. On a standalone node, restore the journal from a backup");
    }
}
