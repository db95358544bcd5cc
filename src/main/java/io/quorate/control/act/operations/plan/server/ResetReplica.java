package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.RelayLogLossCheck;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code RESET REPLICA ALL} on the channel that connects a server to its topology. This deletes the channel's
 * credentials, TLS settings and relay logs.
 */
public record ResetReplica(InstanceKey key) implements SingleServerOperation {

    @Override
    public String name() {
        return "reset-slave";
    }

    @Override
    public String describe() {
        return "reset replication on " + key;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReachable(key)
                .check(this::checkNotGroupSecondary)
                .plan(instance -> reset(instance, planContext));
    }

    private Optional<Refusal> checkNotGroupSecondary(Instance instance) {
        return instance.isGroupSecondary()
                ? Optional.of(Refusal.of(
                        RefusalCode.GROUP_MEMBER,
                        key + " is a secondary of a replication group and has no source of its own"))
                : Optional.empty();
    }

    /** A server without a source needs no reset. */
    private PlanningResult reset(Instance instance, PlanContext planContext) {
        return instance.channel()
                .<PlanningResult>map(channel -> reset(new Replica(instance, channel), planContext))
                .orElseGet(SingleServerPlans::noChange);
    }

    private PlanningResult reset(Replica replica, PlanContext planContext) {
        PlanningResult.Ready ready = SingleServerPlans.ready(
                "Reset replication on " + key,
                key,
                List.of(
                        replica.stopStep(),
                        new Step.ResetReplication(key, replica.channel().name())),
                replica.restartSteps());
        Prediction prediction = ready.prediction()
                .withoutSource(key)
                .withRisks(List.of("The account" + quotedUser(replica)
                        + " and the TLS settings with which " + key + " replicated from " + replica.source()
                        + " will be deleted"));
        return RelayLogLossCheck.refuseIfDataLoss(
                planContext.topology(),
                replica,
                ready.plan().steps(),
                new PlanningResult.Ready(ready.plan(), prediction));
    }

    private static String quotedUser(Replica replica) {
        String user = replica.channel().user();
        return user.isEmpty() ? "" : " '" + user + "'";
    }
}
