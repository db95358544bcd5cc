package io.quorate.recovery.plan.failover;

import io.quorate.model.Instance;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Computes a replica's errant transactions: those known before the failure, plus those with the replica's own UUID or
 * server ID that the primary did not have. Without the second part, a write on a replica shortly before the failure
 * would make it look like the most advanced replica.
 */
final class ErrantSinceProbe {

    private ErrantSinceProbe() {}

    static Optional<GtidSet> of(Instance replica, Optional<GtidSet> executed, Optional<Instance> primary) {
        Optional<GtidSet> before = replica.gtid().errant();
        Optional<GtidSet> known = primary.flatMap(p -> p.gtid().executed());
        if (executed.isEmpty() || known.isEmpty()) {
            return before;
        }
        GtidSet since = executed.get()
                .fold(
                        oracle -> writtenByReplica(oracle, replica.serverUuid(), known.get()),
                        mariaDb -> writtenByReplica(mariaDb, replica.serverId(), known.get()));
        return Optional.of(before.map(b -> b.union(since)).orElse(since));
    }

    private static GtidSet writtenByReplica(OracleGtidSet executed, String serverUuid, GtidSet known) {
        return GtidSource.parseUuid(serverUuid)
                .<GtidSet>map(own -> executed.onlyUuids(Set.of(own)).subtract(known))
                .orElse(OracleGtidSet.empty());
    }

    private static GtidSet writtenByReplica(MariaDbGtidSet executed, long serverId, GtidSet known) {
        List<MariaDbGtid> localGtids = executed.subtract(known).lastGtids().stream()
                .filter(head -> head.server() == serverId)
                .toList();
        return MariaDbGtidSet.of(localGtids);
    }
}
