package io.quorate.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks how much of the log is on this node's disk. Each batch of writes has an increasing number, its token, which
 * the caller reports once the batch is on disk. Truncating the log lowers the index that each pending token stands for,
 * so that a late report cannot mark an overwritten entry as durable (the ABA problem).
 */
final class Durability {

    private record Written(long token, long upTo) {}

    private long index;
    private long persistedToken;
    private long termToken;
    private final Deque<Written> inFlight;

    Durability(long index) {
        this(index, 0, 0, new ArrayDeque<>());
    }

    private Durability(long index, long persistedToken, long termToken, Deque<Written> inFlight) {
        this.index = index;
        this.persistedToken = persistedToken;
        this.termToken = termToken;
        this.inFlight = inFlight;
    }

    Durability copy() {
        return new Durability(index, persistedToken, termToken, new ArrayDeque<>(inFlight));
    }

    /** The current log is on disk up to this index. */
    long index() {
        return index;
    }

    /** Whether the current term and vote are on disk. */
    boolean isTermDurable() {
        return persistedToken >= termToken;
    }

    boolean isPersisted(long token) {
        return persistedToken >= token;
    }

    void termWritten(long token) {
        termToken = token;
    }

    /** Records that the log will be durable up to {@code lastIndex} once this token is acknowledged. */
    void logWritten(long token, long upTo) {
        inFlight.addLast(new Written(token, upTo));
    }

    /** Discards the durable and pending positions beyond {@code lastRetainedIndex}. */
    void truncateAfter(long last) {
        index = Math.min(index, last);
        if (inFlight.stream().anyMatch(written -> written.upTo > last)) {
            Deque<Written> lowered = new ArrayDeque<>();
            inFlight.forEach(written -> lowered.add(new Written(written.token, Math.min(written.upTo, last))));
            inFlight.clear();
            inFlight.addAll(lowered);
        }
    }

    void persisted(long token) {
        persistedToken = Math.max(persistedToken, token);
        while (!inFlight.isEmpty() && inFlight.getFirst().token <= token) {
            index = Math.max(index, inFlight.removeFirst().upTo);
        }
    }
}
