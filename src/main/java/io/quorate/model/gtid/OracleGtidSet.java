package io.quorate.model.gtid;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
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

    /** Never contains an empty {@link Intervals}. */
    private final SortedMap<GtidSource, Intervals> intervals;

    private OracleGtidSet(SortedMap<GtidSource, Intervals> intervals) {
        this.intervals = intervals;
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
        return intervals.isEmpty();
    }

    @Override
    public boolean contains(GtidSet other) {
        if (other instanceof OracleGtidSet that) {
            for (Map.Entry<GtidSource, Intervals> otherIntervals : that.intervals.entrySet()) {
                if (!intervalsOf(otherIntervals.getKey()).contains(otherIntervals.getValue())) {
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
        TreeMap<GtidSource, Intervals> merged = new TreeMap<>(intervals);
        other.intervals.forEach((source, otherIntervals) -> merged.merge(source, otherIntervals, Intervals::union));
        return of(merged);
    }

    @Override
    public OracleGtidSet subtract(GtidSet other) {
        return other instanceof OracleGtidSet that ? combine(that, Intervals::subtract) : this;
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
        intervals.forEach((source, ownIntervals) -> gaps.put(
                source,
                Intervals.of(1, ownIntervals.last(ownIntervals.size() - 1)).subtract(ownIntervals)));
        return of(gaps);
    }

    /** Keeps the GTIDs for which the other set has the same or an earlier GTID with the same UUID and tag. */
    public OracleGtidSet startingAt(OracleGtidSet other) {
        TreeMap<GtidSource, Intervals> kept = new TreeMap<>();
        other.intervals.forEach((source, otherIntervals) -> kept.put(
                source,
                intervals
                        .getOrDefault(source, Intervals.NONE)
                        .intersect(Intervals.of(otherIntervals.first(0), Long.MAX_VALUE - 1))));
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
        return intervals.keySet().stream().map(GtidSource::uuid).distinct().toList();
    }

    /** The distinct UUID and tag pairs, in the server's sort order. */
    public Set<GtidSource> sources() {
        return Collections.unmodifiableSet(new TreeSet<>(intervals.keySet()));
    }

    @Override
    public long count() {
        return intervals.values().stream().mapToLong(Intervals::count).reduce(0, Intervals::addCounts);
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
        intervals.forEach((source, ownIntervals) -> addGtids(source, ownIntervals, gtids));
        return Optional.of(List.copyOf(gtids));
    }

    @Override
    public <T> T fold(Function<OracleGtidSet, T> oracle, Function<MariaDbGtidSet, T> mariaDb) {
        return oracle.apply(this);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OracleGtidSet that && intervals.equals(that.intervals);
    }

    @Override
    public int hashCode() {
        return intervals.hashCode();
    }

    /** As the server prints {@code gtid_executed}: one entry for each UUID, {@code ",\n"} between entries. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        Optional<UUID> previous = Optional.empty();
        for (Map.Entry<GtidSource, Intervals> entry : intervals.entrySet()) {
            GtidSource source = entry.getKey();
            Optional<UUID> current = Optional.of(source.uuid());
            if (!current.equals(previous)) {
                text.append(previous.isPresent() ? ",\n" : "").append(source.uuid());
                previous = current;
            }
            if (source.isTagged()) {
                text.append(':').append(source.tag());
            }
            entry.getValue().appendTo(text);
        }
        return text.toString();
    }

    private Intervals intervalsOf(GtidSource source) {
        return intervals.getOrDefault(source, Intervals.NONE);
    }

    private OracleGtidSet combine(OracleGtidSet other, BinaryOperator<Intervals> operation) {
        TreeMap<GtidSource, Intervals> combined = new TreeMap<>();
        intervals.forEach((source, ownIntervals) ->
                combined.put(source, operation.apply(ownIntervals, other.intervalsOf(source))));
        return of(combined);
    }

    private OracleGtidSet filter(Predicate<UUID> shouldKeep) {
        TreeMap<GtidSource, Intervals> remaining = new TreeMap<>(intervals);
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
