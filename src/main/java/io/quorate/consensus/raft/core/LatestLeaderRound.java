package io.quorate.consensus.raft.core;

/**
 * The latest term and heartbeat round received from a leader.
 *
 * @param term 0 before the first message
 */
record LatestLeaderRound(long term, long round) {

    static final LatestLeaderRound NONE = new LatestLeaderRound(0, 0);

    static LatestLeaderRound of(long term, long round) {
        return new LatestLeaderRound(term, round);
    }

    LatestLeaderRound max(long newTerm, long newRound) {
        return newTerm > term || (newTerm == term && newRound > round)
                ? new LatestLeaderRound(newTerm, newRound)
                : this;
    }

    /** The latest round of the given term; 0 if there is none. */
    long roundIn(long requestedTerm) {
        return requestedTerm == term ? round : 0;
    }
}
