package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Undoes a {@link Detach}. Both threads are started, because the I/O thread may have exhausted its retries while the
 * replica was detached.
 */
public record Reattach(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "reattach-replica-master-host";
    }

    @Override
    public String describe() {
        return "reattach " + replica + " to its source";
    }

    @Override
    public Optional<InstanceKey> joiningServer() {
        return Optional.of(replica);
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .check(probedReplica -> probedReplica.source().isDetached()
                        ? Optional.empty()
                        : Optional.of(Refusal.of(
                                        RefusalCode.WRONG_STATE,
                                        replica + " is not detached: it replicates from " + probedReplica.source())
                                .because(Cause.NOT_DETACHED.of(replica))))
                .plan(this::buildPlan);
    }

    private PlanningResult buildPlan(Replica probedReplica) {
        InstanceKey source = probedReplica.source().reattached();
        List<Step> steps = new ArrayList<>();
        steps.add(probedReplica.stopStep());
        if (probedReplica.channel().usesGtid()) {
            steps.add(probedReplica.changeSource(source, probedReplica.positioning()));
        } else {
            steps.add(new Step.ReadPositions(replica));
            steps.add(probedReplica.changeSource(source, probedReplica.executedPosition()));
        }
        steps.add(new Step.StartReplication(replica, probedReplica.channel().name(), Step.Threads.BOTH));
        return new PlanningResult.Ready(
                Plan.of("Reattach " + replica + " to " + source, new ServerSteps(replica, FailurePolicy.ABORT, steps)),
                Prediction.of(replica, source));
    }
}
