package io.quorate.consensus.log.shared;

import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.log.ValidatedChange;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** This node's proposals, in order. Any thread may add proposals; only the shared log's thread removes batches. */
final class ProposalQueue {

    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int MAX_BATCH_CHANGES = 200;
    private static final int MAX_BATCH_BYTES = 512 * 1024;

    /**
     * A change that waits to be written.
     *
     * @param epoch set if this node proposed as the leader; the change is then written in that epoch or not at all
     * @param isClaimed set by whichever takes the change first: the log's thread, which sends it to the backend, or
     * the timeout handler. A change that has timed out is therefore not sent afterwards
     */
    record Proposal(
            ValidatedChange validatedChange,
            Optional<RequestId> requestId,
            OptionalLong epoch,
            AtomicBoolean isClaimed,
            CompletableFuture<Bytes> result) {}

    private final Deque<Proposal> proposals = new ConcurrentLinkedDeque<>();

    CompletionStage<Bytes> add(ValidatedChange validatedChange, Optional<RequestId> requestId, OptionalLong epoch) {
        Proposal proposal =
                new Proposal(validatedChange, requestId, epoch, new AtomicBoolean(), new CompletableFuture<>());
        proposals.add(proposal);
        return proposal.result()
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException ? handleTimeout(proposal, failure) : failure));
    }

    private RuntimeException handleTimeout(Proposal proposal, Throwable timeout) {
        String message = "the change was not committed within " + TIMEOUT.toSeconds()
                + " s; check the backend database and the leader";
        proposals.removeIf(queuedProposal -> queuedProposal.result().isDone());
        return proposal.isClaimed().getAndSet(true)
                ? new OutcomeUnknown(message, timeout)
                : new LogUnavailable(message);
    }

    /**
     * Removes and returns the next batch of proposals.
     *
     * @param epoch the epoch in which the batch will be written
     */
    List<Proposal> take(long epoch) {
        List<Proposal> batch = new ArrayList<>();
        long bytes = 0;
        for (Proposal next = proposals.poll(); next != null; next = proposals.poll()) {
            bytes += next.validatedChange().encoded().size();
            if (batch.size() == MAX_BATCH_CHANGES || (!batch.isEmpty() && bytes > MAX_BATCH_BYTES)) {
                proposals.addFirst(next);
                break;
            }
            if (next.epoch().orElse(epoch) != epoch) {
                next.result()
                        .completeExceptionally(
                                new LogUnavailable("leadership changed before the change was written; retry"));
            } else if (!next.result().isDone() && !next.isClaimed().getAndSet(true)) {
                batch.add(next);
            }
        }
        return batch;
    }

    /** Returns a batch to the front of the queue. Use only for a batch that certainly was not written. */
    void putBack(List<Proposal> batch) {
        for (int i = batch.size() - 1; i >= 0; i--) {
            batch.get(i).isClaimed().set(false);
            proposals.addFirst(batch.get(i));
        }
    }

    /** Fails a batch that may have been written, reporting that its outcome is unknown. */
    static void abandon(List<Proposal> batch, RuntimeException cause) {
        batch.forEach(proposal -> proposal.result()
                .completeExceptionally(
                        new OutcomeUnknown("the backend did not confirm the change: " + cause.getMessage(), cause)));
    }

    void rejectAll(String reason) {
        for (Proposal next = proposals.poll(); next != null; next = proposals.poll()) {
            next.result().completeExceptionally(new LogUnavailable(reason));
        }
    }

    int size() {
        return proposals.size();
    }
}
