package io.quorate.control.act.reconcile.plan;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topology;
import java.util.List;

/**
 * Enables semi-sync on a primary that was promoted without it, provided that enough replicas will acknowledge its
 * commits.
 *
 * @param settings the semi-sync settings of the primary that this server replaced
 */
record EnablePendingSemiSync(InstanceKey key, SemiSyncSettings settings) implements SingleServerOperation {

    @Override
    public String name() {
        return "enable-semi-sync-master";
    }

    @Override
    public String describe() {
        return "enable semi-sync as source on " + key;
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(namedServers())
                .alsoProbing(knownTopology.replicasOf(key).stream()
                        .filter(Member::isLastCheckValid)
                        .map(Member::key)
                        .toList());
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext.requireReachable(key).plan(primary -> planEnabling(primary, planContext.topology()));
    }

    private PlanningResult planEnabling(Instance primary, Topology topology) {
        if (!canEnable(primary, topology)) {
            return Refusal.of(
                    RefusalCode.TOPOLOGY_CHANGED,
                    key + " is no longer a writable primary with enough acknowledging replicas");
        }
        SemiSyncSettings targetSettings =
                settings.mergedWith(primary.semiSync(), acknowledgingReplicaCount(primary, topology));
        return SingleServerPlans.ready(
                "Enable semi-sync on " + key,
                key,
                List.of(
                        new SettingStep.ConfigureSemiSync(key, targetSettings),
                        new Step.SetSemiSync(key, Step.SetSemiSync.Side.SOURCE, true)),
                List.of());
    }

    static boolean canEnable(Instance primary, Topology topology) {
        return !primary.isReadOnly()
                && (!primary.isReplica() || topology.isAncestor(primary.key(), primary.key()))
                && SemiSyncSettings.canEnableWithoutBlocking(
                        primary.semiSync(), acknowledgingReplicaCount(primary, topology));
    }

    /**
     * The number of replicas that will acknowledge commits: the lower of the primary's semi-sync client count and the
     * number of running replicas with semi-sync enabled. Neither number is reliable alone. The primary still counts a
     * dead replica for a while, and a replica on which semi-sync was just enabled acknowledges only after it
     * reconnects.
     */
    private static long acknowledgingReplicaCount(Instance primary, Topology topology) {
        long runningReplicaCount = topology.replicasOf(primary.key()).stream()
                .filter(replica -> replica.isLastCheckValid() && replica.isReplicating())
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> replica.semiSync().replicaEnabled())
                .count();
        return Math.min(runningReplicaCount, primary.semiSync().sourceClients());
    }
}
