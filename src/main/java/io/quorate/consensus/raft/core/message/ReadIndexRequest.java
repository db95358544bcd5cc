package io.quorate.consensus.raft.core.message;

/**
 * A follower's request for the index at which a read is linearizable (thesis §6.4).
 *
 * @param context the follower's ID for the request
 */
public record ReadIndexRequest(long term, long context) implements Message {}
