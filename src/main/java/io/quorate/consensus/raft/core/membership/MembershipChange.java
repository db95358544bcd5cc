package io.quorate.consensus.raft.core.membership;

import java.util.SortedMap;

/**
 * A membership change that affects one node, so that the old and new majorities overlap (thesis §4.1). A leader starts
 * a change only after the previous change and an entry of its own term are committed (Ongaro's 2015 note on a bug in
 * single-server changes).
 */
public sealed interface MembershipChange {

    /** Adds a node as a learner. Refused if the ID is already a member (see {@link ReplaceIncarnation}). */
    record AddLearner(Member learner) implements MembershipChange {
        @Override
        public NodeId node() {
            return learner.id();
        }
    }

    /** Makes a learner a voter. Refused until the learner has caught up. */
    record Promote(NodeId node) implements MembershipChange {}

    /** Removes a node. A leader that removes itself steps down once the change is committed (thesis §4.2.2). */
    record Remove(NodeId node) implements MembershipChange {}

    /**
     * Replaces the incarnation (storage identity) of a node that returned with new storage, and makes the node a
     * learner.
     */
    record ReplaceIncarnation(NodeId node, Incarnation incarnation) implements MembershipChange {}

    /**
     * Sets the incarnation of a member that contacts the cluster for the first time. Unlike {@link ReplaceIncarnation},
     * this does not demote a voter, because the cluster has never relied on the member's votes or acknowledgements.
     */
    record BindIncarnation(NodeId node, Incarnation incarnation) implements MembershipChange {}

    /** Replaces a member's labels, for example with a new address. */
    record Relabel(NodeId node, SortedMap<String, String> labels) implements MembershipChange {}

    /** Sets a member's priority. */
    record SetPriority(NodeId node, int priority) implements MembershipChange {}

    /** The node that the change affects. */
    NodeId node();
}
