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
 * Undoes a {@link Detach}. Both threads are started: the one that fetches may have given up trying while it was detached,
 * which is no wish of anybody.
 */
public record Reattach(InstanceKey replica) implements Operation {

    @Override
    public String name() {
        return "reattach-replica-master-host";
    }

    @Override
    public String describe() {
        return "reattach " + replica + " to its source";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica);
    }

    @Override
    public Optional<InstanceKey> joining() {
        return Optional.of(replica);
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .unless(r -> r.source().isDetached()
                        ? Optional.empty()
                        : Optional.of(Refusal.of(
                                        RefusalCode.WRONG_STATE,
                                        replica + " is not detached: it replicates from " + r.source())
                                .because(Cause.NOT_DETACHED.of(replica))))
                .plan(this::ready);
    }

    private Planned ready(Replica r) {
        InstanceKey source = r.source().reattached();
        List<Step> steps = new ArrayList<>();
        steps.add(r.stop());
        if (r.channel().usesGtid()) {
            steps.add(r.follow(source, r.positioning()));
        } else {
            steps.add(new Step.ReadPositions(replica));
            steps.add(r.follow(source, r.executed()));
        }
        steps.add(new Step.StartReplication(replica, r.channel().name(), Step.Threads.BOTH));
        return new Planned.Ready(
                Plan.of(Stage.of("Reattach " + replica + " to " + source, new Strand(replica, IfItFails.ABORT, steps))),
                Prediction.of(replica, source));
    }
}
