package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import java.util.List;
import java.util.Optional;

/** Places a replica below another server, in whatever way is safe. */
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
    public List<InstanceKey> named() {
        return List.of(replica, below);
    }

    @Override
    public Concern concern(Topology known) {
        return detour(known)
                .map(detour -> detour.concern(known))
                .orElseGet(() -> Methods.concern(known, replica, below));
    }

    /** Where no single step will do. */
    private Optional<Detour> detour(Topology topology) {
        return Methods.choose(topology, replica, below).isPresent()
                ? Optional.empty()
                : Detour.find(topology, replica, below);
    }

    @Override
    public Planned plan(Situation situation) {
        return detour(situation.topology())
                .map(detour -> detour.plan(situation))
                .orElseGet(() -> direct(situation));
    }

    private Planned direct(Situation situation) {
        return situation
                .replica(replica)
                .unless(r -> Replica.toGroupMember(r.instance()))
                .then(r -> situation
                        .live(below)
                        .unless(d -> Objections.toOwnGroup(r.instance(), d))
                        .unless(d -> Objections.toRing(situation, replica, below))
                        .unless(d -> Objections.toPair(situation, r.instance(), d))
                        .then(d -> chosen(situation, r)))
                .plan(operation -> operation.plan(situation));
    }

    private Checked<Operation> chosen(Situation situation, Replica r) {
        return Methods.choose(situation.topology(), replica, below)
                .map(Checked::of)
                .orElseGet(() -> Checked.refused(tooComplex(r)));
    }

    private Refusal tooComplex(Replica r) {
        return new Refusal(
                        RefusalCode.TOO_COMPLEX,
                        replica + " replicates by file and position from " + r.source() + ", and " + below
                                + " is neither its sibling nor its source's source: the matching binlog"
                                + " coordinates are unknown",
                        "move it step by step, or enable-gtid")
                .because(Cause.NO_MOVE_METHOD.of(replica, below));
    }
}
