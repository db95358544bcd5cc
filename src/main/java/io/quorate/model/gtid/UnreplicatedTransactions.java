package io.quorate.model.gtid;

import java.util.Set;

/** Finds the transactions that one server has executed and that may be missing on another server. */
public final class UnreplicatedTransactions {

    private UnreplicatedTransactions() {}

    /** The transactions that originated on a server. MySQL identifies that server by its UUID, and MariaDB by its ID. */
    public static GtidSet writtenBy(GtidSet gtids, String serverUuid, long serverId) {
        return gtids.fold(
                oracleSet -> oracleSet.onlyUuids(
                        GtidSource.parseUuid(serverUuid).map(Set::of).orElseGet(Set::of)),
                mariaDbSet -> MariaDbGtidSet.of(mariaDbSet.lastGtids().stream()
                        .filter(gtid -> gtid.server() == serverId)
                        .toList()));
    }

    /**
     * Returns the transactions of {@code executed} that may be missing from {@code otherExecuted}. The result is
     * exact for MySQL. A MariaDB binary log state lists only the last GTID of each domain and server ID, so on MariaDB
     * the result may include transactions that the other server does have.
     */
    public static GtidSet of(GtidSet executed, GtidSet otherExecuted) {
        return executed.fold(
                oracleSet -> oracleSet.subtract(otherExecuted),
                mariaDbState -> otherExecuted.fold(
                        oracleSet -> mariaDbState, otherState -> otherState.notProvablyContained(mariaDbState)));
    }

    /** MariaDB shows only the last errant GTID of each domain and server, so its count is a lower bound. */
    public static long minimumCount(GtidSet errant) {
        return errant.fold(GtidSet::count, mariaDb -> (long) mariaDb.lastGtids().size());
    }

    /** The transactions of {@code executed} that the other server has too. */
    public static GtidSet commonPart(GtidSet executed, GtidSet otherExecuted) {
        if (executed instanceof MariaDbGtidSet state && otherExecuted instanceof MariaDbGtidSet otherState) {
            return MariaDbGtidSet.of(state.lastGtids().stream()
                    .flatMap(gtid -> otherState.lastOf(gtid.domain(), gtid.server()).stream()
                            .map(last -> last.sequence() < gtid.sequence() ? last : gtid))
                    .toList());
        }
        return executed.subtract(of(executed, otherExecuted));
    }
}
