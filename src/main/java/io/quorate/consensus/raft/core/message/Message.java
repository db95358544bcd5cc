package io.quorate.consensus.raft.core.message;

/**
 * A Raft protocol message. The transport adds a header with the sender, its incarnation and the cluster ID. A message
 * with a lower term than the receiver's is either ignored or answered with the receiver's term, which tells the sender
 * that its term is outdated. A higher term makes the receiver a follower, except in a pre-vote (§5.1, thesis §9.6).
 */
public sealed interface Message
        permits VoteRequest,
                VoteResponse,
                AppendRequest,
                AppendResponse,
                SnapshotChunk,
                SnapshotAck,
                TimeoutNow,
                ReadIndexRequest,
                ReadIndexResponse {

    /** The sender's term; in a pre-vote request the term it would campaign in. */
    long term();
}
