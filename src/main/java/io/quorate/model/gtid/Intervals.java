package io.quorate.model.gtid;

import java.util.Arrays;

/**
 * An immutable set of positive numbers, stored as sorted intervals that neither overlap nor touch.
 *
 * <p>The inclusive bounds are kept in one array, {@code first, last, first, last, ...}, because a long-lived server can
 * have thousands of intervals and every probe parses them. No number exceeds 2^63 - 2, so {@code last + 1} cannot
 * overflow.
 */
final class Intervals {

    static final Intervals NONE = new Intervals(new long[0]);

    private final long[] bounds;

    private Intervals(long[] bounds) {
        this.bounds = bounds;
    }

    /** Builds a set from pairs of first and last numbers, which may be unsorted and may overlap. */
    static Intervals of(long... pairs) {
        return merge(isSorted(pairs) ? pairs : sorted(pairs));
    }

    boolean isEmpty() {
        return bounds.length == 0;
    }

    int size() {
        return bounds.length / 2;
    }

    long first(int interval) {
        return bounds[2 * interval];
    }

    long last(int interval) {
        return bounds[2 * interval + 1];
    }

    long count() {
        long count = 0;
        for (int i = 0; i < size(); i++) {
            count = addCounts(count, last(i) - first(i) + 1);
        }
        return count;
    }

    boolean contains(Intervals other) {
        int index = 0;
        for (int i = 0; i < other.size(); i++) {
            while (index < size() && last(index) < other.first(i)) {
                index++;
            }
            // This set's intervals never touch each other, so the other interval must lie within a single interval of
            // this set.
            if (index == size() || first(index) > other.first(i) || last(index) < other.last(i)) {
                return false;
            }
        }
        return true;
    }

    Intervals union(Intervals other) {
        long[] pairs = new long[bounds.length + other.bounds.length];
        int thisIndex = 0;
        int otherIndex = 0;
        for (int i = 0; i < pairs.length; i += 2) {
            boolean isFromThis =
                    otherIndex == other.size() || (thisIndex < size() && first(thisIndex) <= other.first(otherIndex));
            Intervals source = isFromThis ? this : other;
            int nextIndex = isFromThis ? thisIndex++ : otherIndex++;
            pairs[i] = source.first(nextIndex);
            pairs[i + 1] = source.last(nextIndex);
        }
        return merge(pairs);
    }

    Intervals intersect(Intervals other) {
        Collector common = new Collector(bounds.length + other.bounds.length);
        int thisIndex = 0;
        int otherIndex = 0;
        while (thisIndex < size() && otherIndex < other.size()) {
            common.add(
                    Math.max(first(thisIndex), other.first(otherIndex)),
                    Math.min(last(thisIndex), other.last(otherIndex)));
            if (last(thisIndex) < other.last(otherIndex)) {
                thisIndex++;
            } else {
                otherIndex++;
            }
        }
        return common.intervals();
    }

    Intervals subtract(Intervals other) {
        Collector remainder = new Collector(bounds.length + other.bounds.length);
        int otherIndex = 0;
        for (int thisIndex = 0; thisIndex < size(); thisIndex++) {
            long from = first(thisIndex);
            while (otherIndex < other.size() && other.last(otherIndex) < from) {
                otherIndex++;
            }
            // The last subtracted interval may extend into this set's next interval, so otherIndex stays on it.
            for (int subtractedIndex = otherIndex;
                    subtractedIndex < other.size() && other.first(subtractedIndex) <= last(thisIndex);
                    subtractedIndex++) {
                remainder.add(from, other.first(subtractedIndex) - 1);
                from = Math.max(from, other.last(subtractedIndex) + 1);
                otherIndex = subtractedIndex;
            }
            remainder.add(from, last(thisIndex));
        }
        return remainder.intervals();
    }

    /** Appends {@code :first-last} or {@code :number} for each interval. */
    void appendTo(StringBuilder text) {
        for (int i = 0; i < size(); i++) {
            text.append(':').append(first(i));
            if (last(i) > first(i)) {
                text.append('-').append(last(i));
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Intervals that && Arrays.equals(bounds, that.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        appendTo(text);
        return text.toString();
    }

    /** Adds two non-negative counts, saturating at {@link Long#MAX_VALUE}. */
    static long addCounts(long a, long b) {
        return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
    }

    private static boolean isSorted(long[] pairs) {
        for (int i = 2; i < pairs.length; i += 2) {
            if (pairs[i] < pairs[i - 2]) {
                return false;
            }
        }
        return true;
    }

    private static long[] sorted(long[] pairs) {
        Integer[] order = new Integer[pairs.length / 2];
        Arrays.setAll(order, i -> i);
        Arrays.sort(order, (a, b) -> Long.compare(pairs[2 * a], pairs[2 * b]));
        long[] sorted = new long[pairs.length];
        for (int i = 0; i < order.length; i++) {
            sorted[2 * i] = pairs[2 * order[i]];
            sorted[2 * i + 1] = pairs[2 * order[i] + 1];
        }
        return sorted;
    }

    /** The pairs must be sorted by their first number. */
    private static Intervals merge(long[] pairs) {
        Collector merged = new Collector(pairs.length);
        for (int i = 0; i < pairs.length; i += 2) {
            merged.add(pairs[i], pairs[i + 1]);
        }
        return merged.intervals();
    }

    /**
     * Collects intervals that are added in order of their first number. Drops empty intervals, and merges intervals
     * that overlap or touch.
     */
    private static final class Collector {

        private final long[] collected;
        private int length;

        Collector(int capacity) {
            this.collected = new long[capacity];
        }

        void add(long first, long last) {
            if (first > last) {
                return;
            }
            if (length > 0 && first <= collected[length - 1] + 1) {
                collected[length - 1] = Math.max(collected[length - 1], last);
                return;
            }
            collected[length++] = first;
            collected[length++] = last;
        }

        Intervals intervals() {
            return length == 0 ? NONE : new Intervals(Arrays.copyOf(collected, length));
        }
    }
}
