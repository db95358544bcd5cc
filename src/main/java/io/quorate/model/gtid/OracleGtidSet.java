package io.quorate.model.gtid;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A MySQL or Percona Server GTID set: sorted intervals of sequence numbers for each UUID and tag.
 *
 * <p>Sets with the same transactions are {@link #equals equal} and print identically, whatever text they were parsed
 * from. Source: MySQL manual, GTID Format and Storage. Tags exist since 8.3.
 */
public final class OracleGtidSet implements GtidSet {

    private static final OracleGtidSet EMPTY = new OracleGtidSet(new TreeMap<>());

    /** Sorted. Arrays take far fewer objects than a tree, and every probe result holds several sets. */
    private final GtidSource[] sources;

    /** The intervals of each source, none of them empty. */
    private final Intervals[] intervals;

    private OracleGtidSet(SortedMap<GtidSource, Intervals> intervalsBySource) {
        this.sources = new GtidSource[intervalsBySource.size()];
        this.intervals = new Intervals[sources.length];
        int index = 0;
        for (Map.Entry<GtidSource, Intervals> entry : intervalsBySource.entrySet()) {
            sources[index] = entry.getKey();
            intervals[index++] = entry.getValue();
        }
    }

    private void forEach(BiConsumer<GtidSource, Intervals> action) {
        for (int i = 0; i < sources.length; i++) {
            action.accept(sources[i], intervals[i]);
        }
    }

    private Map<GtidSource, Intervals> toMap() {
        TreeMap<GtidSource, Intervals> map = new TreeMap<>();
        forEach(map::put);
        return map;
    }

    public static OracleGtidSet empty() {
        return EMPTY;
    }

    /**
     * Parses a value such as {@code gtid_executed} or {@code Retrieved_Gtid_Set}. Blank text gives the empty set.
     *
     * @throws GtidSyntaxException if the text is malformed
     */
    public static OracleGtidSet parse(String text) {
        SortedMap<GtidSource, Intervals> intervals = OracleGtidParser.parse(text);
        return intervals.isEmpty() ? EMPTY : new OracleGtidSet(intervals);
    }

    /** Like {@link #parse}, but returns empty for malformed text. */
    public static Optional<OracleGtidSet> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (GtidSyntaxException e) {
            return Optional.empty();
        }
    }

    public static OracleGtidSet of(Gtid gtid) {
        return of(Map.of(gtid.source(), Intervals.of(gtid.sequence(), gtid.sequence())));
    }

    private static OracleGtidSet of(Map<GtidSource, Intervals> intervals) {
        TreeMap<GtidSource, Intervals> nonEmptyIntervals = new TreeMap<>(intervals);
        nonEmptyIntervals.values().removeIf(Intervals::isEmpty);
        return nonEmptyIntervals.isEmpty() ? EMPTY : new OracleGtidSet(nonEmptyIntervals);
    }

    @Override
    public boolean isEmpty() {
        return sources.length == 0;
    }

    @Override
    public boolean contains(GtidSet other) {
        if (other instanceof OracleGtidSet that) {
            for (int i = 0; i < that.sources.length; i++) {
                if (!intervalsOf(that.sources[i]).contains(that.intervals[i])) {
                    return false;
                }
            }
            return true;
        }
        return other.isEmpty();
    }

    public boolean contains(Gtid gtid) {
        return intervalsOf(gtid.source()).contains(Intervals.of(gtid.sequence(), gtid.sequence()));
    }

    @Override
    public GtidSet union(GtidSet other) {
        return other instanceof OracleGtidSet that ? union(that) : unionWithOtherFlavor(other);
    }

    public OracleGtidSet union(OracleGtidSet other) {
        Map<GtidSource, Intervals> merged = toMap();
        other.forEach((source, otherIntervals) -> merged.merge(source, otherIntervals, Intervals::union));
        return of(merged);
    }

    @Override
    public OracleGtidSet subtract(GtidSet other) {
        if (!(other instanceof OracleGtidSet that)) {
            return this;
        }
        return that.contains(this) ? EMPTY : combine(that, Intervals::subtract);
    }

    public OracleGtidSet intersect(OracleGtidSet other) {
        return combine(other, Intervals::intersect);
    }

    /**
     * Returns the gaps in this set: the missing transactions for which the set has a later transaction with the same
     * UUID and tag.
     */
    public OracleGtidSet gaps() {
        TreeMap<GtidSource, Intervals> gaps = new TreeMap<>();
        forEach((source, ownIntervals) -> gaps.put(
                source,
                Intervals.of(1, ownIntervals.last(ownIntervals.size() - 1)).subtract(ownIntervals)));
        return of(gaps);
    }

    /** Keeps the GTIDs for which the other set has the same or an earlier GTID with the same UUID and tag. */
    public OracleGtidSet startingAt(OracleGtidSet other) {
        TreeMap<GtidSource, Intervals> kept = new TreeMap<>();
        other.forEach((source, otherIntervals) -> kept.put(
                source, intervalsOf(source).intersect(Intervals.of(otherIntervals.first(0), Long.MAX_VALUE - 1))));
        return of(kept);
    }

    /** Removes the GTIDs with any of these UUIDs, whatever their tag. */
    public OracleGtidSet without(Set<UUID> uuids) {
        return filter(uuid -> !uuids.contains(uuid));
    }

    /** Keeps only the GTIDs with one of these UUIDs, whatever their tag. */
    public OracleGtidSet onlyUuids(Set<UUID> uuids) {
        return filter(uuids::contains);
    }

    /** The distinct UUIDs, in the server's sort order. */
    public List<UUID> sourceUuids() {
        return Arrays.stream(sources).map(GtidSource::uuid).distinct().toList();
    }

    /** The distinct UUID and tag pairs, in the server's sort order. */
    public Set<GtidSource> sources() {
        return Collections.unmodifiableSet(new TreeSet<>(Arrays.asList(sources)));
    }

    @Override
    public long count() {
        return Arrays.stream(intervals).mapToLong(Intervals::count).reduce(0, Intervals::addCounts);
    }

    @Override
    public long countNotIn(GtidSet other) {
        return subtract(other).count();
    }

    /** Lists the individual GTIDs in the server's sort order; empty if there are more than {@code limit}. */
    public Optional<List<Gtid>> toGtidList(int limit) {
        if (count() > limit) {
            return Optional.empty();
        }
        List<Gtid> gtids = new ArrayList<>();
        forEach((source, ownIntervals) -> addGtids(source, ownIntervals, gtids));
        return Optional.of(List.copyOf(gtids));
    }

    @Override
    public <T> T fold(Function<OracleGtidSet, T> oracle, Function<MariaDbGtidSet, T> mariaDb) {
        return oracle.apply(this);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OracleGtidSet that
                && Arrays.equals(intervals, that.intervals)
                && Arrays.equals(sources, that.sources);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(sources) + Arrays.hashCode(intervals);
    }

    /** As the server prints {@code gtid_executed}: one entry for each UUID, {@code ",\n"} between entries. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        Optional<UUID> previous = Optional.empty();
        for (int i = 0; i < sources.length; i++) {
            GtidSource source = sources[i];
            Optional<UUID> current = Optional.of(source.uuid());
            if (!current.equals(previous)) {
                text.append(previous.isPresent() ? ",\n" : "").append(source.uuid());
                previous = current;
            }
            if (source.isTagged()) {
                text.append(':').append(source.tag());
            }
            intervals[i].appendTo(text);
        }
        return text.toString();
    }

    private Intervals intervalsOf(GtidSource source) {
        int index = Arrays.binarySearch(sources, source);
        return index < 0 ? Intervals.NONE : intervals[index];
    }

    private OracleGtidSet combine(OracleGtidSet other, BinaryOperator<Intervals> operation) {
        TreeMap<GtidSource, Intervals> combined = new TreeMap<>();
        forEach((source, ownIntervals) ->
                combined.put(source, operation.apply(ownIntervals, other.intervalsOf(source))));
        return of(combined);
    }

    private OracleGtidSet filter(Predicate<UUID> shouldKeep) {
        Map<GtidSource, Intervals> remaining = toMap();
        remaining.keySet().removeIf(source -> !shouldKeep.test(source.uuid()));
        return of(remaining);
    }

    private GtidSet unionWithOtherFlavor(GtidSet other) {
        if (other.isEmpty()) {
            return this;
        }
        if (isEmpty()) {
            return other;
        }
        throw new IllegalArgumentException(
                "cannot merge a MySQL GTID set with a MariaDB GTID set: " + toLine() + " and " + other);
    }

    private static void addGtids(GtidSource source, Intervals intervals, List<Gtid> result) {
        for (int i = 0; i < intervals.size(); i++) {
            for (long n = intervals.first(i); n <= intervals.last(i); n++) {
                result.add(new Gtid(source, n));
            }
        }
    }
}
