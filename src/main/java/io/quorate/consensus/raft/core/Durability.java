package io.quorate.consensus.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks how much of the log is on this node's disk. Each batch of writes has an increasing number, its token, which
 * the caller reports once the batch is on disk. Truncating the log lowers the last index of each pending batch,
 * so that a late report cannot mark an overwritten entry as durable (the ABA problem).
 */
final class Durability {

    private record PendingWrite(long token, long lastIndex) {}

    private long index;
    private long persistedToken;
    private long termWriteToken;
    private final Deque<PendingWrite> inFlight;

    Durability(long index) {
        this(index, 0, 0, new ArrayDeque<>());
    }

    private Durability(long index, long persistedToken, long termWriteToken, Deque<PendingWrite> inFlight) {
        this.index = index;
        this.persistedToken = persistedToken;
        this.termWriteToken = termWriteToken;
        this.inFlight = inFlight;
    }

    Durability copy() {
        return new Durability(index, persistedToken, termWriteToken, new ArrayDeque<>(inFlight));
    }

    /** The current log is on disk up to this index. */
    long index() {
        return index;
    }

    /** Whether the current term and vote are on disk. */
    boolean isTermDurable() {
        return persistedToken >= termWriteToken;
    }

    boolean isPersisted(long token) {
        return persistedToken >= token;
    }

    void onTermWriteQueued(long token) {
        termWriteToken = token;
    }

    /** Records that the log will be durable up to {@code lastIndex} once this token is acknowledged. */
    void onLogWriteQueued(long token, long lastIndex) {
        inFlight.addLast(new PendingWrite(token, lastIndex));
    }

    /** Discards the durable and pending positions beyond {@code lastRetainedIndex}. */
    void truncateAfter(long lastRetainedIndex) {
        index = Math.min(index, lastRetainedIndex);
        if (inFlight.stream().anyMatch(pendingWrite -> pendingWrite.lastIndex > lastRetainedIndex)) {
            Deque<PendingWrite> truncatedWrites = new ArrayDeque<>();
            inFlight.forEach(pendingWrite -> truncatedWrites.add(
                    new PendingWrite(pendingWrite.token, Math.min(pendingWrite.lastIndex, lastRetainedIndex))));
            inFlight.clear();
            inFlight.addAll(truncatedWrites);
        }
    }

    void onPersisted(long token) {
        persistedToken = Math.max(persistedToken, token);
        while (!inFlight.isEmpty() && inFlight.getFirst().token <= token) {
            index = Math.max(index, inFlight.removeFirst().lastIndex);
        }
    }
}
