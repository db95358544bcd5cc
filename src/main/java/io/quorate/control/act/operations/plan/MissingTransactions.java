package io.quorate.control.act.operations.plan;

import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;

/** Compares a replica's transactions with those of its source. On MariaDB the comparison is by domain and server ID. */
public final class MissingTransactions {

    private MissingTransactions() {}

    /**
     * Returns the transactions that the replica lacks. MariaDB does not log filtered transactions, so only the GTID
     * positions are compared for a filtered MariaDB channel.
     */
    public static GtidSet of(GtidSet replica, GtidSet source, ReplicationChannel channel) {
        return channel.isFiltered()
                        && replica instanceof MariaDbGtidSet replicaSet
                        && source instanceof MariaDbGtidSet sourceSet
                ? sourceSet.position().subtract(replicaSet.position())
                : source.subtract(replica);
    }

    /**
     * Returns the source's transactions that a MariaDB replica has skipped. Skipping events with its own server ID
     * advances the replica's position, so such gaps show only in {@code gtid_binlog_state}.
     */
    public static GtidSet skipped(Instance replica, GtidSet source) {
        if (!(replica.executedGtids().orElse(null) instanceof MariaDbGtidSet replicaSet)
                || !(source instanceof MariaDbGtidSet)) {
            return MariaDbGtidSet.empty();
        }
        GtidSet missing = replica.channel()
                .map(channel -> of(replicaSet, source, channel))
                .orElseGet(() -> source.subtract(replicaSet));
        return beforeReplicaPosition(
                replicaSet,
                ReplicationGaps.ofOwnServerId(replica, source)
                        .map(gap -> missing.union(gap.missing()))
                        .orElse(missing));
    }

    /**
     * Returns the missing transactions that lie before a MariaDB replica's position, which the replica will never
     * request. Always empty on MySQL, where parallel appliers leave temporary gaps.
     */
    public static GtidSet beforeReplicaPosition(GtidSet replica, GtidSet missing) {
        if (replica instanceof MariaDbGtidSet replicaSet && missing instanceof MariaDbGtidSet missingSet) {
            return MariaDbGtidSet.of(missingSet.lastGtids().stream()
                    .filter(gtid -> replicaSet
                            .last(gtid.domain())
                            .filter(lastGtid -> lastGtid.sequence() >= gtid.sequence())
                            .isPresent())
                    .toList());
        }
        return missing.subtract(missing);
    }
}
