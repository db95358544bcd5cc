package io.quorate.control.act.operations.plan.move;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the best replica of a server and moves the other replicas below the chosen replica.
 *
 * <p>While the source is reachable, even replicas that are ahead of the chosen replica can be moved, because
 * the chosen replica will catch up. If the source is dead, replicas that are ahead of the chosen replica are skipped
 * and reported.
 *
 * <p>Replicas of binlog servers are moved too. The binlog servers themselves are not moved, because they only relay the
 * source's binary log.
 */
public record Regroup(InstanceKey source) implements Operation {

    @Override
    public String name() {
        return "regroup-replicas-gtid";
    }

    @Override
    public String describe() {
        return "regroup the replicas of " + source + " below the best of them";
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(ReplicaSelection.binlogReaders(knownTopology, source, "", source))
                .alsoProbing(namedServers());
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return plan(planContext, MoveBatch::addByGtidOrPseudoGtid);
    }

    /** Adds the move of one replica below the chosen replica. */
    @FunctionalInterface
    interface MoveMethod {
        void add(MoveBatch moveBatch, InstanceKey replica, Instance chosen);
    }

    PlanningResult plan(PlanContext planContext, MoveMethod moveMethod) {
        return planContext
                .requireKnown(source)
                .then(sourceInstance -> chooseReplica(planContext))
                .plan(chosen -> plan(chosen, planContext, moveMethod));
    }

    private Checked<Instance> chooseReplica(PlanContext planContext) {
        if (planContext.replicasOf(source).isEmpty()) {
            return Checked.refused(Refusal.of(RefusalCode.NO_SUITABLE_SERVER, source + " has no replicas")
                    .because(Cause.NO_REPLICAS.of(source)));
        }
        Optional<Instance> best = planContext
                .policy()
                .ranking()
                .rank(planContext.topology(), source)
                .bestWithoutCatchUp();
        return best.map(Checked::of)
                .orElseGet(() -> Checked.refused(Refusal.of(
                                RefusalCode.NO_SUITABLE_SERVER,
                                "none of the replicas of " + source + " can be a source for the others")
                        .because(Cause.NO_CANDIDATE.of())));
    }

    private PlanningResult plan(Instance chosen, PlanContext planContext, MoveMethod moveMethod) {
        MoveBatch moveBatch = new MoveBatch(planContext, chosen.key());
        for (InstanceKey replica : ReplicaSelection.binlogReaders(planContext.topology(), source, "", chosen.key())) {
            checkNotAhead(planContext.topology().member(replica).orElseThrow(), chosen, planContext)
                    .ifPresentOrElse(
                            refusal -> moveBatch.skip(replica, refusal),
                            () -> moveMethod.add(moveBatch, replica, chosen));
        }
        if (moveBatch.isEmpty()) {
            return new PlanningResult.Ready(Plan.EMPTY, Prediction.UNCHANGED.withChosen(chosen.key()));
        }
        return moveBatch
                .toResult("Place the other replicas of " + source + " below " + chosen.key())
                .fold(
                        ready -> new PlanningResult.Ready(
                                ready.plan(), ready.prediction().withChosen(chosen.key())),
                        refusal -> refusal);
    }

    /**
     * Refuses a replica with transactions that the chosen replica can no longer get from the dead source. A move by Pseudo-GTID
     * needs no GTID sets, because it compares the two logs.
     */
    private Optional<Refusal> checkNotAhead(Member replica, Instance chosen, PlanContext planContext) {
        boolean isSourceAlive =
                planContext.member(source).map(Member::isLastCheckValid).orElse(false);
        if (isSourceAlive) {
            return Optional.empty();
        }
        GtidSet replicaReceived =
                replica.instance().flatMap(RelayLogLossCheck::receivedGtids).orElse(null);
        GtidSet chosenReceived = RelayLogLossCheck.receivedGtids(chosen).orElse(null);
        if (replicaReceived == null || chosenReceived == null) {
            return replica.channel()
                    .filter(ReplicationChannel::usesGtid)
                    .map(_ -> Refusal.of(
                            RefusalCode.NO_GTID,
                            "it may have transactions that " + chosen.key() + " cannot get: a GTID set is unknown"));
        }
        if (chosenReceived.contains(replicaReceived)) {
            return Optional.empty();
        }
        GtidSet extraGtids = replicaReceived.subtract(chosenReceived);
        return Optional.of(Refusal.of(
                RefusalCode.WRONG_STATE,
                "it has " + Plurals.of(extraGtids.count(), "transaction") + " that " + chosen.key() + " cannot get: "
                        + extraGtids.toLine()));
    }
}
