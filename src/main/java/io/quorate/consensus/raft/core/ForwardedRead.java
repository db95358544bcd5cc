package io.quorate.consensus.raft.core;

/** A read-index request that a follower has sent to the leader. */
record ForwardedRead(long requestedAt, long expiresAt) {}
