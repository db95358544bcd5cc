package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes the name of a replica's source unusable ({@code //host}), so that it cannot follow it until it is reattached. What
 * it has received by GTID is received again then.
 */
public record Detach(InstanceKey replica) implements Operation {

    @Override
    public String name() {
        return "detach-replica-master-host";
    }

    @Override
    public String describe() {
        return "detach " + replica + " from its source";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica);
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .unless(r -> Replica.toGroupMember(r.instance()))
                .unless(r -> r.source().isDetached()
                        ? Optional.of(Refusal.of(
                                        RefusalCode.WRONG_STATE,
                                        replica + " is detached already, from "
                                                + r.source().reattached())
                                .because(Cause.ALREADY_DETACHED.of(replica)))
                        : Optional.empty())
                .unless(r -> RelayLogLoss.refusal(situation.topology(), r, r.source()))
                .plan(this::ready);
    }

    private Planned ready(Replica r) {
        List<Step> steps = new ArrayList<>();
        steps.add(r.stop());
        steps.add(new Step.DetachSource(replica, r.channel().name(), r.source()));
        steps.addAll(r.restart());
        return new Planned.Ready(
                Plan.of(Stage.of(
                        "Detach " + replica + " from " + r.source(),
                        new Strand(replica, IfItFails.ABORT, steps, r.restart()))),
                Prediction.SAME
                        .cutting(replica)
                        .risking(List.of(replica + " receives nothing from " + r.source()
                                + " until it is reattached; its I/O thread eventually stops retrying")));
    }
}
