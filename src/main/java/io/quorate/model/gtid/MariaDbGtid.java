package io.quorate.model.gtid;

import java.util.Comparator;

/**
 * One MariaDB GTID, {@code domain-server-sequence}.
 *
 * @param domain {@code gtid_domain_id}, from 0 to 2^32-1; each domain is an independently ordered stream
 * @param server the {@code server_id} of the originating server, from 0 to 2^32-1
 * @param sequence the number within the domain, from 1 to {@link GtidSet#MAX_SEQUENCE}
 */
public record MariaDbGtid(long domain, long server, long sequence) implements Comparable<MariaDbGtid> {

    static final long MAX_ID = 0xFFFF_FFFFL;

    private static final Comparator<MariaDbGtid> ORDER = Comparator.comparingLong(MariaDbGtid::domain)
            .thenComparingLong(MariaDbGtid::sequence)
            .thenComparingLong(MariaDbGtid::server);

    public MariaDbGtid {
        if (domain < 0 || domain > MAX_ID || server < 0 || server > MAX_ID) {
            throw new IllegalArgumentException(
                    "MariaDB GTID: domain ID %d and server ID %d must be from 0 to 2^32-1".formatted(domain, server));
        }
        if (sequence < 1 || sequence > GtidSet.MAX_SEQUENCE) {
            throw new IllegalArgumentException(
                    "MariaDB GTID: sequence number %d must be from 1 to 2^63-2".formatted(sequence));
        }
    }

    /** Orders by domain, then sequence number, then server ID. */
    @Override
    public int compareTo(MariaDbGtid other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return domain + "-" + server + "-" + sequence;
    }
}
