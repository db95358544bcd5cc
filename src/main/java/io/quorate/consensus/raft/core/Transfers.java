package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.TimeoutNow;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Leadership transfer (thesis §3.10). The leader stops accepting commands, and sends {@code TimeoutNow} once the target
 * has the whole log. The transfer is cancelled after an election timeout.
 */
final class Transfers {

    /** How many election timeouts a leader waits before each check for a voter with a higher priority. */
    static final int PRIORITY_CHECK_ELECTION_TIMEOUTS = 10;

    /**
     * A transfer stays valid for this many heartbeat rounds, far more than can start in one election timeout. To cancel
     * the transfer, the leader skips past these rounds.
     */
    private static final long RESERVED_ROUNDS = 1 << 20;

    private Transfers() {}

    /** Handles a transfer request. If the target is already the leader, the request succeeds at once. */
    static void onTransfer(Step step, Input.Transfer request) {
        if (step.isLeader() && step.state.transfer.isEmpty() && request.to().equals(Optional.of(step.self))) {
            step.out.leadershipTransferAnswers.add(new Output.TransferAnswer.Done(request.requestNumber(), step.self));
            return;
        }
        Optional<NodeId> target = request.to()
                .or(() -> TransferTargets.mostAdvancedVoter(step))
                .filter(id -> TransferTargets.isEligible(step, id));
        if (!step.isLeader()) {
            step.out.leadershipTransferAnswers.add(
                    new Output.TransferAnswer.Failed(request.requestNumber(), step.notLeaderReason()));
        } else if (step.state.transfer.isPresent()) {
            refuse(
                    step,
                    request.requestNumber(),
                    "leadership is already being transferred to "
                            + step.state.transfer.get().target());
        } else if (target.isEmpty()) {
            refuse(
                    step,
                    request.requestNumber(),
                    request.to()
                            .map(id -> TransferTargets.ineligibleReason(step, id))
                            .orElse("no other voter is reachable"));
        } else {
            begin(step, Optional.of(request.requestNumber()), target.get(), /* stepsDownOnFailure= */ false);
        }
    }

    private static void refuse(Step step, long requestNumber, String reason) {
        step.out.leadershipTransferAnswers.add(new Output.TransferAnswer.Refused(requestNumber, reason));
    }

    /** Stops this node from leading for a while. A leader transfers leadership, or steps down if there is no target. */
    static void onAbstain(Step step, long durationNanos) {
        MutableState state = step.state;
        state.abstainUntil = OptionalLong.of(step.now + durationNanos);
        if (!step.isLeader()) {
            return;
        }
        Optional<NodeId> target = TransferTargets.mostAdvancedVoter(step);
        if (state.transfer.isPresent()) {
            state.transfer = state.transfer.map(Transfer::withStepDown);
        } else if (target.isPresent()) {
            begin(step, Optional.empty(), target.get(), /* stepsDownOnFailure= */ true);
        } else {
            Roles.stepDown(step, "this node is declining leadership");
        }
    }

    /** Sends {@code TimeoutNow} once the target has the last entry. */
    static void sendTimeoutNowIfCaughtUp(Step step) {
        MutableState state = step.state;
        if (!step.isLeader() || state.transfer.isEmpty() || isTimeoutNowSent(state)) {
            return;
        }
        Progress target = step.leaderState().peers.get(state.transfer.get().target());
        if (target != null && target.matchIndex == state.log().lastIndex()) {
            step.leaderState().heartbeatRounds.invalidateLease();
            state.transfer = state.transfer.map(transfer -> transfer.withLastValidRound(
                    step.leaderState().heartbeatRounds.current() + RESERVED_ROUNDS));
            sendTimeoutNow(step);
        }
    }

    static void onTick(Step step) {
        MutableState state = step.state;
        if (state.transfer.isEmpty()) {
            transferByPriority(step);
        } else if (step.now - state.transfer.get().deadline() >= 0) {
            onDeadline(step, state.transfer.get());
        }
    }

    /** Repeats {@code TimeoutNow}, which may have been lost. */
    static void onHeartbeat(Step step) {
        if (isTimeoutNowSent(step.state)) {
            sendTimeoutNow(step);
        }
    }

