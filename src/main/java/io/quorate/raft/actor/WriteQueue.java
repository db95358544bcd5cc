package io.quorate.raft.actor;

import io.quorate.raft.core.Output;
import io.quorate.raft.core.log.Write;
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

    private record Step(long token, List<Write> writes) {}

    private record Held(long token, Output.Outbound message) {}

    private final Deque<Step> waiting = new ArrayDeque<>();
    private final Deque<Held> held = new ArrayDeque<>();
    private long persisted;
    private boolean writing;
    private long writingSinceNanos;
    private int ticksWhileWriting;

    /** Queues a step's writes and the messages that must wait for them. */
    void add(Output output) {
        if (output.token() > persisted) {
            Step last = waiting.peekLast();
            if (!output.writes().isEmpty() || last == null || last.token() < output.token()) {
                waiting.add(new Step(output.token(), output.writes()));
            }
        } else if (!output.writes().isEmpty()) {
            throw new IllegalStateException("cannot add writes to batch " + output.token() + ": it is already on disk");
        }
        for (Output.Outbound message : output.sendAfter()) {
            held.add(new Held(output.token(), message));
        }
    }

    /**
     * The next batch; empty while a batch is being written or nothing is queued. A batch without writes needs no disk
     * access.
     */
    Optional<Batch> next(long nowNanos) {
        if (writing || waiting.isEmpty()) {
            return Optional.empty();
        }
        List<Write> writes = new ArrayList<>();
        long token = persisted;
        long bytes = 0;
        long entries = 0;
        while (!waiting.isEmpty() && bytes < MAX_BYTES && entries < MAX_ENTRIES) {
            Step step = waiting.remove();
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
        writing = true;
        writingSinceNanos = nowNanos;
        ticksWhileWriting = 0;
        return Optional.of(new Batch(token, writes));
    }

    /**
     * Whether the current batch has taken so long that the disk is considered failed. Call on every tick. Ticks are
     * counted as well as time, so that a paused process is not mistaken for a hung disk.
     */
    boolean isHung(long nowNanos) {
        return writing
                && ++ticksWhileWriting >= HANG_TIMEOUT_TICKS
                && nowNanos - writingSinceNanos > HANG_TIMEOUT_NANOS;
    }

    /** Records that a batch is on disk, and returns the messages that may now be sent. */
    List<Output.Outbound> written(long token) {
        writing = false;
        persisted = token;
        return released();
    }

    /** Removes and returns the deferred messages whose writes are durable. */
    List<Output.Outbound> released() {
        List<Output.Outbound> sendable = new ArrayList<>();
        while (!held.isEmpty() && held.element().token() <= persisted) {
            sendable.add(held.remove().message());
        }
        return sendable;
    }
}
