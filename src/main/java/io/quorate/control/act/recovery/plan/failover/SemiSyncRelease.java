package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Annotations;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Unblocks replicas whose applier waits for a semi-sync acknowledgement that will never arrive. Such a replica cannot
 * be stopped or repointed, and cannot pass on transactions that only it has received.
 */
public final class SemiSyncRelease {

    private SemiSyncRelease() {}

    /**
     * Disables the source side of semi-sync on each waiting replica. Skips a replica that has enough semi-sync replicas
     * of its own, because its wait will end.
     */
    public static Plan plan(Topology topology, Map<InstanceKey, Blockage> blockages) {
        List<ServerSteps> serverSteps = topology.members().stream()
                .filter(member -> blockages.get(member.key()) == Blockage.SEMI_SYNC_WAIT)
                .filter(member -> hasTooFewSemiSyncReplicas(member))
                .map(member -> ServerSteps.of(
                        member.key(),
                        ServerSteps.FailurePolicy.REPORT_ONLY,
                        new Step.SetSemiSync(member.key(), Step.SetSemiSync.Side.SOURCE, false)))
                .toList();
        return serverSteps.isEmpty()
                ? Plan.EMPTY
                : Plan.of(new Stage("Disable the source side of semi-sync on waiting replicas", serverSteps));
    }

    private static boolean hasTooFewSemiSyncReplicas(Member replica) {
        return replica.instance()
                .filter(server -> server.semiSync().sourceClients()
                        < Math.max(1, server.semiSync().waitForReplicas()))
                .isPresent();
    }

    /**
     * A copy of the failure that shows the source side of semi-sync as off on the released replicas. The planner then
     * knows to enable it again on the server that it promotes.
     */
    public static PrimaryFailure withSourceSideDisabled(
            PrimaryFailure failure, Collection<InstanceKey> releasedReplicas) {
        Topology topology = failure.topology();
        return failure.withTopology(Topology.of(
                topology.name(),
                topology.members().stream()
                        .map(member -> releasedReplicas.contains(member.key())
                                ? observationWithSourceSideDisabled(member)
                                : member.observation())
                        .toList(),
                key -> topology.member(key).map(Member::annotations).orElse(Annotations.NONE)));
    }

    private static Observation observationWithSourceSideDisabled(Member replica) {
        Observation observation = replica.observation();
        return observation
                .instance()
                .map(server -> observation.withInstance(server.withSemiSync(disableSourceSide(server.semiSync()))))
                .orElse(observation);
    }

    private static SemiSync disableSourceSide(SemiSync semiSync) {
        return new SemiSync(
                semiSync.isAvailable(),
                false,
                false,
                semiSync.sourceTimeout(),
                semiSync.waitForReplicas(),
                semiSync.waitsWithoutReplicas(),
                semiSync.sourceClients(),
                0,
                semiSync.replicaEnabled(),
                semiSync.replicaActive(),
                semiSync.priority(),
                semiSync.isLossless());
    }
}
