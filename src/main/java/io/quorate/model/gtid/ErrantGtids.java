package io.quorate.model.gtid;

import java.util.Optional;

/**
 * Finds errant transactions, which a replica executed and its source did not. When the replica is promoted, they spread
 * to all servers or break replication.
 *
 * <p>The replica and its source are probed at different times, so the replica may appear to be ahead of its source.
 * That can only affect transactions written by an ancestor, so GTIDs from the {@link Lineage} are ignored. As a result,
 * a transaction written directly on an intermediate source is reported as errant on that server, but not on its
 * replicas.
 */
public final class ErrantGtids {

    private ErrantGtids() {}

    /**
     * Returns the errant transactions of a replica.
     *
     * @param replicaExecuted the replica's executed set; on MariaDB preferably the union of its position and
     *     {@code gtid_binlog_state}
     * @param sourceExecuted the source's executed set
     * @param lineage the ancestors; must not include the replica itself unless it is a co-primary
     * @return empty if the result is unknown: the flavors differ, or the source has no GTIDs because it does not use
     *     them or was just reset
     */
    public static Optional<GtidSet> of(GtidSet replicaExecuted, GtidSet sourceExecuted, Lineage lineage) {
        if (replicaExecuted.isEmpty()) {
            return Optional.of(replicaExecuted);
        }
        if (sourceExecuted.isEmpty()) {
            return Optional.empty();
        }
        return replicaExecuted.fold(
                oracle -> ofOracle(oracle, sourceExecuted, lineage),
                mariaDb -> ofMariaDb(mariaDb, sourceExecuted, lineage));
    }

    /**
     * Like {@link #of}, but also handles transactions that no ancestor wrote and that still reach the replica through
     * its source. Examples are transactions of Galera or Group Replication members, or from another channel of the
     * source. Such a transaction may simply be newer than the source's probe, so it counts as errant only if it is in
     * {@code executedBeforeSourceProbe}.
     *
     * @param localWriters the servers whose transactions cannot arrive through the source, such as the replica itself
     * @param executedBeforeSourceProbe the transactions that the replica is known to have executed before the source's
     *     probe began
     */
    public static Optional<GtidSet> confirmed(
            GtidSet replicaExecuted,
            GtidSet sourceExecuted,
            Lineage lineage,
            Lineage localWriters,
            Optional<GtidSet> executedBeforeSourceProbe) {
        Lineage upstreamWriters = sourceExecuted.fold(
                oracle -> lineage.withUuids(oracle.without(localWriters.uuids()).sourceUuids()),
                mariaDb -> lineage.withServerIds(mariaDb.lastGtids().stream()
                        .map(MariaDbGtid::server)
                        .filter(id -> !localWriters.serverIds().contains(id))
                        .toList()));
        Optional<GtidSet> confirmedErrant = executedBeforeSourceProbe
                .filter(replicaExecuted::contains)
                .flatMap(set -> of(set, sourceExecuted, lineage));
        return of(replicaExecuted, sourceExecuted, upstreamWriters)
                .map(definitelyErrant ->
                        confirmedErrant.map(definitelyErrant::union).orElse(definitelyErrant));
    }

    private static Optional<GtidSet> ofOracle(OracleGtidSet replicaExecuted, GtidSet sourceExecuted, Lineage lineage) {
        return sourceExecuted instanceof OracleGtidSet
                ? Optional.of(replicaExecuted.without(lineage.uuids()).subtract(sourceExecuted))
                : Optional.empty();
    }

    private static Optional<GtidSet> ofMariaDb(
            MariaDbGtidSet replicaExecuted, GtidSet sourceExecuted, Lineage lineage) {
        return sourceExecuted instanceof MariaDbGtidSet
                ? Optional.of(replicaExecuted.subtract(sourceExecuted).withoutServers(lineage.serverIds()))
                : Optional.empty();
    }
}
