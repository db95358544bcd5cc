package io.quorate.raft.core;

/**
 * Tracks whether a learner has caught up enough to become a voter (thesis §4.2.1). Replication is divided into rounds,
 * each of which sends the entries that the leader had when the round began. If a round takes less than an election
 * timeout, the remaining lag is small enough. Requiring the whole log instead would never succeed on a busy leader.
 *
 * @param target the last index of the current round
 * @param since when the round began
 * @param complete whether the round has reached its target
 * @param wasFast whether the last complete round was fast enough
 */
record CatchUp(long target, long since, boolean complete, boolean wasFast) {

    static CatchUp begin(long target, long now) {
        return new CatchUp(target, now, false, false);
    }

    /** Records that the learner's log matches the leader's up to {@code matchIndex}. */
    CatchUp onMatch(long match, long last, long now, long electionTimeout) {
        if (match < target) {
            return this;
        }
        if (match >= last) {
            return new CatchUp(match, now, true, true);
        }
        return new CatchUp(last, now, false, complete ? wasFast : now - since < electionTimeout);
    }

    /** Starts a new round if the previous round is complete and the leader's log has grown. */
    CatchUp onLogGrowth(long last, long now) {
        return complete && last > target ? new CatchUp(last, now, false, wasFast) : this;
    }

    boolean isCaughtUp(long now, long electionTimeout) {
        return wasFast && (complete || now - since < electionTimeout);
    }
}
