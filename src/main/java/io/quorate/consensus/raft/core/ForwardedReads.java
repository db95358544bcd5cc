package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.ReadIndexRequest;
import io.quorate.consensus.raft.core.message.ReadIndexResponse;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Asks the leader for the log index at which a read is linearizable, and retries if necessary (thesis §6.4). */
final class ForwardedReads {

    /** How many election timeouts a read waits; usually long enough for a new leader to be elected and respond. */
    private static final int READ_WAIT_ELECTION_TIMEOUTS = 3;

    private ForwardedReads() {}

    static void onReadIndex(Step step, long readId) {
        MutableState state = step.state;
        if (state.leader.isEmpty()) {
            refuse(step, readId, "no leader is known");
        } else if (state.forwardedReads.size() >= step.settings.maxPendingProposals()) {
            refuse(step, readId, state.forwardedReads.size() + " reads are already waiting");
        } else {
            state.forwardedReads.put(
                    readId,
                    new ForwardedRead(step.now, step.now + READ_WAIT_ELECTION_TIMEOUTS * step.raftTimeouts.election()));
            sendRequest(step, state.leader.get(), readId);
        }
    }

    /**
     * Handles the leader's response. A granted index is valid even if the leader has changed since, because the sender
     * confirmed its leadership after the request was made. A refused request is retried on a later tick.
     */
    static void onResponse(Step step, ReadIndexResponse response) {
        long readId = response.context() - step.state.readIdOffset;
        if (response.granted() && step.state.forwardedReads.remove(readId) != null) {
            step.out.readAnswers.add(new Output.ReadAnswer.Granted(readId, response.index()));
        }
    }

    static void onTick(Step step) {
        for (Map.Entry<Long, ForwardedRead> entry : new TreeMap<>(step.state.forwardedReads).entrySet()) {
            long readId = entry.getKey();
            ForwardedRead read = entry.getValue();
            if (step.now - read.expiresAt() >= 0) {
                step.state.forwardedReads.remove(readId);
                refuse(
                        step,
                        readId,
                        "no leader has answered within "
                                + Duration.ofNanos(READ_WAIT_ELECTION_TIMEOUTS * step.raftTimeouts.election())
                                        .toMillis()
                                + " ms");
            } else if (step.isLeader()) {
                step.state.forwardedReads.remove(readId);
                Reads.onReadIndex(step, readId);
            } else if (step.now - read.requestedAt() >= 2 * step.raftTimeouts.heartbeat()
                    && step.state.leader.isPresent()) {
                step.state.forwardedReads.put(readId, new ForwardedRead(step.now, read.expiresAt()));
                sendRequest(step, step.state.leader.get(), readId);
            }
        }
    }

    private static void sendRequest(Step step, NodeId leader, long readId) {
        step.out.sendNow(leader, new ReadIndexRequest(step.state.term(), step.state.readIdOffset + readId));
    }

    private static void refuse(Step step, long readId, String reason) {
        step.out.readAnswers.add(new Output.ReadAnswer.Refused(readId, reason));
    }
}
