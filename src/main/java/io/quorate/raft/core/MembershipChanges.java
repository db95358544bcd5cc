package io.quorate.raft.core;

import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.membership.Configuration;
import java.util.Optional;

/**
 * Changes the membership one node at a time (thesis §4.1). A leader starts a change only after the previous change and
 * an entry of its own term are committed (Ongaro's 2015 note on a bug in single-server changes). A configuration takes
 * effect as soon as it is appended. {@link ChangeRules} validates the change.
 */
final class MembershipChanges {

    private MembershipChanges() {}

    /**
     * A repeated request with the number of the pending change is ignored; the answer follows when that change commits.
     */
    static void onChange(Step step, Input.ChangeMembership request) {
        if (isPending(step, request.number())) {
            return;
        }
        Optional<String> obstacle = failureReason(step);
        if (obstacle.isPresent()) {
            step.out.changes.add(new Output.ChangeAnswer.Failed(request.number(), obstacle.get(), false));
            return;
        }
        Optional<String> blocker = deferralReason(step);
        if (blocker.isPresent()) {
            defer(step, request.number(), blocker.get());
            return;
        }
        ChangeRules.Plan plan = ChangeRules.plan(step, request.change());
        if (plan instanceof ChangeRules.Refusal refusal) {
            if (refusal.isTemporary()) {
                defer(step, request.number(), refusal.reason());
            } else {
                refuse(step, request.number(), refusal.reason());
            }
        } else {
            Configuration next = ((ChangeRules.Next) plan).configuration();
            Entry entry = Roles.append(step, new Entry.Membership(next));
            step.leaderState().change = Optional.of(new PendingChange(request.number(), entry.index()));
            Replication.addPeers(step);
            Heartbeats.confirm(step);
            Commitment.advance(step);
        }
    }

    /**
     * Called when the commit index advances. Completes the pending change if the current configuration is now
     * committed.
     */
    static void onCommit(Step step) {
        MutableState state = step.state;
        LeaderState leaderState = step.leaderState();
        if (state.configurationIndex() > state.commitIndex) {
            return;
        }
        leaderState.change.ifPresent(change -> step.out.changes.add(new Output.ChangeAnswer.Done(change.number())));
        leaderState.change = Optional.empty();
        Configuration configuration = state.configuration().orElseThrow();
        dismissPeers(step, configuration);
        if (!configuration.isVoter(step.self)) {
            Heartbeats.startRound(step);
            Transfers.handOverAfterRemoval(step);
            Roles.stepDown(step, "this node was removed from the Raft cluster");
        }
    }

    /** Stops tracking removed members, after a best-effort message that tells them that their removal is committed. */
    private static void dismissPeers(Step step, Configuration configuration) {
        step.leaderState().peers.entrySet().removeIf(peer -> {
            boolean isRemoved = configuration.member(peer.getKey()).isEmpty();
            if (isRemoved) {
                Replication.dismiss(step, peer.getKey(), peer.getValue());
            }
            return isRemoved;
        });
    }

    static void abandon(Step step) {
        step.leaderState()
                .change
                .ifPresent(change -> step.out.changes.add(new Output.ChangeAnswer.Failed(
                        change.number(), "leadership was lost before the change was committed", true)));
        step.leaderState().change = Optional.empty();
    }

    private static boolean isPending(Step step, long number) {
        return step.isLeader()
                && step.leaderState()
                        .change
                        .filter(change -> change.number() == number)
                        .isPresent();
    }

    private static Optional<String> failureReason(Step step) {
        if (!step.isLeader()) {
            return Optional.of(step.notLeaderReason());
        }
        return step.state.transfer.isPresent() ? Optional.of("leadership is being transferred") : Optional.empty();
    }

    private static Optional<String> deferralReason(Step step) {
        MutableState state = step.state;
        if (state.commitIndex < step.leaderState().firstIndex) {
            return Optional.of("the leader has not committed an entry in its term yet");
        }
        if (state.configurationIndex() > state.commitIndex) {
            return Optional.of("the previous membership change is not committed yet");
        }
        return Optional.empty();
    }

    private static void defer(Step step, long number, String reason) {
        step.out.changes.add(new Output.ChangeAnswer.NotYet(number, reason));
    }

    private static void refuse(Step step, long number, String reason) {
        step.out.changes.add(new Output.ChangeAnswer.Refused(number, reason));
    }
}
