package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.membership.Configuration;
import java.util.Optional;

/**
 * Changes the membership one node at a time (thesis §4.1). A leader starts a change only after the previous change and
 * an entry of its own term are committed (Ongaro's 2015 note on a bug in single-server changes). A configuration takes
 * effect as soon as it is appended. {@link ChangeRules} validates the change.
 */
final class MembershipChanges {

    private MembershipChanges() {}

    /**
     * Handles a change request. A duplicate of the pending request is ignored, because the original is answered when
     * its change commits.
     */
    static void onChange(Step step, Input.ChangeMembership request) {
        if (isPending(step, request.requestNumber())) {
            return;
        }
        Optional<String> failureReason = failureReason(step);
        if (failureReason.isPresent()) {
            step.out.membershipChangeAnswers.add(new Output.ChangeAnswer.Failed(
                    request.requestNumber(), failureReason.get(), /* isOutcomeUnknown= */ false));
            return;
        }
        Optional<String> deferralReason = deferralReason(step);
        if (deferralReason.isPresent()) {
            defer(step, request.requestNumber(), deferralReason.get());
            return;
        }
        ChangeRules.Plan plan = ChangeRules.plan(step, request.change());
        if (plan instanceof ChangeRules.Refusal refusal) {
            if (refusal.isTemporary()) {
                defer(step, request.requestNumber(), refusal.reason());
            } else {
                refuse(step, request.requestNumber(), refusal.reason());
            }
        } else {
            Configuration newConfiguration = ((ChangeRules.Approval) plan).configuration();
            Entry entry = Roles.append(step, new Entry.Membership(newConfiguration));
            step.leaderState().pendingChange = Optional.of(new PendingChange(request.requestNumber(), entry.index()));
            Replication.addPeers(step);
            Heartbeats.confirmRound(step);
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
        leaderState.pendingChange.ifPresent(
                change -> step.out.membershipChangeAnswers.add(new Output.ChangeAnswer.Done(change.requestNumber())));
        leaderState.pendingChange = Optional.empty();
        Configuration configuration = state.configuration().orElseThrow();
        dropRemovedPeers(step, configuration);
        if (!configuration.isVoter(step.self)) {
            Heartbeats.startRound(step);
            Transfers.handOverAfterRemoval(step);
            Roles.stepDown(step, "this node was removed from the Raft cluster");
        }
    }

    /** Stops tracking removed members, after a best-effort message that tells them that their removal is committed. */
    private static void dropRemovedPeers(Step step, Configuration configuration) {
        step.leaderState().peers.entrySet().removeIf(peer -> {
            boolean isRemoved = configuration.member(peer.getKey()).isEmpty();
            if (isRemoved) {
                Replication.notifyRemovedPeer(step, peer.getKey(), peer.getValue());
            }
            return isRemoved;
        });
    }

    static void failPendingChange(Step step) {
        step.leaderState()
                .pendingChange
                .ifPresent(change -> step.out.membershipChangeAnswers.add(new Output.ChangeAnswer.Failed(
                        change.requestNumber(),
                        "leadership was lost before the change was committed",
                        /* isOutcomeUnknown= */ true)));
        step.leaderState().pendingChange = Optional.empty();
    }

    private static boolean isPending(Step step, long requestNumber) {
        return step.isLeader()
                && step.leaderState()
                        .pendingChange
                        .filter(change -> change.requestNumber() == requestNumber)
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
        if (state.commitIndex < step.leaderState().firstIndexOfTerm) {
            return Optional.of("the leader has not committed an entry in its term yet");
        }
        if (state.configurationIndex() > state.commitIndex) {
            return Optional.of("the previous membership change is not committed yet");
        }
        return Optional.empty();
    }

    private static void defer(Step step, long requestNumber, String reason) {
        step.out.membershipChangeAnswers.add(new Output.ChangeAnswer.Deferred(requestNumber, reason));
    }

    private static void refuse(Step step, long requestNumber, String reason) {
        step.out.membershipChangeAnswers.add(new Output.ChangeAnswer.Refused(requestNumber, reason));
    }
}
