package io.quorate.model.gtid;

import java.util.Optional;
import java.util.function.Function;

/**
 * An immutable set of transactions, identified by GTID.
 *
 * <p>There are two flavors. {@link OracleGtidSet} is a true set. {@link MariaDbGtidSet} is a position in each domain,
 * which implies all earlier transactions. Sets of different flavors compare as diverged, and their union is an error.
 * An empty set means that there are no transactions; callers represent an unknown set with an empty {@link Optional}.
 *
 * <p>For sets a and b of the same flavor, {@code b.contains(a)} is equivalent to {@code a.subtract(b).isEmpty()}.
 */
public sealed interface GtidSet permits OracleGtidSet, MariaDbGtidSet {

    /** The largest sequence number of a transaction, 2^63 - 2; the smallest is 1. */
    long MAX_SEQUENCE = Long.MAX_VALUE - 1;

    /**
     * Parses either flavor; only MySQL's format contains a colon. Blank text gives the empty MySQL set.
     *
     * @throws GtidSyntaxException if the text is in neither format
     */
    static GtidSet parse(String text) {
        boolean isMySqlFormat = text.isBlank() || text.indexOf(':') >= 0;
        return isMySqlFormat ? OracleGtidSet.parse(text) : MariaDbGtidSet.parse(text);
    }

    /** Empty if the text is in neither notation. */
    static Optional<GtidSet> tryParse(String text) {
        return OracleGtidSet.tryParse(text).<GtidSet>map(set -> set).or(() -> MariaDbGtidSet.tryParse(text));
    }

    boolean isEmpty();

    /** Whether each transaction of {@code other} is in this set. True for an empty {@code other} of any flavor. */
    boolean contains(GtidSet other);

    /**
     * Transactions of either set.
     *
     * @throws IllegalArgumentException when the flavors differ and neither set is empty
     */
    GtidSet union(GtidSet other);

    /** Whether the sets have a transaction in common. On MariaDB, both must have one from the same server in the same domain. */
    default boolean overlaps(GtidSet other) {
        return fold(
                mySql -> other instanceof OracleGtidSet that
                        && !mySql.intersect(that).isEmpty(),
                mariaDb -> other instanceof MariaDbGtidSet that
                        && mariaDb.lastGtids().stream()
                                .anyMatch(gtid -> that.lastOf(gtid.domain(), gtid.server())
                                        .isPresent()));
    }

    /**
     * Returns the transactions that {@code other} lacks. For MariaDB the result is not a range: it has the last GTID of
     * each domain and server ID for which {@code other} is behind.
     */
    GtidSet subtract(GtidSet other);

    /**
     * The number of transactions, capped at {@link Long#MAX_VALUE}. For MariaDB, gaps in the sequence numbers are
     * counted too.
     */
    long count();

    /** How many transactions of this set are not in {@code other}, counted as {@link #count()} does. */
    long countNotIn(GtidSet other);

    /** Applies the function for this set's flavor. */
    <T> T fold(Function<OracleGtidSet, T> oracle, Function<MariaDbGtidSet, T> mariaDb);

    /** Returns the server's text format, sorted and merged; an empty string for the empty set. */
    @Override
    String toString();

    /** As {@link #toString()}, without line breaks: for logs, reasons and tables. */
    default String toLine() {
        return toString().replace("\n", "");
    }
}
