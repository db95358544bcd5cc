package io.quorate.consensus.audit;

import io.quorate.consensus.statemachine.AuditChange.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A bounded queue of audit records for one destination. At most one caller drains it at a time. Thread-safe. */
final class AuditQueue {

    private static final Logger LOG = LoggerFactory.getLogger(AuditQueue.class);
    private static final int CAPACITY = 10_000;

    private final Deque<Entry> entries = new ArrayDeque<>();
    private boolean isDraining;
    private long droppedCount;

    /** Returns true if the caller must start draining the queue. Drops the record if the queue is full. */
    synchronized boolean add(Entry entry) {
        if (entries.size() >= CAPACITY) {
            droppedCount++;
            return false;
        }
        entries.add(entry);
        boolean mustStartDraining = !isDraining;
        isDraining = true;
        return mustStartDraining;
    }

    /** Removes the next batch. An empty batch ends the drain, and the next {@link #add} starts a new one. */
    synchronized List<Entry> take(int maxCount) {
        if (droppedCount > 0) {
            LOG.warn("{} audit records were dropped: the queue was full", droppedCount);
            droppedCount = 0;
        }
        List<Entry> batch = new ArrayList<>();
        while (batch.size() < maxCount && !entries.isEmpty()) {
            batch.add(entries.remove());
        }
        isDraining = !batch.isEmpty();
        return batch;
    }
}
