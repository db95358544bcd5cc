package io.quorate.raft.core;

import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.Member;
import io.quorate.raft.core.membership.MembershipChange;
import io.quorate.raft.core.membership.MembershipChange.AddLearner;
import io.quorate.raft.core.membership.MembershipChange.Bind;
import io.quorate.raft.core.membership.MembershipChange.Prefer;
import io.quorate.raft.core.membership.MembershipChange.Promote;
import io.quorate.raft.core.membership.MembershipChange.Relabel;
import io.quorate.raft.core.membership.MembershipChange.Remove;
import io.quorate.raft.core.membership.MembershipChange.Replace;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.membership.Suffrage;
import java.util.Optional;

/** Computes the configuration that a membership change leads to, or the reason to refuse it (thesis §4.1, §4.2). */
final class ChangeRules {

    private ChangeRules() {}

    sealed interface Plan {}

    record Next(Configuration configuration) implements Plan {}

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
        Configuration current = step.state.configuration().orElseThrow();
        Optional<Member> existing = current.member(change.node());
        if (change instanceof AddLearner add) {
            return existing.isEmpty()
                    ? new Next(current.with(add.learner().with(Suffrage.LEARNER)))
                    : new Refusal(change.node() + " is a member already; replace it if its storage has changed");
        }
        if (existing.isEmpty()) {
            return new Refusal(change.node() + " is not a member");
        }
        Member member = existing.get();
        if (change instanceof Promote) {
            return promote(step, current, member);
        }
        if (change instanceof Remove) {
            return remove(step, current, member);
        }
        if (change instanceof Replace replace) {
            return replace(step, current, member, replace);
        }
        if (change instanceof Bind bind) {
            return member.incarnation().isEmpty()
                    ? new Next(current.with(member.with(bind.incarnation())))
                    : new Refusal(
                            change.node() + " already has a storage identity; replace it if its storage has changed");
        }
        if (change instanceof Relabel relabel) {
            return new Next(current.with(member.withLabels(relabel.labels())));
        }
        return new Next(current.with(member.withPriority(((Prefer) change).priority())));
    }

    private static Plan promote(Step step, Configuration current, Member member) {
        if (member.isVoter()) {
            return new Refusal(member.id() + " is a voter already");
        }
        Progress progress = step.leaderState().peers.get(member.id());
        if (progress == null || !progress.isAdmittedAs(member) || !isActive(step, member)) {
            return new Refusal(member.id() + " has not responded within an election timeout");
        }
        if (!progress.catchUp.isCaughtUp(step.now, step.raftTimeouts.election())) {
            return new Refusal(member.id() + " has not caught up: it has " + progress.match + " of "
                    + step.state.log().lastIndex() + " entries");
        }
        return requireActiveMajority(step, current.with(member.with(Suffrage.VOTER)));
    }

    private static Plan remove(Step step, Configuration current, Member member) {
        Configuration next = current.without(member.id());
        if (next.voters().isEmpty()) {
            return new Refusal(member.id() + " is the last voter");
        }
        return member.isVoter() ? requireActiveMajority(step, next) : new Next(next);
    }

    /**
     * Plans the replacement of a member's incarnation (storage identity). The new incarnation starts as a learner, so
     * replacing a voter has the same effect on the quorum as removing it.
     */
    private static Plan replace(Step step, Configuration current, Member member, Replace change) {
        if (member.incarnation().equals(Optional.of(change.incarnation()))) {
            return new Refusal(member.id() + " already has that storage identity");
        }
        if (member.id().equals(step.self)) {
            return new Refusal("the leader's storage identity cannot be replaced");
        }
        Configuration next = current.with(member.with(change.incarnation()).with(Suffrage.LEARNER));
        if (next.voters().isEmpty()) {
            return new Refusal(member.id() + " is the last voter");
        }
        return member.isVoter() ? requireActiveMajority(step, next) : new Next(next);
    }

    /**
     * Refuses a change that would leave no reachable majority. The refusal is temporary on a new leader, which has not
     * heard from every member yet.
     */
    private static Plan requireActiveMajority(Step step, Configuration next) {
        if (next.isMajority(member -> isActive(step, member))) {
            return new Next(next);
        }
        boolean isNewLeader = step.now - step.leaderState().electedAt < step.raftTimeouts.election();
        return new Refusal(
                "after the change, only "
                        + next.voters().stream()
                                .filter(m -> isActive(step, m))
                                .map(Member::id)
                                .map(NodeId::text)
                                .toList()
                        + " of " + next.voters().size() + " voters would be reachable",
                isNewLeader);
    }

    private static boolean isActive(Step step, Member member) {
        Progress progress = step.leaderState().peers.get(member.id());
        return step.isSelf(member)
                || (progress != null
                        && progress.isAdmittedAs(member)
                        && progress.heardWithin(step.raftTimeouts.election(), step.now));
    }
}
