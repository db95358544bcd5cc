package io.quorate.control.act.operations.plan.gtid;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.RelayLogLossCheck;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel.Positioning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Switches a replica from GTID positioning to file and position. It keeps its source and its current position. */
public record DisableGtid(InstanceKey key) implements SingleServerOperation {

    @Override
    public String name() {
        return "disable-gtid";
    }

    @Override
    public String describe() {
        return "switch GTID off for " + key;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(key)
                .check(this::checkUsesGtid)
                .check(this::checkCoordinatesKnown)
                .plan(replica -> disable(replica, planContext));
    }

    private Optional<Refusal> checkUsesGtid(Replica replica) {
        return replica.positioning() == Positioning.FILE_AND_POSITION
                ? Optional.of(Refusal.of(RefusalCode.WRONG_STATE, key + " does not use GTID")
                        .because(Cause.GTID_ALREADY_OFF.of(key)))
                : Optional.empty();
    }

    /**
     * Refuses if the replica's executed coordinates are unknown. After a move by GTID they are empty until the replica
     * has applied a transaction from the new source.
     */
    private Optional<Refusal> checkCoordinatesKnown(Replica replica) {
        return replica.channel().executedCoordinates().isEmpty()
                ? Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                "the position of " + key + " in the binary log of " + replica.source() + " is unknown",
                                "wait until it has applied a transaction from that source")
                        .because(Cause.CANNOT_DISABLE_GTID.of(key)))
                : Optional.empty();
    }

    private PlanningResult disable(Replica replica, PlanContext planContext) {
        List<Step> steps = new ArrayList<>();
        steps.add(replica.stopStep());
        steps.add(new Step.ReadPositions(key));
        steps.add(replica.changeSource(replica.source(), replica.executedPosition()));
        steps.addAll(replica.restartSteps());
        if (replica.channel().isReplicating()) {
            steps.add(Step.AwaitReplicating.withSettleTime(
                    key, replica.channel().name(), planContext.policy().replicaTimeout()));
        }
        PlanningResult plan = SingleServerPlans.ready("Switch GTID off for " + key, key, steps, replica.restartSteps());
        return RelayLogLossCheck.refuseIfDataLoss(planContext.topology(), replica, steps, plan);
    }
}
