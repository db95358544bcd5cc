package io.quorate.consensus.raft.core.membership;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One node of a Raft cluster.
 *
 * @param incarnation the storage identity that the cluster has admitted for this node; empty until the node first
 *     contacts the cluster. While it is empty, a voter still raises the number of votes needed for a majority, but its
 *     own votes and acknowledgements are ignored
 * @param priority 0 to 100, set by the operator. A leader transfers leadership to a caught-up voter with a higher
 *     priority. Priorities do not affect safety and never delay an election
 * @param labels values that the core does not read, such as addresses and the data center
 */
public record Member(
        NodeId id,
        Optional<Incarnation> incarnation,
        Suffrage suffrage,
        int priority,
        SortedMap<String, String> labels) {

    public Member {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        if (priority < 0 || priority > 100) {
            throw new IllegalArgumentException("priority of " + id + " is " + priority + "; expected 0 to 100");
        }
    }

    public boolean isVoter() {
        return suffrage == Suffrage.VOTER;
    }

    /** Whether this member is the given node and the given incarnation is the admitted one. */
    public boolean hasIdentity(NodeId node, Incarnation nodeIncarnation) {
        return id.equals(node) && incarnation.filter(nodeIncarnation::equals).isPresent();
    }

    public Member with(Suffrage newSuffrage) {
        return new Member(id, incarnation, newSuffrage, priority, labels);
    }

    public Member with(Incarnation newIncarnation) {
        return new Member(id, Optional.of(newIncarnation), suffrage, priority, labels);
    }

    public Member withPriority(int newPriority) {
        return new Member(id, incarnation, suffrage, newPriority, labels);
    }

    public Member withLabels(SortedMap<String, String> newLabels) {
        return new Member(id, incarnation, suffrage, priority, newLabels);
    }
}