    /** Runs at the end of each step, and ends the transfer once the leader of a later term is known. */
    static void finishIfLeaderElected(Step step) {
        MutableState state = step.state;
        Optional<Transfer> finishedTransfer =
                state.transfer.filter(transfer -> state.term() > transfer.term() && state.leader.isPresent());
        finishedTransfer
                .flatMap(Transfer::requestNumber)
                .ifPresent(requestNumber -> step.out.leadershipTransferAnswers.add(outcome(step, requestNumber)));
        if (finishedTransfer.isPresent()) {
            state.transfer = Optional.empty();
        }
    }

    /**
     * Whether this leader has sent {@code TimeoutNow}. From then on, voters may elect another node even though they
     * still receive this leader's heartbeats.
     */
    static boolean isTimeoutNowSent(MutableState state) {
        return state.role == Role.LEADER
                && state.transfer
                        .filter(transfer -> transfer.term() == state.term()
                                && transfer.lastValidRound().isPresent())
                        .isPresent();
    }

    /**
     * A removed leader asks the most up-to-date voter to campaign at once, so that the cluster need not wait for an
     * election timeout.
     */
    static void handOverAfterRemoval(Step step) {
        long round = step.leaderState().heartbeatRounds.current();
        TransferTargets.mostAdvancedVoter(step)
                .ifPresent(
                        target -> step.out.sendNow(target, new TimeoutNow(step.state.term(), round + RESERVED_ROUNDS)));
    }

    private static void begin(Step step, Optional<Long> requestNumber, NodeId target, boolean stepsDownOnFailure) {
        step.state.transfer = Optional.of(new Transfer(
                requestNumber,
                step.state.term(),
                target,
                step.now + step.raftTimeouts.election(),
                OptionalLong.empty(),
                stepsDownOnFailure));
        sendTimeoutNowIfCaughtUp(step);
    }

    private static void sendTimeoutNow(Step step) {
        Transfer transfer = step.state.transfer.orElseThrow();
        step.out.sendNow(
                transfer.target(),
                new TimeoutNow(step.state.term(), transfer.lastValidRound().orElseThrow()));
    }

    private static void onDeadline(Step step, Transfer transfer) {
        MutableState state = step.state;
        boolean isLeader = step.isLeader() && state.term() == transfer.term();
        if (!isLeader && step.now - transfer.deadline() < 2 * step.raftTimeouts.election()) {
            return;
        }
        state.transfer = Optional.empty();
        transfer.requestNumber()
                .ifPresent(requestNumber -> refuse(
                        step, requestNumber, transfer.target() + " did not take over within an election timeout"));
        if (!isLeader) {
            return;
        }
        if (transfer.stepsDownOnFailure()) {
            Roles.stepDown(step, "this node is declining leadership");
        } else {
            cancel(step, transfer);
        }
    }

    /**
     * Cancels the transfer and stays the leader. The leader skips past the heartbeat rounds in which the transfer is
     * valid, so that its next heartbeat tells the voters of the cancellation.
     */
    private static void cancel(Step step, Transfer transfer) {
        LeaderState leaderState = step.leaderState();
        leaderState.nextPriorityCheckAt =
                step.now + 10 * PRIORITY_CHECK_ELECTION_TIMEOUTS * step.raftTimeouts.election();
        transfer.lastValidRound().ifPresent(leaderState.heartbeatRounds::skipTo);
        Heartbeats.startRound(step);
        step.state.latestLeaderRound = LatestLeaderRound.of(step.state.term(), leaderState.heartbeatRounds.current());
    }

    private static Output.TransferAnswer outcome(Step step, long requestNumber) {
        NodeId leader = step.state.leader.orElseThrow();
        return leader.equals(step.self)
                ? new Output.TransferAnswer.Failed(requestNumber, "this node was elected again")
                : new Output.TransferAnswer.Done(requestNumber, leader);
    }

    /**
     * Periodically transfers leadership to a caught-up voter with a higher priority. Safety does not depend on this.
     */
    private static void transferByPriority(Step step) {
        if (!step.isLeader() || step.now - step.leaderState().nextPriorityCheckAt < 0) {
            return;
        }
        step.leaderState().nextPriorityCheckAt =
                step.now + PRIORITY_CHECK_ELECTION_TIMEOUTS * step.raftTimeouts.election();
        if (step.leaderState().pendingChange.isEmpty()
                && step.state.commitIndex >= step.leaderState().firstIndexOfTerm) {
            TransferTargets.preferredVoter(step)
                    .ifPresent(id -> begin(step, Optional.empty(), id, /* stepsDownOnFailure= */ false));
        }
    }
}
