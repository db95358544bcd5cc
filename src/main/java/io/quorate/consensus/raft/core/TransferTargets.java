package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects the target of a leadership transfer: another voter that has responded recently, with the incarnation (storage
 * identity) that the configuration lists for it.
 */
final class TransferTargets {

    private TransferTargets() {}

    /**
     * The voter with the longest log; ties go to the higher priority. A member of {@code avoidedMembers} is returned
     * only if no other voter qualifies. Empty if this node is not the leader.
     */
    static Optional<NodeId> mostAdvancedVoter(Step step) {
        return activeVoters(step)
                .max(Comparator.comparing((Member member) -> !step.state.avoidedMembers.contains(member.id()))
                        .thenComparingLong(member -> progress(step, member).matchIndex)
                        .thenComparingInt(Member::priority))
                .map(Member::id);
    }

    /** The caught-up voter with the highest priority, if that priority is above the leader's own. */
    static Optional<NodeId> preferredVoter(Step step) {
        int ownPriority = step.state
                .configuration()
                .flatMap(configuration -> configuration.member(step.self))
                .map(Member::priority)
                .orElse(0);
        return activeVoters(step)
                .filter(member -> member.priority() > ownPriority && !step.state.avoidedMembers.contains(member.id()))
                .filter(member -> progress(step, member).catchUp.isCaughtUp(step.now, step.raftTimeouts.election()))
                .max(Comparator.comparingInt(Member::priority)
                        .thenComparingLong(member -> progress(step, member).matchIndex))
                .map(Member::id);
    }

    static boolean isEligible(Step step, NodeId id) {
        return eligibleVoters(step).anyMatch(member -> member.id().equals(id));
    }

    static String ineligibleReason(Step step, NodeId id) {
        Optional<Member> member = step.state.configuration().flatMap(configuration -> configuration.member(id));
        if (member.isEmpty()) {
            return id + " is not a member";
        }
        return member.get().isVoter()
                ? id + " has not responded with its registered storage identity"
                : id + " is a learner, which has no vote and cannot lead; promote it first";
    }

    private static Stream<Member> activeVoters(Step step) {
        return eligibleVoters(step)
                .filter(member -> progress(step, member).hasRespondedWithin(step.raftTimeouts.election(), step.now));
    }

    private static Stream<Member> eligibleVoters(Step step) {
        return !step.isLeader()
                ? Stream.empty()
                : step.state.configuration().orElseThrow().voters().stream()
                        .filter(member -> !member.id().equals(step.self))
                        .filter(member -> progress(step, member).isAdmittedAs(member));
    }

    private static Progress progress(Step step, Member member) {
        Progress progress = step.leaderState().peers.get(member.id());
        if (progress == null) {
            throw Invariants.violation(step.state, "the leader has no replication progress for " + member.id());
        }
        return progress;
    }
}
