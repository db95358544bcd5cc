package io.quorate.consensus.raft.core.message;

/**
 * Answers a {@link VoteRequest}.
 *
 * @param term the voter's term; a granted pre-vote carries the request's term instead
 */
public record VoteResponse(long term, boolean preVote, boolean granted) implements Message {}
