package io.quorate.consensus.raft.core;

/** A node's role in its term (§5.1; the pre-candidate is from thesis §9.6). */
public enum Role {
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER
}
