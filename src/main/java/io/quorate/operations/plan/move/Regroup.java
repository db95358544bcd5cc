package io.quorate.operations.plan.move;

import io.quorate.model.Amount;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import java.util.List;
import java.util.Optional;

/**
 * Picks the best of a server's replicas and places the others below it. While the server answers nobody is left behind:
 * what the chosen one lacks, it still gets. Of a dead server's replicas those that have more than the chosen one stay
 * where they are, and are named. Replicas of its binlog servers are among them; these stay, since they hold its log alone.
 */
public record Regroup(InstanceKey source) implements Operation {

    @Override
    public String name() {
        return "regroup-replicas-gtid";
    }

    @Override
    public String describe() {
        return "regroup the replicas of " + source + " below the best of them";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(source);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(Selection.readers(known, source, "", source)).lookingAt(named());
    }

    @Override
    public Planned plan(Situation situation) {
        return plan(situation, Many::addByGtidOrMatching);
    }

    /** How one of them gets below the chosen one. */
    @FunctionalInterface
    interface Means {
        void add(Many many, InstanceKey replica, Instance chosen);
    }

    Planned plan(Situation situation, Means means) {
        return situation.known(source).then(s -> chosen(situation)).plan(chosen -> plan(chosen, situation, means));
    }

    private Checked<Instance> chosen(Situation situation) {
        if (situation.replicasOf(source).isEmpty()) {
            return Checked.refused(
                    Refusal.of(RefusalCode.NOBODY, source + " has no replicas").because(Cause.NO_REPLICAS.of(source)));
        }
        Optional<Instance> best =
                situation.policy().ranking().rank(situation.topology(), source).bestWithoutCatchUp();
        return best.map(Checked::of)
                .orElseGet(() -> Checked.refused(Refusal.of(
                                RefusalCode.NOBODY,
                                "none of the replicas of " + source + " can be a source for the others")
                        .because(Cause.NO_CANDIDATE.of())));
    }

    private Planned plan(Instance chosen, Situation situation, Means means) {
        Many many = new Many(situation, chosen.key());
        for (InstanceKey replica : Selection.readers(situation.topology(), source, "", chosen.key())) {
            ahead(situation.topology().member(replica).orElseThrow(), chosen, situation)
                    .ifPresentOrElse(why -> many.leave(replica, why), () -> means.add(many, replica, chosen));
        }
        if (many.isEmpty()) {
            return new Planned.Ready(Plan.NOTHING, Prediction.SAME.choosing(chosen.key()));
        }
        return many.planned("Place the other replicas of " + source + " below " + chosen.key())
                .fold(
                        ready -> new Planned.Ready(
                                ready.plan(), ready.prediction().choosing(chosen.key())),
                        refusal -> refusal);
    }

    /** Against one that has what the chosen one will never get. */
    private Optional<Refusal> ahead(Member replica, Instance chosen, Situation situation) {
        boolean isSourceAlive =
                situation.member(source).map(Member::isLastCheckValid).orElse(false);
        if (isSourceAlive) {
            return Optional.empty();
        }
        Optional<GtidSet> own = received(replica.instance());
        Optional<GtidSet> theirs = received(Optional.of(chosen));
        return own.flatMap(mine -> theirs.filter(has -> !has.contains(mine)).map(has -> mine.subtract(has)))
                .map(more -> Refusal.of(
                        RefusalCode.WRONG_STATE,
                        "it has " + Amount.of(more.count(), "transaction") + " that " + chosen.key() + " cannot get: "
                                + more.toLine()));
    }

    private static Optional<GtidSet> received(Optional<Instance> instance) {
        Optional<GtidSet> executed = instance.flatMap(i -> i.gtid().executed());
        Optional<GtidSet> waiting = instance.flatMap(i -> Replica.of(i).value())
                .flatMap(r -> r.channel().retrievedGtids());
        return executed.map(e -> waiting.map(e::union).orElse(e));
    }
}
