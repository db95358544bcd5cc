package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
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
 * Makes one replica of a dead primary the new one, with nothing around it: no hooks, no choice of a better one. Its
 * siblings go below it by GTID. Refused while the primary answers, and while a sibling has more than the replica.
 */
public record MakePrimary(InstanceKey replica) implements Operation {

    @Override
    public String name() {
        return "make-master";
    }

    @Override
    public String describe() {
        return "make " + replica + " the primary";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica);
    }

    @Override
    public Concern concern(Topology known) {
        List<InstanceKey> changed = new ArrayList<>(named());
        Optional<InstanceKey> source = known.sourceOf(replica).map(Member::key);
        source.ifPresent(s -> known.replicasOf(s).forEach(m -> changed.add(m.key())));
        return Concern.changing(changed).lookingAt(source.stream().toList());
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .unless(r -> Replica.toGroupMember(r.instance()))
                .unless(r -> toLiving(r, situation))
                .unless(r -> toMoreAdvanced(r, situation))
                .plan(r -> ready(r, situation));
    }

    private static Optional<Refusal> toLiving(Replica r, Situation situation) {
        Optional<Member> source = situation.member(r.source());
        if (source.map(Member::isLastCheckValid).orElse(false)) {
            return Optional.of(new Refusal(
                            RefusalCode.WRONG_STATE,
                            r.source() + " is reachable and is still the primary",
                            "graceful-master-takeover replaces a running primary without loss")
                    .because(Cause.SOURCE_REACHABLE.of(r.source())));
        }
        return source.flatMap(Member::instance).filter(Instance::isReplica).isPresent()
                ? Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                r.source() + " is not the primary but a replica itself",
                                "make-local-master takes over from it")
                        .because(Cause.SOURCE_IS_REPLICA.of(r.source())))
                : Optional.empty();
    }

    private Optional<Refusal> toMoreAdvanced(Replica r, Situation situation) {
        Optional<GtidSet> own = r.instance().gtid().executed();
        if (own.isEmpty() || !r.channel().usesGtid()) {
            return Optional.of(new Refusal(
                    RefusalCode.NO_GTID,
                    replica + " replicates by file and position",
                    "use recover, which tries the other methods"));
        }
        for (Member sibling : situation.replicasOf(r.source())) {
            Optional<GtidSet> more = sibling.instance()
                    .filter(i -> !i.key().equals(replica) && sibling.isLastCheckValid())
                    .flatMap(i -> i.gtid().executed())
                    .filter(theirs -> !own.get().contains(theirs));
            if (more.isPresent()) {
                return Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                sibling.key() + " has transactions that " + replica + " lacks: "
                                        + more.get().subtract(own.get()).toLine(),
                                "make that one the primary, or use recover")
                        .because(Cause.SIBLING_AHEAD.of(replica, sibling.key())));
            }
        }
        return Optional.empty();
    }

    private Planned ready(Replica r, Situation situation) {
        Many many = new Many(situation, replica);
        for (Member sibling : situation.replicasOf(r.source())) {
            if (!sibling.key().equals(replica)) {
                many.addByGtid(sibling.key(), r.instance());
            }
        }
        Stage promotion = Stage.of(
                "Disconnect " + replica + " from " + r.source(),
                Strand.of(
                        replica,
                        IfItFails.ABORT,
                        r.stop(),
                        new Step.DetachSource(replica, r.channel().name(), r.source())));
        Stage opening = Stage.of(
                "Make " + replica + " writable",
                Strand.of(replica, IfItFails.ABORT, new Step.SetReadOnly(replica, false, false, Step.STATEMENT_LIMIT)));
        return new Planned.Ready(
                Plan.of(promotion, many.stage("Place the siblings of " + replica + " below it"), opening),
                many.prediction()
                        .cutting(replica)
                        .risking(List.of("if " + r.source() + " comes back, there will be two primaries")));
    }
}
