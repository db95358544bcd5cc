package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A read that the leader has not confirmed yet (thesis §6.4).
 *
 * @param from the follower that requested it; empty for a local read
 * @param round the heartbeat round that a majority must acknowledge; empty until a round starts after the read arrived
 * @param index the commit index when that round started
 */
record PendingRead(Optional<NodeId> from, long readId, OptionalLong round, long index) {

    static PendingRead withoutRound(Optional<NodeId> from, long readId) {
        return new PendingRead(from, readId, OptionalLong.empty(), 0);
    }

    PendingRead assignedToRound(long newRound, long commitIndex) {
        return new PendingRead(from, readId, OptionalLong.of(newRound), commitIndex);
    }

    boolean isConfirmedBy(long confirmedRound) {
        return round.isPresent() && round.getAsLong() <= confirmedRound;
    }
}
