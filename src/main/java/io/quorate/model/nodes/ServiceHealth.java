package io.quorate.model.nodes;

import java.util.List;
import java.util.Optional;

/**
 * The health of all nodes, as the local node knows it.
 *
 * @param needsMajority whether a leader needs a majority of the voters: true for Raft, and false for a single node or
 *     for nodes that share a backend database
 */
public record ServiceHealth(List<MemberHealth> members, boolean needsMajority) {

    /** A single node that passes every check. */
    public static final ServiceHealth SINGLE =
            new ServiceHealth(List.of(new MemberHealth("", true, true, true, true, Optional.of(List.of()))), false);

    public ServiceHealth {
        members = List.copyOf(members);
    }

    /** The problems of the local node. */
    public List<HealthProblem> problems() {
        return members.stream()
                .filter(MemberHealth::isSelf)
                .findFirst()
                .map(MemberHealth::knownProblems)
                .orElse(List.of());
    }

    public Optional<MemberHealth> member(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    public Optional<MemberHealth> leader() {
        return members.stream().filter(MemberHealth::isLeader).findFirst();
    }

    public int voterCount() {
        return (int) members.stream().filter(MemberHealth::isVoter).count();
    }

    /** The number of nodes that could run a failover as the leader. */
    public int failoverCapableNodeCount() {
        return (int) members.stream().filter(MemberHealth::canFailOver).count();
    }

    public boolean canFailOver() {
        return spareNodeCount() >= 0;
    }

    /** How many more nodes may fail, whichever they are, before no failover is possible. */
    public int survivableFailures() {
        return Math.max(0, spareNodeCount());
    }

    private int spareNodeCount() {
        int healthyVoters =
                (int) members.stream().filter(MemberHealth::countsForQuorum).count();
        int quorum = needsMajority ? voterCount() / 2 + 1 : 1;
        return Math.min(healthyVoters - quorum, failoverCapableNodeCount() - 1);
    }
}
