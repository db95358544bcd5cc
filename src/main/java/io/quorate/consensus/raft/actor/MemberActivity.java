package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.Optional;

/**
 * The leader's view of one member, which may be the leader itself. Informational only; Raft does not depend on it.
 *
 * @param active whether the member responded within an election timeout, with the incarnation (storage identity) that
 *     the Raft configuration lists for it
 * @param timeSinceResponse the time since the member's last response; empty if it has never responded to this leader
 * @param matchIndex the highest index up to which the member's durable log matches the leader's
 */
public record MemberActivity(NodeId node, boolean active, Optional<Duration> timeSinceResponse, long matchIndex) {

    MemberActivity plusElapsed(Duration elapsed) {
        return new MemberActivity(node, active, timeSinceResponse.map(elapsed::plus), matchIndex);
    }
}
