package io.quorate.consensus.raft.core;

/**
 * Tracks whether a learner has caught up enough to become a voter (thesis §4.2.1). Replication is divided into rounds,
 * each of which sends the entries that the leader had when the round began. If a round takes less than an election
 * timeout, the remaining lag is small enough. Requiring the whole log instead would never succeed on a busy leader.
 *
 * @param targetIndex the last index of the current round
 * @param roundStartedAt when the round began
 * @param isRoundComplete whether the round has reached its target
 * @param wasLastRoundFast whether the last complete round was fast enough
 */
record CatchUp(long targetIndex, long roundStartedAt, boolean isRoundComplete, boolean wasLastRoundFast) {

    static CatchUp begin(long targetIndex, long now) {
        return new CatchUp(targetIndex, now, false, false);
    }

    /** Records that the learner's log matches the leader's up to {@code matchIndex}. */
    CatchUp onMatch(long matchIndex, long leaderLastIndex, long now, long electionTimeout) {
        if (matchIndex < targetIndex) {
            return this;
        }
        if (matchIndex >= leaderLastIndex) {
            return new CatchUp(matchIndex, now, true, true);
        }
        return new CatchUp(
                leaderLastIndex,
                now,
                false,
                isRoundComplete ? wasLastRoundFast : now - roundStartedAt < electionTimeout);
    }

    /** Starts a new round if the previous round is complete and the leader's log has grown. */
    CatchUp onLogGrowth(long leaderLastIndex, long now) {
        return isRoundComplete && leaderLastIndex > targetIndex
                ? new CatchUp(leaderLastIndex, now, false, wasLastRoundFast)
                : this;
    }

    boolean isCaughtUp(long now, long electionTimeout) {
        return wasLastRoundFast && (isRoundComplete || now - roundStartedAt < electionTimeout);
    }
}
