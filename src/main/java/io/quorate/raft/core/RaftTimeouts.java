package io.quorate.raft.core;

/** The durations of {@link RaftSettings}, in nanoseconds. */
record RaftTimeouts(long election, long heartbeat, long lease) {

    static RaftTimeouts of(RaftSettings settings) {
        return new RaftTimeouts(
                settings.electionTimeout().toNanos(),
                settings.heartbeat().toNanos(),
                settings.lease().toNanos());
    }

    /**
     * How long a leader waits for a majority before it steps down. By then any follower that cannot hear it has started
     * an election. A shorter timeout would not elect a new leader sooner, but would depose a leader whose followers are
     * only slow.
     */
    long quorumTimeout() {
        return 2 * election;
    }
}
