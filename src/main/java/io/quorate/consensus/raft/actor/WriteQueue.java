package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.log.Write;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Batches writes to the Raft log: writes that arrive while one batch is being written form the next batch. Also holds
 * back each vote or acknowledgement until the writes of its step are durable. A token is the increasing number
 * that identifies the writes of one step of the Raft core. Not thread-safe.
 */
final class WriteQueue {

    /**
     * A batch is closed once it reaches this many entries or {@link #MAX_BYTES}. A single larger write is not split.
     */
    private static final int MAX_ENTRIES = 4096;

    private static final long MAX_BYTES = 4 * 1024 * 1024;

    /**
     * A write that takes this long has hung. The timeout is checked here because the journal's own timeout cannot fire
     * while the journal's thread hangs.
     */
    private static final long HANG_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int HANG_TIMEOUT_TICKS = 100;

    /** Writes that are stored atomically and acknowledged with the token. */
    record Batch(long token, List<Write> writes) {}

    private record StepWrites(long token, List<Write> writes) {}

    private record DeferredMessage(long token, Output.Outbound message) {}

    private final Deque<StepWrites> queuedSteps = new ArrayDeque<>();
    private final Deque<DeferredMessage> deferredMessages = new ArrayDeque<>();
    private long persistedToken;
    private boolean isWriting;
    private long writingSinceNanos;
    private int ticksWhileWriting;

    /** Queues a step's writes and the messages that must wait for them. */
    void add(Output output) {
        if (output.token() > persistedToken) {
            StepWrites lastStep = queuedSteps.peekLast();
            if (!output.writes().isEmpty() || lastStep == null || lastStep.token() < output.token()) {
                queuedSteps.add(new StepWrites(output.token(), output.writes()));
            }
        } else if (!output.writes().isEmpty()) {
            throw new IllegalStateException("cannot add writes to batch " + output.token() + ": it is already on disk");
        }
        for (Output.Outbound message : output.sendAfterPersist()) {
            deferredMessages.add(new DeferredMessage(output.token(), message));
        }
    }

    /**
     * The next batch; empty while a batch is being written or nothing is queued. A batch without writes needs no disk
     * access.
     */
    Optional<Batch> nextBatch(long nowNanos) {
        if (isWriting || queuedSteps.isEmpty()) {
            return Optional.empty();
        }
        List<Write> writes = new ArrayList<>();
        long token = persistedToken;
        long bytes = 0;
        long entries = 0;
        while (!queuedSteps.isEmpty() && bytes < MAX_BYTES && entries < MAX_ENTRIES) {
            StepWrites step = queuedSteps.remove();
            token = Math.max(token, step.token());
            writes.addAll(step.writes());
            for (Write write : step.writes()) {
                if (write instanceof Write.Splice splice) {
                    entries += splice.entries().size();
                    bytes += splice.entries().stream()
                            .mapToLong(e -> e.sizeBytes())
                            .sum();
                }
            }
        }
        isWriting = true;
        writingSinceNanos = nowNanos;
        ticksWhileWriting = 0;
        return Optional.of(new Batch(token, writes));
    }

    /**
     * Whether the current batch has taken so long that the disk is considered failed. Call on every tick. Ticks are
     * counted as well as time, so that a paused process is not mistaken for a hung disk.
     */
    boolean isHung(long nowNanos) {
        return isWriting
                && ++ticksWhileWriting >= HANG_TIMEOUT_TICKS
                && nowNanos - writingSinceNanos > HANG_TIMEOUT_NANOS;
    }

    /** Records that a batch is on disk, and returns the messages that may now be sent. */
    List<Output.Outbound> onWritten(long token) {
        isWriting = false;
        persistedToken = token;
        return releaseMessages();
    }

    /** Removes and returns the deferred messages whose writes are durable. */
    List<Output.Outbound> releaseMessages() {
        List<Output.Outbound> sendableMessages = new ArrayList<>();
        while (!deferredMessages.isEmpty() && deferredMessages.element().token() <= persistedToken) {
            sendableMessages.add(deferredMessages.remove().message());
        }
        return sendableMessages;
    }
}
