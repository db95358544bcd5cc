package io.quorate.consensus.raft.core.log;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * A sequence of entries with consecutive indexes and non-decreasing terms. It starts after a base entry
 * ({@link #baseIndex}), of which only the index and term are kept. A log is immutable to its users: {@link #append}
 * returns a new log, which shares the original's array to avoid copying the existing entries. Use a log on one thread,
 * or publish it safely.
 */
public final class Log {

    public static final Log EMPTY = startingAfter(0, 0);

    private final SharedArray sharedArray;
    private final int start;
    private final int size;
    private final long baseIndex;
    private final long baseTerm;

    private Log(SharedArray sharedArray, int start, int size, long baseIndex, long baseTerm) {
        this.sharedArray = sharedArray;
        this.start = start;
        this.size = size;
        this.baseIndex = baseIndex;
        this.baseTerm = baseTerm;
    }

    /** An empty log whose first entry will be {@code index + 1}. */
    public static Log startingAfter(long index, long term) {
        return new Log(new SharedArray(0), 0, 0, index, term);
    }

    /** The index just before the first entry; 0 if the log has never been compacted. */
    public long baseIndex() {
        return baseIndex;
    }

    public long firstIndex() {
        return baseIndex + 1;
    }

    /** Equals {@link #baseIndex} if the log is empty. */
    public long lastIndex() {
        return baseIndex + size;
    }

    /** The term of the entry at {@link #lastIndex}; 0 if the log has never had an entry. */
    public long lastTerm() {
        return size == 0 ? baseTerm : sharedArray.entries[start + size - 1].term();
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Empty for an index before the base or after the last entry. */
    public OptionalLong termAt(long index) {
        if (index == baseIndex) {
            return OptionalLong.of(baseTerm);
        }
        return contains(index) ? OptionalLong.of(entry(index).term()) : OptionalLong.empty();
    }

    /** Whether the entry at this index has this term. If so, all earlier entries match too (§5.3). */
    public boolean matches(long index, long term) {
        OptionalLong actualTerm = termAt(index);
        return actualTerm.isPresent() && actualTerm.getAsLong() == term;
    }

    public boolean contains(long index) {
        return index > baseIndex && index <= lastIndex();
    }

    /** Throws if the index is outside the log. */
    public Entry entry(long index) {
        if (!contains(index)) {
            throw new IndexOutOfBoundsException("no entry " + index + " in " + this);
        }
        return sharedArray.entries[position(index)];
    }

    /** Both bounds are inclusive. Empty if {@code to} is before {@code from}. */
    public List<Entry> slice(long from, long to) {
        if (to < from) {
            return List.of();
        }
        if (!contains(from) || !contains(to)) {
            throw new IndexOutOfBoundsException("no entries " + from + " to " + to + " in " + this);
        }
        return List.of(Arrays.copyOfRange(sharedArray.entries, position(from), position(to) + 1));
    }

    /**
     * The entries from {@code from} on that fit the limits. The first entry is included even if it exceeds
     * {@code maxBytes}.
     */
    public List<Entry> batch(long from, int maxEntries, long maxBytes) {
        long to = Math.min(lastIndex(), from + maxEntries - 1);
        while (to > from && totalBytes(from, to) > maxBytes) {
            to = from + (to - from) / 2;
        }
        return slice(from, to);
    }

    /** The total size of the entries in the inclusive range, ignoring indexes outside the log. */
    public long totalBytes(long from, long to) {
        long first = Math.max(from, firstIndex());
        long last = Math.min(to, lastIndex());
        return last < first
                ? 0
                : sharedArray.bytesBefore(position(last) + 1) - sharedArray.bytesBefore(position(first));
    }

    /**
     * The lowest index, not below {@code from}, such that the entries from that index up to {@code to} total at most
     * {@code maxBytes}.
     */
    public long firstIndexWithinByteLimit(long from, long to, long maxBytes) {
        if (totalBytes(from, to) <= maxBytes) {
            return from;
        }
        long low = Math.max(from, firstIndex());
        long high = to + 1;
        while (low < high) {
            long middle = low + (high - low) / 2;
            if (totalBytes(middle, to) <= maxBytes) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /**
     * The last index up to {@code index} whose term is at most {@code term}, or the base index if there is none. Terms
     * never decrease, so the entries after the result cannot match a log that has {@code term} at {@code index}.
     */
    public long lastWithTermAtMost(long index, long term) {
        long low = baseIndex;
        long high = Math.max(baseIndex, Math.min(index, lastIndex()));
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            if (entry(middle).term() <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Throws if the entries do not continue this log, or if a term decreases. */
    public Log append(List<Entry> entries) {
        long index = lastIndex();
        long term = lastTerm();
        for (Entry entry : entries) {
            if (entry.index() != index + 1 || entry.term() < term) {
                throw new IllegalArgumentException("entry " + entry.index() + " of term " + entry.term()
                        + " cannot follow entry " + index + " of term " + term);
            }
            index = entry.index();
            term = entry.term();
        }
        boolean canAppendInPlace = start + size == sharedArray.usedSlots
                && sharedArray.usedSlots + entries.size() <= sharedArray.entries.length;
        Log target = canAppendInPlace ? this : copyWithCapacity(2 * (size + entries.size()) + 16);
        target.sharedArray.append(entries);
        return new Log(target.sharedArray, target.start, size + entries.size(), baseIndex, baseTerm);
    }

    /** Drops the entries from {@code from} on. Throws if {@code from} is not after the base. */
    public Log truncate(long from) {
        if (from <= baseIndex) {
            throw new IllegalArgumentException(
                    "cannot truncate at index " + from + ": the log starts after index " + baseIndex);
        }
        return from > lastIndex()
                ? this
                : new Log(sharedArray, start, (int) (from - firstIndex()), baseIndex, baseTerm);
    }

    /** Drops the entries before the given index. Throws if that index exceeds {@code lastIndex() + 1}. */
    public Log dropBefore(long newFirstIndex) {
        if (newFirstIndex <= firstIndex()) {
            return this;
        }
        long newBaseIndex = newFirstIndex - 1;
        long newBaseTerm = termAt(newBaseIndex)
                .orElseThrow(() -> new IllegalArgumentException(
                        "cannot drop the entries up to index " + newBaseIndex + " from the " + this));
        int droppedCount = (int) (newBaseIndex - baseIndex);
        Log remainingLog = new Log(sharedArray, start + droppedCount, size - droppedCount, newBaseIndex, newBaseTerm);
        return remainingLog.start > remainingLog.size + 64
                ? remainingLog.copyWithCapacity(remainingLog.size + remainingLog.size / 2 + 16)
                : remainingLog;
    }

    private int position(long index) {
        return start + (int) (index - firstIndex());
    }

    private Log copyWithCapacity(int capacity) {
        SharedArray copy = new SharedArray(capacity);
        copy.append(Arrays.asList(sharedArray.entries).subList(start, start + size));
        return new Log(copy, 0, size, baseIndex, baseTerm);
    }

    @Override
    public String toString() {
        return "log from " + firstIndex() + " to " + lastIndex() + " of term " + lastTerm();
    }

    /** The array that logs share. Only unused slots are written, and no existing log reads those. */
    private static final class SharedArray {
        final Entry[] entries;
        private final long[] cumulativeBytes;
        int usedSlots;

        SharedArray(int capacity) {
            entries = new Entry[capacity];
            cumulativeBytes = new long[capacity];
        }

        void append(List<Entry> newEntries) {
            for (Entry entry : newEntries) {
                cumulativeBytes[usedSlots] = bytesBefore(usedSlots) + entry.sizeBytes();
                entries[usedSlots++] = entry;
            }
        }

        long bytesBefore(int position) {
            return position == 0 ? 0 : cumulativeBytes[position - 1];
        }
    }
}
