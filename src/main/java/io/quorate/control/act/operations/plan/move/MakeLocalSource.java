package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Replaces an intermediate source with one of its replicas. The replica moves below its grandparent and its siblings
 * move below the replica, by GTID or Pseudo-GTID. The old source is not modified and may be dead.
 */
public record MakeLocalSource(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "make-local-master";
    }

    @Override
    public String describe() {
        return "let " + replica + " take over from the intermediate source above it";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> serversToChange = new ArrayList<>(namedServers());
        Optional<InstanceKey> source = knownTopology.sourceOf(replica).map(Member::key);
        source.ifPresent(sourceKey -> knownTopology.replicasOf(sourceKey).forEach(m -> serversToChange.add(m.key())));
        List<InstanceKey> serversToProbe = new ArrayList<>(source.stream().toList());
        source.flatMap(knownTopology::sourceOf).map(Member::key).ifPresent(serversToProbe::add);
        return OperationScope.changing(serversToChange).alsoProbing(serversToProbe);
    }

    private record Promotion(Replica replica, InstanceKey source, Instance grandparent) {}

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .then(probedReplica -> planContext
                        .requireKnown(probedReplica.source())
                        .then(Replica::of)
                        .then(intermediate -> planContext.requireReachable(intermediate.source()))
                        .map(grandparent -> new Promotion(probedReplica, probedReplica.source(), grandparent)))
                .plan(promotion -> plan(promotion, planContext));
    }

    private PlanningResult plan(Promotion promotion, PlanContext planContext) {
        PlanningResult moveUp = PseudoGtidMove.isPossible(promotion.replica(), promotion.grandparent())
                ? PseudoGtidMove.check(planContext, promotion.replica(), promotion.grandparent())
                        .plan(move -> Match.buildPlan(move, planContext))
                : GtidMove.check(planContext, promotion.replica(), promotion.grandparent())
                        .plan(move -> MoveByGtid.buildPlan(move, planContext));
        return moveUp.fold(ready -> withSiblings(ready, promotion, planContext), this::withRemedy);
    }

    private PlanningResult withRemedy(Refusal refusal) {
        return refusal.code() == RefusalCode.NO_GTID
                ? new Refusal(refusal.code(), refusal.reason(), "use take-master to swap the replica with its source")
                        .because(refusal.causes())
                : refusal;
    }

    private PlanningResult withSiblings(PlanningResult.Ready ready, Promotion promotion, PlanContext planContext) {
        MoveBatch moveBatch = new MoveBatch(planContext, replica);
        for (Member sibling : planContext.replicasOf(promotion.source())) {
            if (!sibling.key().equals(replica)) {
                moveBatch.addByGtidOrPseudoGtid(
                        sibling.key(), promotion.replica().instance());
            }
        }
        Stage siblings = moveBatch.stage("Place the siblings of " + replica + " below it");
        Plan plan = siblings.stepsPerServer().isEmpty()
                ? ready.plan()
                : ready.plan().then(Plan.of(siblings));
        return new PlanningResult.Ready(
                plan,
                moveBatch
                        .prediction()
                        .withSource(replica, promotion.grandparent().key())
                        .withRisks(ready.prediction().risks()));
    }
}
