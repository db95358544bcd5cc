package io.quorate.raft.core;

import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.message.ReadIndexRequest;
import io.quorate.raft.core.message.ReadIndexResponse;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Requests the index of a linearizable read from the leader, and retries if necessary (thesis §6.4). */
final class ForwardedReads {

    /** The read timeout in election timeouts; usually long enough for a new leader to be elected and respond. */
    private static final int TIMEOUT_FACTOR = 3;

    private ForwardedReads() {}

    static void onReadIndex(Step step, long context) {
        MutableState state = step.state;
        if (state.leader.isEmpty()) {
            refuse(step, context, "no leader is known");
        } else if (state.forwardedReads.size() >= step.settings.maxPendingProposals()) {
            refuse(step, context, state.forwardedReads.size() + " reads are already waiting");
        } else {
            state.forwardedReads.put(
                    context, new ForwardedRead(step.now, step.now + TIMEOUT_FACTOR * step.raftTimeouts.election()));
            ask(step, state.leader.get(), context);
        }
    }

    /**
     * Handles the leader's response. The leader confirmed a granted index after the request was made, so the index is
     * valid even if the leader has changed since. A refused request is retried on a later tick.
     */
    static void onResponse(Step step, ReadIndexResponse response) {
        long context = response.context() - step.state.readContextOffset;
        if (response.granted() && step.state.forwardedReads.remove(context) != null) {
            step.out.reads.add(new Output.ReadAnswer.Granted(context, response.index()));
        }
    }

    static void onTick(Step step) {
        for (Map.Entry<Long, ForwardedRead> pending : new TreeMap<>(step.state.forwardedReads).entrySet()) {
            long context = pending.getKey();
            ForwardedRead read = pending.getValue();
            if (step.now - read.expiresAt() >= 0) {
                step.state.forwardedReads.remove(context);
                refuse(
                        step,
                        context,
                        "no leader has answered within "
                                + Duration.ofNanos(TIMEOUT_FACTOR * step.raftTimeouts.election())
                                        .toMillis() + " ms");
            } else if (step.isLeader()) {
                step.state.forwardedReads.remove(context);
                Reads.onReadIndex(step, context);
            } else if (step.now - read.askedAt() >= 2 * step.raftTimeouts.heartbeat()
                    && step.state.leader.isPresent()) {
                step.state.forwardedReads.put(context, new ForwardedRead(step.now, read.expiresAt()));
                ask(step, step.state.leader.get(), context);
            }
        }
    }

    private static void ask(Step step, NodeId leader, long context) {
        step.out.sendNow(leader, new ReadIndexRequest(step.state.term(), step.state.readContextOffset + context));
    }

    private static void refuse(Step step, long context, String reason) {
        step.out.reads.add(new Output.ReadAnswer.Refused(context, reason));
    }
}
