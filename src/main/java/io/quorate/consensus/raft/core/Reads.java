package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.ReadIndexRequest;
import io.quorate.consensus.raft.core.message.ReadIndexResponse;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Linearizable reads without log entries (thesis §6.4). The leader records its commit index, confirms its leadership
 * with a heartbeat round, and then answers. Reads that arrive during a round share the next round.
 */
final class Reads {

    private Reads() {}

    /** Handles a local read on the leader. {@link ForwardedReads} handles local reads on a follower. */
    static void onReadIndex(Step step, long readId) {
        enqueue(step, Optional.empty(), readId);
    }

    /** Handles a follower's read. The request's {@code context} is the follower's ID for that read. */
    static void onRequest(Step step, NodeId from, ReadIndexRequest request) {
        if (step.isLeader() && request.term() == step.state.term()) {
            enqueue(step, Optional.of(from), request.context());
        } else {
            step.out.sendNow(from, new ReadIndexResponse(step.state.term(), request.context(), false, 0));
        }
    }

    /**
     * Assigns the waiting reads to the new heartbeat round. No read is assigned until an entry of the leader's own term
     * is committed, because until then the leader's commit index may be behind.
     */
    static void onHeartbeatRoundStarted(Step step) {
        LeaderState leaderState = step.leaderState();
        if (step.state.commitIndex >= leaderState.firstIndexOfTerm) {
            leaderState.reads.replaceAll(read -> read.round().isPresent()
                    ? read
                    : read.assignedToRound(leaderState.heartbeatRounds.current(), step.state.commitIndex));
        }
    }

    /**
     * Runs at the end of each step. Answers confirmed reads. If reads are waiting and none of them is assigned to a
     * heartbeat round, starts a new round.
     */
    static void process(Step step) {
        if (!step.isLeader() || step.leaderState().reads.isEmpty()) {
            return;
        }
        answerConfirmed(step);
        LeaderState leaderState = step.leaderState();
        boolean isRoundPending =
                leaderState.reads.stream().anyMatch(read -> read.round().isPresent());
        if (!leaderState.reads.isEmpty() && !isRoundPending && step.state.commitIndex >= leaderState.firstIndexOfTerm) {
            Heartbeats.startRound(step);
            answerConfirmed(step);
        }
    }

    /** Refuses all pending reads when leadership ends. */
    static void refusePendingReads(Step step) {
        for (PendingRead read : step.leaderState().reads) {
            refuse(step, read, "leadership was lost");
        }
        step.leaderState().reads.clear();
    }

    private static void enqueue(Step step, Optional<NodeId> from, long readId) {
        List<PendingRead> reads = step.leaderState().reads;
        PendingRead read = PendingRead.withoutRound(from, readId);
        if (canReadUnderLease(step)) {
            grant(step, read, step.state.commitIndex);
        } else if (reads.size() >= step.settings.maxPendingProposals()) {
            refuse(step, read, reads.size() + " reads are already waiting");
        } else if (from.isEmpty()
                || reads.stream()
                        .noneMatch(queuedRead -> queuedRead.readId() == readId
                                && queuedRead.from().equals(from))) {
            reads.add(read);
        }
    }

    /** Lease reads rely on clock rates, so they must be enabled in the settings (thesis §6.4.1). */
    private static boolean canReadUnderLease(Step step) {
        OptionalLong until = Heartbeats.leaseUntil(step.state, step.raftTimeouts);
        return step.settings.leaseReads() && until.isPresent() && step.now - until.getAsLong() < 0;
    }

    private static void answerConfirmed(Step step) {
        long confirmedRound = step.leaderState().heartbeatRounds.confirmed();
        step.leaderState().reads.removeIf(read -> {
            boolean isConfirmed = read.isConfirmedBy(confirmedRound);
            if (isConfirmed) {
                grant(step, read, read.index());
            }
            return isConfirmed;
        });
    }

    private static void grant(Step step, PendingRead read, long index) {
        if (read.from().isPresent()) {
            step.leaderState().commitIndexAwaitedByFollowers =
                    Math.max(step.leaderState().commitIndexAwaitedByFollowers, index);
            step.out.sendNow(read.from().get(), new ReadIndexResponse(step.state.term(), read.readId(), true, index));
        } else {
            step.out.readAnswers.add(new Output.ReadAnswer.Granted(read.readId(), index));
        }
    }

    private static void refuse(Step step, PendingRead read, String reason) {
        if (read.from().isPresent()) {
            step.out.sendNow(read.from().get(), new ReadIndexResponse(step.state.term(), read.readId(), false, 0));
        } else {
            step.out.readAnswers.add(new Output.ReadAnswer.Refused(read.readId(), reason));
        }
    }
}
