package io.quorate.model.gtid;

import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Parses a MySQL GTID set: comma-separated entries of the form {@code uuid[:tag]:n[-m]...}. A tag applies until the
 * next tag or entry. Entries may be empty, repeated, unsorted or overlapping.
 */
final class OracleGtidParser {

    private static final int INITIAL_INTERVAL_CAPACITY = 8;

    private final GtidScanner scanner;
    private final Map<GtidSource, IntervalsBuilder> builders = new TreeMap<>();

    private OracleGtidParser(String text) {
        this.scanner = new GtidScanner(text);
    }

    /** No value of the result is empty. */
    static SortedMap<GtidSource, Intervals> parse(String text) {
        OracleGtidParser parser = new OracleGtidParser(text);
        parser.readEntries();
        SortedMap<GtidSource, Intervals> intervals = new TreeMap<>();
        parser.builders.forEach((source, builder) -> intervals.put(source, builder.build()));
        return intervals;
    }

    private void readEntries() {
        while (!scanner.isAtEnd()) {
            if (!scanner.skip(',')) {
                readEntry();
                if (!scanner.isAtEnd()) {
                    scanner.require(',');
                }
            }
        }
    }

    private void readEntry() {
        UUID uuid = scanner.readUuid();
        GtidSource source = GtidSource.of(uuid);
        scanner.require(':');
        do {
            if (scanner.isAtTag()) {
                source = new GtidSource(uuid, scanner.readTag());
                scanner.require(':');
            }
            readInterval(source);
        } while (scanner.skip(':'));
    }

    private void readInterval(GtidSource source) {
        if (!scanner.isAtDigit()) {
            throw scanner.error("a sequence number or a tag");
        }
        long first = scanner.readNumber(1, GtidSet.MAX_SEQUENCE, "a sequence number");
        long last = first;
        if (scanner.skip('-')) {
            last = scanner.readNumber(first, GtidSet.MAX_SEQUENCE, "an interval end");
        }
        builders.computeIfAbsent(source, _ -> new IntervalsBuilder()).add(first, last);
    }

    private static final class IntervalsBuilder {

        private long[] bounds = new long[2 * INITIAL_INTERVAL_CAPACITY];
        private int length;

        void add(long first, long last) {
            if (length == bounds.length) {
                bounds = Arrays.copyOf(bounds, 2 * length);
            }
            bounds[length++] = first;
            bounds[length++] = last;
        }

        Intervals build() {
            return Intervals.of(Arrays.copyOf(bounds, length));
        }
    }
}
