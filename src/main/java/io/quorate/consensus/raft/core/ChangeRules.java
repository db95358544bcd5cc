package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.MembershipChange.AddLearner;
import io.quorate.consensus.raft.core.membership.MembershipChange.BindIncarnation;
import io.quorate.consensus.raft.core.membership.MembershipChange.Promote;
import io.quorate.consensus.raft.core.membership.MembershipChange.Relabel;
import io.quorate.consensus.raft.core.membership.MembershipChange.Remove;
import io.quorate.consensus.raft.core.membership.MembershipChange.ReplaceIncarnation;
import io.quorate.consensus.raft.core.membership.MembershipChange.SetPriority;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import java.util.Optional;

/** Computes the configuration that a membership change leads to, or the reason to refuse it (thesis §4.1, §4.2). */
final class ChangeRules {

    private ChangeRules() {}

    sealed interface Plan {}

    record Approval(Configuration configuration) implements Plan {}

    /**
     * The change is not allowed.
     *
     * @param isTemporary whether a retry may succeed shortly
     */
    record Refusal(String reason, boolean isTemporary) implements Plan {

        Refusal(String reason) {
            this(reason, false);
        }
    }

    static Plan plan(Step step, MembershipChange change) {
        Configuration currentConfiguration = step.state.configuration().orElseThrow();
        Optional<Member> existingMember = currentConfiguration.member(change.node());
        if (change instanceof AddLearner add) {
            return existingMember.isEmpty()
                    ? new Approval(currentConfiguration.with(add.learner().with(Suffrage.LEARNER)))
                    : new Refusal(change.node() + " is a member already; replace it if its storage has changed");
        }
        if (existingMember.isEmpty()) {
            return new Refusal(change.node() + " is not a member");
        }
        Member member = existingMember.get();
        if (change instanceof Promote) {
            return promote(step, currentConfiguration, member);
        }
        if (change instanceof Remove) {
            return remove(step, currentConfiguration, member);
        }
        if (change instanceof ReplaceIncarnation replace) {
            return replace(step, currentConfiguration, member, replace);
        }
        if (change instanceof BindIncarnation bind) {
            return member.incarnation().isEmpty()
                    ? new Approval(currentConfiguration.with(member.with(bind.incarnation())))
                    : new Refusal(
                            change.node() + " already has a storage identity; replace it if its storage has changed");
        }
        if (change instanceof Relabel relabel) {
            return new Approval(currentConfiguration.with(member.withLabels(relabel.labels())));
        }
        return new Approval(currentConfiguration.with(member.withPriority(((SetPriority) change).priority())));
    }

    private static Plan promote(Step step, Configuration currentConfiguration, Member member) {
        if (member.isVoter()) {
            return new Refusal(member.id() + " is a voter already");
        }
        Progress progress = step.leaderState().peers.get(member.id());
        if (progress == null || !progress.isAdmittedAs(member) || !isActive(step, member)) {
            return new Refusal(member.id() + " has not responded within an election timeout");
        }
        if (!progress.catchUp.isCaughtUp(step.now, step.raftTimeouts.election())) {
            return new Refusal(member.id() + " has not caught up: it has replicated " + progress.matchIndex + " of "
                    + step.state.log().lastIndex() + " entries");
        }
        return requireActiveMajority(step, currentConfiguration.with(member.with(Suffrage.VOTER)));
    }

    private static Plan remove(Step step, Configuration currentConfiguration, Member member) {
        Configuration newConfiguration = currentConfiguration.without(member.id());
        if (newConfiguration.voters().isEmpty()) {
            return new Refusal(member.id() + " is the last voter");
        }
        return member.isVoter() ? requireActiveMajority(step, newConfiguration) : new Approval(newConfiguration);
    }

    /**
     * Plans the replacement of a member's incarnation (storage identity). The new incarnation starts as a learner, so
     * replacing a voter has the same effect on the quorum as removing it.
     */
    private static Plan replace(
            Step step, Configuration currentConfiguration, Member member, ReplaceIncarnation change) {
        if (member.incarnation().equals(Optional.of(change.incarnation()))) {
            return new Refusal(member.id() + " already has that storage identity");
        }
        if (member.id().equals(step.self)) {
            return new Refusal("the leader's storage identity cannot be replaced");
        }
        Configuration newConfiguration =
                currentConfiguration.with(member.with(change.incarnation()).with(Suffrage.LEARNER));
        if (newConfiguration.voters().isEmpty()) {
            return new Refusal(member.id() + " is the last voter");
        }
        return member.isVoter() ? requireActiveMajority(step, newConfiguration) : new Approval(newConfiguration);
    }

    /**
     * Refuses a change that would leave no reachable majority. The refusal is temporary on a new leader, which has not
     * heard from every member yet.
     */
    private static Plan requireActiveMajority(Step step, Configuration newConfiguration) {
        if (newConfiguration.isMajority(member -> isActive(step, member))) {
            return new Approval(newConfiguration);
        }
        boolean isNewLeader = step.now - step.leaderState().electedAt < step.raftTimeouts.election();
        return new Refusal(
                "after the change, only "
                        + newConfiguration.voters().stream()
                                .filter(voter -> isActive(step, voter))
                                .map(Member::id)
                                .map(NodeId::text)
                                .toList()
                        + " of " + newConfiguration.voters().size() + " voters would be reachable",
                isNewLeader);
    }

    private static boolean isActive(Step step, Member member) {
        Progress progress = step.leaderState().peers.get(member.id());
        return step.isSelf(member)
                || (progress != null
                        && progress.isAdmittedAs(member)
                        && progress.hasRespondedWithin(step.raftTimeouts.election(), step.now));
    }
}
