package io.quorate.control.act.recovery.plan.semisync;

import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import java.util.List;
import java.util.Optional;

/** What Quorate is entitled to change in the semi-sync of one source and its replicas. */
public sealed interface SemiSyncGoal {

    InstanceKey source();

    default DurabilityPolicy policy() {
        return DurabilityPolicy.UNMANAGED;
    }

    /** Brings the whole cluster of this primary to its declared durability. */
    record Declared(InstanceKey source, DurabilityPolicy policy) implements SemiSyncGoal {}

    /** Gives a lossless primary that the leader cannot reach the acknowledging replicas that its record expects. */
    record Recorded(InstanceKey source, DurabilityPolicy policy) implements SemiSyncGoal {}

    /**
     * A semi-sync recovery.
     *
     * @param chosen fixed at the start, because the source counts a replica only some time after its reconnect
     */
    record ByPriority(InstanceKey source, SemiSyncRule rule, List<InstanceKey> chosen) implements SemiSyncGoal {

        public static ByPriority choose(Topology topology, InstanceKey source, SemiSyncRule rule) {
            SemiSync settings =
                    topology.member(source).map(SemiSyncCluster::semiSync).orElse(SemiSync.NONE);
            List<Member> running = topology.replicasOf(source).stream()
                    .filter(replica -> replica.isLastCheckValid() && replica.isReplicating())
                    .toList();
            return new ByPriority(source, rule, rule.choose(running, settings));
        }
    }

    /** Enables semi-sync on a primary that was promoted without it, with the settings of the primary that it replaced. */
    record Inherited(InstanceKey source, SemiSyncSettings settings) implements SemiSyncGoal {}

    /** Releases the commits that a replica has received without acknowledging them. */
    record Released(InstanceKey source) implements SemiSyncGoal {}

    /**
     * Disables the source side on a replica whose applier waits for acknowledgements that no server can send.
     *
     * @param leftBehind the replicas that the server had as the primary, and that are not expected back
     */
    record Unblocked(InstanceKey source, List<InstanceKey> leftBehind) implements SemiSyncGoal {}

    /** Empty if the source has changed so that the goal no longer applies. */
    default Optional<SemiSyncCluster> clusterIn(Topology topology) {
        if (this instanceof Declared) {
            return SemiSyncCluster.of(topology, policy())
                    .filter(cluster -> cluster.primary().key().equals(source()));
        }
        boolean expectsReachable = !(this instanceof Recorded);
        return topology.member(source())
                .filter(server -> server.isLastCheckValid() == expectsReachable)
                .flatMap(Member::instance)
                .map(server -> new SemiSyncCluster(topology, server, policy()));
    }
}
