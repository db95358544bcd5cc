package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.Optional;

/**
 * The current leader and term, as known to this node.
 *
 * @param isSelf whether this node is the leader
 * @param leader empty while unknown
 */
public record LeaderInfo(boolean isSelf, long term, Optional<NodeId> leader) {

    static final LeaderInfo NONE = new LeaderInfo(false, 0, Optional.empty());
}
