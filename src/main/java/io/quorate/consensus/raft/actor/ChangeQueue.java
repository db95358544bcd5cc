package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Queues membership changes in request order. The Raft core makes one change at a time, and the leader also starts
 * changes automatically, so a request that arrives during another change is retried instead of failing. For the
 * {@link RaftActor}'s thread only.
 */
final class ChangeQueue {

    /**
     * How long a change waits for the previous change to commit. If the previous change takes longer than this, it is
     * blocked by unreachable nodes.
     */
    static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private record QueuedChange(MembershipChange change, long deadlineNanos) {}

    private final Map<Long, QueuedChange> queuedChanges = new LinkedHashMap<>();

    /** Queues the change and returns the input to pass to the core. */
    Input.ChangeMembership add(long requestNumber, MembershipChange change, long nowNanos) {
        queuedChanges.put(requestNumber, new QueuedChange(change, nowNanos + MAX_WAIT.toNanos()));
        return new Input.ChangeMembership(requestNumber, change);
    }

    /**
     * Whether to retry the change: true if the core answered {@code Deferred} and the change's deadline has not passed.
     * Otherwise the change is removed from the queue.
     */
    boolean shouldRetry(Output.ChangeAnswer answer, long nowNanos) {
        QueuedChange queuedChange = queuedChanges.get(answer.requestNumber());
        boolean isRetryable = answer instanceof Output.ChangeAnswer.Deferred
                && queuedChange != null
                && nowNanos - queuedChange.deadlineNanos < 0;
        if (!isRetryable) {
            queuedChanges.remove(answer.requestNumber());
        }
        return isRetryable;
    }

    List<Input.ChangeMembership> retries() {
        return queuedChanges.entrySet().stream()
                .map(entry -> new Input.ChangeMembership(
                        entry.getKey(), entry.getValue().change()))
                .toList();
    }
}
