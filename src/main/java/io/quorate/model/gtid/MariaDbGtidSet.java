package io.quorate.model.gtid;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A MariaDB GTID position: the last transaction of each domain, which implies all earlier transactions of that domain.
 *
 * <p>It is parsed from {@code gtid_slave_pos}, {@code gtid_current_pos} or {@code gtid_binlog_pos}, which have one GTID
 * for each domain, or from {@code gtid_binlog_state}, which has one for each domain and server ID. Only the binary
 * log state can reveal that two servers wrote independently in the same domain.
 *
 * <p>A position does not show which servers wrote the earlier transactions, or whether sequence numbers were skipped.
 * Sequence numbers are assumed to increase within a domain, as {@code gtid_strict_mode} enforces. Source: MariaDB
 * manual, Global Transaction ID.
 */
public final class MariaDbGtidSet implements GtidSet {

    private static final MariaDbGtidSet EMPTY = new MariaDbGtidSet(new TreeMap<>());

    private final SortedMap<Long, MariaDbDomain> domains;

    private MariaDbGtidSet(SortedMap<Long, MariaDbDomain> domains) {
        this.domains = domains;
    }

    public static MariaDbGtidSet empty() {
        return EMPTY;
    }

    /**
     * Parses a position or a binary log state. Blank text gives the empty position.
     *
     * @throws GtidSyntaxException if the text is malformed
     */
    public static MariaDbGtidSet parse(String text) {
        GtidScanner scanner = new GtidScanner(text);
        List<MariaDbGtid> gtids = new ArrayList<>();
        while (!scanner.isAtEnd()) {
            if (!scanner.skip(',')) {
                gtids.add(readGtid(scanner));
                if (!scanner.isAtEnd()) {
                    scanner.require(',');
                }
            }
        }
        return of(gtids);
    }

