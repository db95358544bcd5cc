package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.Optional;

/** Moves a replica below another server, choosing a safe method. */
public record Relocate(InstanceKey replica, InstanceKey below) implements SingleMove {

    @Override
    public String name() {
        return "relocate-below";
    }

    @Override
    public String describe() {
        return "relocate " + replica + " below " + below;
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return detour(knownTopology)
                .map(detour -> detour.scope(knownTopology))
                .orElseGet(() -> MoveMethods.scope(knownTopology, replica, below));
    }

    /** Returns a detour only if no direct move is possible. */
    private Optional<BinlogServerDetour> detour(Topology topology) {
        return MoveMethods.choose(topology, replica, below).isPresent()
                ? Optional.empty()
                : BinlogServerDetour.find(topology, replica, below);
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return detour(planContext.topology())
                .map(detour -> detour.plan(planContext))
                .orElseGet(() -> planDirect(planContext));
    }

    private PlanningResult planDirect(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .check(probedReplica -> Replica.checkNotGroupSecondary(probedReplica.instance()))
                .then(probedReplica -> planContext
                        .requireReachable(below)
                        .check(target -> MoveChecks.checkDifferentGroup(probedReplica.instance(), target))
                        .check(target -> MoveChecks.checkNoCycle(planContext, replica, below))
                        .check(target -> MoveChecks.checkCompatible(planContext, probedReplica.instance(), target))
                        .then(target -> chooseMethod(planContext, probedReplica)))
                .plan(operation -> operation.plan(planContext));
    }

    private Checked<Operation> chooseMethod(PlanContext planContext, Replica probedReplica) {
        return MoveMethods.choose(planContext.topology(), replica, below)
                .map(Checked::of)
                .orElseGet(() -> Checked.refused(noMethodRefusal(probedReplica)));
    }

    private Refusal noMethodRefusal(Replica probedReplica) {
        return new Refusal(
                        RefusalCode.NO_MOVE_METHOD,
                        replica + " replicates by file and position from " + probedReplica.source() + ", and " + below
                                + " is neither its sibling nor its source's source: the matching binlog"
                                + " coordinates are unknown",
                        "move it step by step, or run enable-gtid")
                .because(Cause.NO_MOVE_METHOD.of(replica, below));
    }
}
