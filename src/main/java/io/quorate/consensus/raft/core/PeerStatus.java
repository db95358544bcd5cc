package io.quorate.consensus.raft.core;

import java.util.OptionalLong;

/**
 * The replication status of one peer, as the leader sees it.
 *
 * @param isAdmitted whether the peer has responded with the incarnation (storage identity) that the configuration lists
 *     for it
 * @param matchIndex the highest index up to which the peer's durable log matches the leader's; 0 if unknown
 * @param nextIndex the index of the next entry to send
 * @param mode {@code probe}, {@code replicate} or {@code snapshot}
 * @param messagesInFlight the number of append requests that carry entries and are not acknowledged yet
 * @param caughtUp whether the peer is close enough to the end of the log to become a voter
 * @param lastResponseAtNanos the monotonic time of the peer's last response; empty if it has never responded to this
 *     leader
 */
public record PeerStatus(
        boolean isAdmitted,
        long matchIndex,
        long nextIndex,
        String mode,
        int messagesInFlight,
        boolean caughtUp,
        OptionalLong lastResponseAtNanos) {}
