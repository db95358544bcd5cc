package io.quorate.consensus.raft.core.message;

/**
 * Answers an {@link AppendRequest}.
 *
 * @param accepted whether the follower has the entry at {@code prevIndex} with {@code prevTerm}
 * @param index if accepted, the index up to which the follower's durable log matches the leader's; otherwise the last
 *     index that may match (fast backtracking, end of §5.3)
 * @param conflictTerm if not accepted, the term of the follower's entry at {@code index}, or 0 if it has none
 * @param round the heartbeat round, copied from the {@link AppendRequest}
 */
public record AppendResponse(long term, boolean accepted, long index, long conflictTerm, long round)
        implements Message {}
