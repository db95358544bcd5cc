package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Answers whether one server could replicate from another, without planning a move. */
public final class Compatibility {

    private Compatibility() {}

    /**
     * Returns the first failed check; empty if all pass.
     *
     * @param byGtid whether to check GTID positioning too
     */
    public static Optional<Refusal> check(
            PlanContext planContext, InstanceKey replica, InstanceKey source, boolean byGtid) {
        return planContext
                .requireKnown(replica)
                .then(replicaInstance -> planContext
                        .requireKnown(source)
                        .check(sourceInstance ->
                                MoveChecks.checkCompatible(planContext, replicaInstance, sourceInstance))
                        .then(sourceInstance -> byGtid
                                ? Replica.of(replicaInstance)
                                        .check(probedReplica ->
                                                GtidMove.checkGtidCompatible(probedReplica, sourceInstance))
                                        .check(probedReplica ->
                                                MoveChecks.checkNotPurged(probedReplica, sourceInstance))
                                        .map(probedReplica -> sourceInstance)
                                : Checked.of(sourceInstance)))
                .refusal();
    }

    /** Merges clusters into one topology, for requests that name servers of several clusters. */
    public static Topology merge(Collection<Topology> clusters) {
        List<Topology> distinctClusters = new ArrayList<>();
        for (Topology cluster : clusters) {
            if (distinctClusters.stream()
                    .noneMatch(existingCluster -> existingCluster.name().equals(cluster.name()))) {
                distinctClusters.add(cluster);
            }
        }
        if (distinctClusters.size() == 1) {
            return distinctClusters.get(0);
        }
        List<Observation> observations = new ArrayList<>();
        distinctClusters.forEach(cluster -> cluster.members().forEach(m -> observations.add(m.observation())));
        String name = distinctClusters.stream()
                .map(Topology::name)
                .sorted()
                .findFirst()
                .orElse("");
        return Topology.of(
                name,
                observations,
                key -> distinctClusters.stream()
                        .flatMap(cluster -> cluster.member(key).stream())
                        .map(Member::annotations)
                        .findFirst()
                        .orElse(Annotations.NONE));
    }
}
