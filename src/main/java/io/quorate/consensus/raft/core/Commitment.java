package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.Member;

/** Advances the commit index (§5.3, §5.4.2). */
final class Commitment {

    private Commitment() {}

    /**
     * On the leader, commits the highest entry of its own term that a majority has on disk, and with it all earlier
     * entries.
     */
    static void advance(Step step) {
        if (!step.isLeader()) {
            return;
        }
        MutableState state = step.state;
        long majorityIndex =
                Quorums.majorityValue(state.configuration().orElseThrow(), member -> durableIndex(step, member));
        if (majorityIndex > state.commitIndex && state.log().matches(majorityIndex, state.term())) {
            state.commitIndex = majorityIndex;
            MembershipChanges.onCommit(step);
        }
    }

    /**
     * On a follower, adopts the leader's commit index. The caller must cap it at the last entry known to match the
     * leader's log.
     */
    static void updateFromLeader(Step step, long index) {
        step.state.commitIndex = Math.max(step.state.commitIndex, index);
    }

    /**
     * The last index that the member has on disk. The leader's own entries also count only once on disk (thesis
     * §10.2.1).
     */
    private static long durableIndex(Step step, Member member) {
        if (step.isSelf(member)) {
            return step.state.durability.index();
        }
        Progress progress = step.leaderState().peers.get(member.id());
        return progress != null && progress.isAdmittedAs(member) ? progress.matchIndex : 0;
    }
}
