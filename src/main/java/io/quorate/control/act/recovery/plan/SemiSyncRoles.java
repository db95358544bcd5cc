package io.quorate.control.act.recovery.plan;

import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.model.Acknowledgers;
import io.quorate.model.ClusterScope;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.health.AcknowledgerChoice;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The semi-sync settings that a managed durability policy gives to a new primary and its replicas. The record must be
 * committed before any of the steps runs.
 *
 * @param chosen the replicas that will acknowledge the new primary's commits
 * @param record the new primary's record; empty if the policy is {@code async}
 */
public record SemiSyncRoles(InstanceKey primary, List<InstanceKey> chosen, Optional<Acknowledgers> record) {

    public SemiSyncRoles {
        chosen = List.copyOf(chosen);
    }

    /**
     * Assigns the roles; empty if the policy does not manage semi-sync on these servers.
     *
     * @param topology the cluster before the promotion
     * @param preferred future replicas of the successor that can acknowledge without delay
     * @param reserves future replicas that are chosen only if there are too few preferred ones
     */
    public static Optional<SemiSyncRoles> assign(
            DurabilityPolicy policy,
            Topology topology,
            Member oldPrimary,
            Instance successor,
            List<Member> preferred,
            List<Member> reserves) {
        if (!policy.isManaged() || !SemiSyncCluster.isSupported(oldPrimary) || ClusterScope.isMultiSource(successor)) {
            return Optional.empty();
        }
        if (!policy.isLossless()) {
            return Optional.of(new SemiSyncRoles(successor.key(), List.of(), Optional.empty()));
        }
        AcknowledgerChoice choice = new AcknowledgerChoice(policy, topology, successor);
        List<InstanceKey> chosen = choice.choose(usable(preferred), usable(reserves)).stream()
                .map(Member::key)
                .toList();
        Acknowledgers oldRecord = Acknowledgers.of(oldPrimary).orElse(Acknowledgers.NONE);

        // A server that keeps replica-side semi-sync may be repointed later. The reconciler removes the others.
        SortedSet<InstanceKey> servers = new TreeSet<>(oldRecord.servers());
        servers.addAll(chosen);
        topology.members().stream()
                .filter(server -> server.isLastCheckValid()
                        && SemiSyncCluster.semiSync(server).replicaEnabled())
                .forEach(server -> servers.add(server.key()));
        servers.remove(successor.key());

        int required = Math.min(oldRecord.requiredCount(), policy.countFor(successor));
        int count = SemiSyncVerdict.countAfterPromotion(policy, oldPrimary, successor, chosen.size());
        Acknowledgers record = new Acknowledgers(servers, count, Math.max(required, count));
        return Optional.of(new SemiSyncRoles(successor.key(), chosen, Optional.of(record)));
    }

    private static List<Member> usable(List<Member> replicas) {
        return replicas.stream()
                .filter(replica -> SemiSyncCluster.semiSync(replica).isAvailable())
                .toList();
    }

    /** How many acknowledgements the new primary's commits wait for. */
    public int count() {
        return record.map(Acknowledgers::count).orElse(0);
    }

    /**
     * The roles for a primary that may already have taken writes under an earlier record. The result promises no more
     * than that record did.
     */
    public SemiSyncRoles limitedBy(Acknowledgers earlier) {
        return new SemiSyncRoles(
                primary,
                chosen,
                record.map(planned -> planned.plus(earlier.servers()).withCountAtMost(earlier.count())));
    }

    /** The steps to run on the new primary before it becomes writable. */
    public List<Step> primarySteps() {
        List<Step> steps = new ArrayList<>();
        if (count() > 0) {
            steps.add(new SettingStep.ConfigureSemiSync(primary, DurabilityPolicy.sourceSettings(count())));
        }
        steps.add(new Step.SetSemiSync(primary, Side.SOURCE, count() > 0));
        return steps;
    }

    /** The step to run on a replica of the new primary before its I/O thread starts; empty if none is needed. */
    public Optional<Step> replicaStep(Instance replica) {
        boolean isChosen = chosen.contains(replica.key());
        return isChosen || replica.semiSync().replicaEnabled()
                ? Optional.of(new Step.SetSemiSync(replica.key(), Side.REPLICA, isChosen))
                : Optional.empty();
    }

    /** Whether the replica must begin or cease to acknowledge. */
    public boolean changesRoleOf(Instance replica) {
        return chosen.contains(replica.key()) != replica.semiSync().replicaEnabled();
    }
}
