package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.OperationScope;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import java.util.List;
import java.util.Optional;

/** Moves a replica below another server, choosing a safe method. */
public record Relocate(InstanceKey replica, InstanceKey below) implements Operation {

    @Override
    public String name() {
        return "relocate-below";
    }

    @Override
    public String describe() {
        return "relocate " + replica + " below " + below;
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(replica, below);
    }

    @Override
    public OperationScope scope(Topology known) {
        return detour(known)
                .map(detour -> detour.scope(known))
                .orElseGet(() -> MoveMethods.scope(known, replica, below));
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
                .check(r -> Replica.checkNotGroupSecondary(r.instance()))
                .then(r -> planContext
                        .requireReachable(below)
                        .check(d -> MoveChecks.checkDifferentGroup(r.instance(), d))
                        .check(d -> MoveChecks.checkNoCycle(planContext, replica, below))
                        .check(d -> MoveChecks.checkCompatible(planContext, r.instance(), d))
                        .then(d -> chooseMethod(planContext, r)))
                .plan(operation -> operation.plan(planContext));
    }

    private Checked<Operation> chooseMethod(PlanContext planContext, Replica r) {
        return MoveMethods.choose(planContext.topology(), replica, below)
                .map(Checked::of)
                .orElseGet(() -> Checked.refused(tooComplex(r)));
    }

    private Refusal tooComplex(Replica r) {
        return new Refusal(
                        RefusalCode.TOO_COMPLEX,
                        replica + " replicates by file and position from " + r.source() + ", and " + below
                                + " is neither its sibling nor its source's source: the matching binlog"
                                + " coordinates are unknown",
                        "move it step by step, or run enable-gtid")
                .because(Cause.NO_MOVE_METHOD.of(replica, below));
    }
}
