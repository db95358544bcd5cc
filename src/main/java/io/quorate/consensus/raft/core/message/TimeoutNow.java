package io.quorate.consensus.raft.core.message;

/**
 * Sent by the leader to make an up-to-date follower start an election at once (Raft thesis §3.10).
 *
 * @param round the last heartbeat round in which this transfer is valid; a later round means that the leader cancelled
 *     it
 */
public record TimeoutNow(long term, long round) implements Message {}
