package io.quorate.consensus.raft.core.message;

/**
 * Answers a {@link ReadIndexRequest}.
 *
 * @param context the follower's ID for the request
 * @param granted false if the node is not the leader or cannot confirm the read; the follower should retry
 * @param index if granted, the index that must be applied before the read
 */
public record ReadIndexResponse(long term, long context, boolean granted, long index) implements Message {}
