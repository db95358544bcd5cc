package io.quorate.consensus.raft.core;

/** The result of a step: the next state, and the actions that the caller must carry out. */
public record RaftTransition(RaftState state, Output output) {}