    /** Like {@link #parse}, but returns empty for malformed text. */
    public static Optional<MariaDbGtidSet> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (GtidSyntaxException e) {
            return Optional.empty();
        }
    }

    /** The position after all of {@code gtids}. */
    public static MariaDbGtidSet of(Collection<MariaDbGtid> gtids) {
        if (gtids.isEmpty()) {
            return EMPTY;
        }
        Map<Long, List<MariaDbGtid>> byDomain =
                gtids.stream().collect(Collectors.groupingBy(MariaDbGtid::domain, TreeMap::new, Collectors.toList()));
        TreeMap<Long, MariaDbDomain> domains = new TreeMap<>();
        byDomain.forEach((domain, domainGtids) -> domains.put(domain, MariaDbDomain.of(domainGtids)));
        return new MariaDbGtidSet(domains);
    }

    @Override
    public boolean isEmpty() {
        return domains.isEmpty();
    }

    /**
     * Whether every GTID of {@code other} is at or before this position. If this set has a GTID with the same domain
     * and server ID, its sequence number must be at least as high. Otherwise the domain's position must be strictly
     * higher, because an equal number from another server is a different transaction.
     */
    @Override
    public boolean contains(GtidSet other) {
        return other instanceof MariaDbGtidSet that
                ? that.lastGtids().stream().allMatch(this::contains)
                : other.isEmpty();
    }

    public boolean contains(MariaDbGtid gtid) {
        MariaDbDomain domain = domains.get(gtid.domain());
        return domain != null && domain.contains(gtid);
    }

    /**
     * Returns the GTIDs of {@code other} that this set does not provably contain. This is stricter than
     * {@link #subtract}: only an equal or later GTID with the same domain and server ID is proof, because a higher
     * position proves nothing after a split brain. Both sets must be binary log states.
     */
    public MariaDbGtidSet notProvablyContained(MariaDbGtidSet other) {
        return of(other.lastGtids().stream()
                .filter(gtid -> lastGtids().stream()
                        .noneMatch(ownGtid -> ownGtid.domain() == gtid.domain()
                                && ownGtid.server() == gtid.server()
                                && ownGtid.sequence() >= gtid.sequence()))
                .toList());
    }

    @Override
    public GtidSet union(GtidSet other) {
        return other instanceof MariaDbGtidSet that ? union(that) : unionWithOtherFlavor(other);
    }

    /** The earliest position that is at or after both. */
    public MariaDbGtidSet union(MariaDbGtidSet other) {
        TreeMap<Long, MariaDbDomain> merged = new TreeMap<>(domains);
        other.domains.forEach((domain, otherDomain) -> merged.merge(domain, otherDomain, MariaDbDomain::union));
        return new MariaDbGtidSet(merged);
    }

    @Override
    public MariaDbGtidSet subtract(GtidSet other) {
        return other instanceof MariaDbGtidSet that
                ? of(lastGtids().stream().filter(gtid -> !that.contains(gtid)).toList())
                : this;
    }

    /** Removes the GTIDs with the given server IDs. */
    public MariaDbGtidSet withoutServers(Set<Long> serverIds) {
        return of(lastGtids().stream()
                .filter(gtid -> !serverIds.contains(gtid.server()))
                .toList());
    }

    /** The last GTID of each domain and server ID, ordered by domain and sequence number. */
    public List<MariaDbGtid> lastGtids() {
        return domains.size() == 1
                ? domains.firstEntry().getValue().lastGtids()
                : domains.values().stream().flatMap(d -> d.lastGtids().stream()).toList();
    }

    /** The last transaction of a domain; empty if it has none. */
    public Optional<MariaDbGtid> last(long domain) {
        return Optional.ofNullable(domains.get(domain)).map(MariaDbDomain::last);
    }

    /** The last transaction that a server wrote in a domain; empty if this set has no such GTID. */
    public Optional<MariaDbGtid> lastOf(long domain, long server) {
        return Optional.ofNullable(domains.get(domain)).flatMap(domainState -> domainState.lastOf(server));
    }

    public Set<Long> domainIds() {
        return new TreeSet<>(domains.keySet());
    }

    /** Keeps only the last GTID of each domain, as {@code gtid_slave_pos} requires. */
    public MariaDbGtidSet position() {
        return of(domains.values().stream().map(MariaDbDomain::last).toList());
    }

    @Override
    public long count() {
        return domains.values().stream().mapToLong(d -> d.last().sequence()).reduce(0, Intervals::addCounts);
    }

    @Override
    public long countNotIn(GtidSet other) {
        if (!(other instanceof MariaDbGtidSet that)) {
            return count();
        }
        return domains.entrySet().stream()
                .mapToLong(e -> countBeyond(e.getValue(), that.domains.get(e.getKey())))
                .reduce(0, Intervals::addCounts);
    }

    @Override
    public <T> T fold(Function<OracleGtidSet, T> oracle, Function<MariaDbGtidSet, T> mariaDb) {
        return mariaDb.apply(this);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MariaDbGtidSet that && domains.equals(that.domains);
    }

    @Override
    public int hashCode() {
        return domains.hashCode();
    }

    /** Returns the comma-separated GTIDs, ordered by domain and sequence number. */
    @Override
    public String toString() {
        return lastGtids().stream().map(MariaDbGtid::toString).collect(Collectors.joining(","));
    }

    private static MariaDbGtid readGtid(GtidScanner scanner) {
        long domain = scanner.readNumber(0, MariaDbGtid.MAX_ID, "a domain id");
        scanner.require('-');
        long server = scanner.readNumber(0, MariaDbGtid.MAX_ID, "a server id");
        scanner.require('-');
        return new MariaDbGtid(domain, server, scanner.readNumber(1, MAX_SEQUENCE, "a sequence number"));
    }

    private static long countBeyond(MariaDbDomain ownDomain, @Nullable MariaDbDomain otherDomain) {
        return otherDomain == null ? ownDomain.last().sequence() : ownDomain.countBeyond(otherDomain);
    }

    private GtidSet unionWithOtherFlavor(GtidSet other) {
        if (other.isEmpty()) {
            return this;
        }
        if (isEmpty()) {
            return other;
        }
        throw new IllegalArgumentException(
                "cannot merge a MariaDB GTID set with a MySQL GTID set: " + this + " and " + other.toLine());
    }
}
