package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * What a node has learned between its start and catching up with a leader. During that time it collects the other
 * nodes' log reports, to detect whether its own store has lost entries.
 *
 * @param startedAt the monotonic time at which the node began to ask for reports
 * @param reportingNodes the nodes whose reports have arrived
 * @param mostAdvancedPosition the end of the most up-to-date log that a voter has reported
 * @param target the position that the node must reach to have caught up: the latest leader's term, and the first commit
 *     index that this leader sent
 */
record Rejoin(long startedAt, Set<NodeId> reportingNodes, LogPosition mostAdvancedPosition, LogPosition target) {

    static Rejoin begin(long now) {
        return new Rejoin(now, Set.of(), LogPosition.START, LogPosition.START);
    }

    Rejoin withReport(NodeId from, LogPosition lastPosition) {
        Set<NodeId> updatedNodes = new HashSet<>(reportingNodes);
        updatedNodes.add(from);
        return new Rejoin(startedAt, Set.copyOf(updatedNodes), mostAdvancedPosition.max(lastPosition), target);
    }

    /**
     * Sets the target to the first commit index received in a term. Later commit indexes do not move the target,
     * because the node might never reach the latest commit index of a busy leader.
     */
    Rejoin withLeader(long term, long commitIndex) {
        return term == target.term()
                ? this
                : new Rejoin(startedAt, reportingNodes, mostAdvancedPosition, new LogPosition(term, commitIndex));
    }
}
