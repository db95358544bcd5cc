package io.quorate.consensus.raft.core.message;

import java.util.OptionalLong;

/**
 * The RequestVote request (§5.2, §5.4.1).
 *
 * @param preVote whether the request only asks if a vote would be granted, without changing any state (thesis §9.6)
 * @param lastIndex the index of the candidate's last entry; 0 for an empty log
 * @param lastTerm the term of that entry; 0 for an empty log
 * @param transfer the heartbeat round in {@link TimeoutNow}, if the leader requested this election. Voters may then
 *     vote even though they have recently heard from the leader (thesis §3.10, §4.2.3). A voter that has received a
 *     later heartbeat round still refuses, so a {@code TimeoutNow} that arrives after the transfer was cancelled is
 *     harmless
 */
public record VoteRequest(long term, boolean preVote, long lastIndex, long lastTerm, OptionalLong transfer)
        implements Message {}
