package io.quorate.consensus.raft.core;

/** The durations of {@link RaftSettings}, in nanoseconds. */
record RaftTimeouts(long election, long heartbeat, long lease) {

    static RaftTimeouts of(RaftSettings settings) {
        return new RaftTimeouts(
                settings.electionTimeout().toNanos(),
                settings.heartbeat().toNanos(),
                settings.lease().toNanos());
    }

    /**
     * How long a leader waits for responses from a majority before it steps down. By then every follower that gets no
     * heartbeats has started an election. A shorter timeout would not speed up that election, and would depose a
     * leader whose followers are merely slow.
     */
    long quorumTimeout() {
        return 2 * election;
    }
}
