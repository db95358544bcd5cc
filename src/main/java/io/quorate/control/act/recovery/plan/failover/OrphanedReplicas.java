package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the servers that need a new source after a server has failed. These are the failed server's replicas and,
 * recursively, the replicas of any such server that is unreachable or is a binlog server. A binlog server only relays
 * the failed server's log. The replicas of any other reachable replica keep their source.
 */
final class OrphanedReplicas {

    private OrphanedReplicas() {}

    static List<Member> reachable(Topology topology, InstanceKey failedServer) {
        List<Member> replicas = new ArrayList<>();
        collectOrphans(topology, failedServer, replicas, new ArrayList<>(), new HashSet<>(Set.of(failedServer)));
        return replicas;
    }

    static List<Member> unreachable(Topology topology, InstanceKey failedServer) {
        List<Member> replicas = new ArrayList<>();
        collectOrphans(topology, failedServer, new ArrayList<>(), replicas, new HashSet<>(Set.of(failedServer)));
        return replicas;
    }

    private static void collectOrphans(
            Topology topology,
            InstanceKey source,
            List<Member> reachable,
            List<Member> unreachable,
            Set<InstanceKey> visited) {
        for (Member replica : topology.replicasOf(source)) {
            if (!visited.add(replica.key())) {
                continue;
            }
            (replica.isLastCheckValid() ? reachable : unreachable).add(replica);
            boolean isBinlogServer =
                    replica.instance().map(Instance::isBinlogServer).orElse(false);
            if (!replica.isLastCheckValid() || isBinlogServer) {
                collectOrphans(topology, replica.key(), reachable, unreachable, visited);
            }
        }
    }
}
