package io.quorate.control.act.recovery.plan.failover;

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
final class ReplicaErrantGtids {

    private ReplicaErrantGtids() {}

    static Optional<GtidSet> of(Instance replica, Optional<GtidSet> executed, Optional<Instance> primary) {
        Optional<GtidSet> knownErrantGtids = replica.gtid().errant();
        Optional<GtidSet> primaryGtids = primary.flatMap(Instance::executedGtids);
        if (executed.isEmpty() || primaryGtids.isEmpty()) {
            return knownErrantGtids;
        }
        GtidSet newErrantGtids = executed.get()
                .fold(
                        oracle -> writtenByReplica(oracle, replica.serverUuid(), primaryGtids.get()),
                        mariaDb -> writtenByReplica(mariaDb, replica.serverId(), primaryGtids.get()));
        return Optional.of(knownErrantGtids
                .map(knownErrant -> knownErrant.union(newErrantGtids))
                .orElse(newErrantGtids));
    }

    private static GtidSet writtenByReplica(OracleGtidSet executed, String serverUuid, GtidSet primaryGtids) {
        return GtidSource.parseUuid(serverUuid)
                .<GtidSet>map(
                        replicaUuid -> executed.onlyUuids(Set.of(replicaUuid)).subtract(primaryGtids))
                .orElse(OracleGtidSet.empty());
    }

    private static GtidSet writtenByReplica(MariaDbGtidSet executed, long serverId, GtidSet primaryGtids) {
        List<MariaDbGtid> localGtids = executed.subtract(primaryGtids).lastGtids().stream()
                .filter(lastGtid -> lastGtid.server() == serverId)
                .toList();
        return MariaDbGtidSet.of(localGtids);
    }
}
