package io.quorate.operations.plan.move;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Equivalences.Place;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Position;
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
 * Places a replica that stands still where an earlier move has shown that two logs are at the same place. Refused when
 * the server that has the place is another one by now, or its log was reset and has not come so far again.
 */
public record MoveEquivalent(InstanceKey replica, InstanceKey below) implements Operation {

    @Override
    public String name() {
        return "move-equivalent";
    }

    @Override
    public String describe() {
        return "move " + replica + " below " + below + " by equivalent coordinates";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica, below);
    }

    @Override
    public Concern concern(Topology known) {
        List<InstanceKey> looked = new ArrayList<>(List.of(below));
        known.sourceOf(replica).map(Member::key).ifPresent(looked::add);
        return Concern.changing(List.of(replica)).lookingAt(looked);
    }

    private record Found(Replica replica, BinlogCoordinates at) {}

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .unless(r -> Replica.toGroupMember(r.instance()))
                .unless(r -> Objections.toRing(situation, replica, below))
                .unless(this::toStaying)
                .unless(r -> Objections.toLosingGtid(r, "moving it by coordinates"))
                .unless(MoveEquivalent::toMoving)
                .then(r -> situation
                        .live(below)
                        .unless(d -> Objections.toPair(situation, r.instance(), d))
                        .then(d -> found(r, d, situation)))
                .plan(found -> ready(found, situation));
    }

    private Optional<Refusal> toStaying(Replica replica) {
        return replica.source().equals(below)
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replica.key() + " replicates from " + below + " already",
                        "run start-replica to resume replication"))
                : Optional.empty();
    }

    /** What it executes next would be executed twice. */
    private static Optional<Refusal> toMoving(Replica replica) {
        boolean hasAll = replica.channel().isSqlThreadUpToDate()
                && !replica.channel().ioThread().isRunning();
        boolean isStill = replica.channel().sqlThread() == ThreadState.STOPPED || hasAll;
        return isStill
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replica.key() + " is replicating, so its position keeps changing",
                        "relocate it, or stop-replica first"));
    }

    private Checked<Found> found(Replica r, Instance target, Situation situation) {
        InstanceKey source = r.source().reattached();
        BinlogCoordinates executed = r.channel().executedCoordinates();
        return situation.equivalences().of(source, executed).stream()
                .filter(place -> isStillThere(place, target))
                .findFirst()
                .map(place -> Checked.of(new Found(r, place.at())))
                .orElseGet(() -> Checked.refused(new Refusal(
                                RefusalCode.TOO_COMPLEX,
                                "no coordinates on " + below + " are known to be equivalent to " + executed + " on "
                                        + source,
                                "use relocate, which tries the other methods")
                        .because(Cause.NO_EQUIVALENT_COORDINATES.of(replica))));
    }

    private static boolean isStillThere(Place place, Instance target) {
        return place.server().equals(target.key())
                && place.uuid().equals(target.serverUuid())
                && place.at().compareTo(target.binaryLog().coordinates()) <= 0;
    }

    private Planned ready(Found found, Situation situation) {
        Replica r = found.replica();
        List<Step> steps = new ArrayList<>(List.of(r.stop(), new Step.ReadPositions(replica)));
        steps.addAll(PositionMove.follow(r, below, new Position.At(found.at()), situation.policy()));
        return new Planned.Ready(
                Plan.of(Stage.of(
                        "Place " + replica + " below " + below,
                        new Strand(replica, IfItFails.ABORT, steps, PositionMove.back(r)))),
                Prediction.of(replica, below));
    }
}
