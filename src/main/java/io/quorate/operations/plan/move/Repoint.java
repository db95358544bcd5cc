package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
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
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Points a replica at a source that has the same history: the one it has already, or another name or a binlog server of
 * it. By GTID it finds its place by itself; by file and position it goes on at the same coordinates, which is right only
 * if the other source has the same log: whoever asks vouches for that. The source may be unreachable.
 *
 * @param below empty for the source it has
 */
public record Repoint(InstanceKey replica, Optional<InstanceKey> below) implements Operation {

    @Override
    public String name() {
        return "repoint";
    }

    @Override
    public String describe() {
        return "repoint " + replica + below.map(source -> " at " + source).orElse(" at its source");
    }

    @Override
    public List<InstanceKey> named() {
        List<InstanceKey> keys = new ArrayList<>(List.of(replica));
        below.ifPresent(keys::add);
        return keys;
    }

    @Override
    public Concern concern(Topology known) {
        List<InstanceKey> sources = new ArrayList<>(
                known.sourceOf(replica).stream().map(m -> m.key()).toList());
        below.ifPresent(sources::add);
        return Concern.changing(List.of(replica)).lookingAt(sources);
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .then(r -> checked(r, below.orElse(r.source()), situation))
                .plan(pair -> ready(pair, situation));
    }

    /** A replica, and the source that it may be pointed at. */
    record Pair(Replica replica, Instance source) {}

    static Checked<Pair> checked(Replica replica, InstanceKey source, Situation situation) {
        return Checked.of(replica)
                .unless(r -> Replica.toGroupMember(r.instance()))
                .unless(r -> toDetached(r, source))
                .then(r -> situation.known(source).map(instance -> new Pair(r, instance)))
                .unless(p -> Objections.toRing(situation, p.replica().key(), source))
                .unless(p -> Objections.toPair(situation, p.replica().instance(), p.source()))
                .unless(Repoint::toPlace)
                .unless(p -> RelayLogLoss.refusal(situation.topology(), p.replica(), source));
    }

    private static Optional<Refusal> toDetached(Replica replica, InstanceKey source) {
        return source.isDetached()
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replica.key() + " is detached from " + source.reattached(),
                        "run reattach-replica, or name the source to repoint it at"))
                : Optional.empty();
    }

    private static Optional<Refusal> toPlace(Pair pair) {
        Replica replica = pair.replica();
        if (replica.channel().usesGtid()) {
            return Objections.toReach(replica, pair.source());
        }
        if (replica.channel().executedCoordinates().isEmpty()) {
            return Optional.of(Refusal.of(
                    RefusalCode.WRONG_STATE,
                    replica.key() + " has never applied an event, so its source coordinates are unknown"));
        }
        boolean isBehind = pair.source().isBinlogServer()
                && pair.source()
                                .binaryLog()
                                .coordinates()
                                .compareTo(replica.channel().executedCoordinates())
                        < 0;
        return isBehind
                ? Optional.of(Refusal.of(
                                RefusalCode.CANNOT_REPLICATE, pair.source().key() + " is behind " + replica.key())
                        .because(Cause.BINLOG_SERVER_BEHIND.of(pair.source().key())))
                : Optional.empty();
    }

    static Planned ready(Pair pair, Situation situation) {
        InstanceKey key = pair.replica().key();
        InstanceKey source = pair.source().key();
        return new Planned.Ready(
                Plan.of(Stage.of("Point " + key + " at " + source, strand(pair, situation, IfItFails.ABORT))),
                Prediction.of(key, source).risking(risks(pair, situation)));
    }

    static Strand strand(Pair pair, Situation situation, IfItFails ifItFails) {
        Replica replica = pair.replica();
        List<Step> steps = new ArrayList<>();
        steps.add(replica.stop());
        if (replica.channel().usesGtid()) {
            steps.add(replica.follow(pair.source().key(), replica.positioning()));
        } else {
            steps.add(new Step.ReadPositions(replica.key()));
            steps.add(replica.follow(pair.source().key(), replica.executed()));
        }
        steps.addAll(replica.restart());
        if (isReachable(pair, situation)) {
            GtidMove.awaiting(replica, situation.policy()).ifPresent(steps::add);
        }
        return new Strand(replica.key(), ifItFails, steps, PositionMove.back(replica));
    }

    private static boolean isReachable(Pair pair, Situation situation) {
        return situation
                .member(pair.source().key())
                .map(m -> m.isLastCheckValid())
                .orElse(false);
    }

    static List<String> risks(Pair pair, Situation situation) {
        List<String> risks = new ArrayList<>();
        Replica replica = pair.replica();
        boolean isNew = !replica.source().equals(pair.source().key());
        if (isNew && !replica.channel().usesGtid()) {
            risks.add(replica.key() + " continues at the same file and position, which is correct only if "
                    + pair.source().key() + " has the same binary log as " + replica.source());
        }
        if (!isReachable(pair, situation)) {
            risks.add(
                    pair.source().key() + " is unreachable: " + replica.key() + " will not replicate until it is back");
        }
        risks.addAll(Risks.ofStanding(replica));
        risks.addAll(Risks.ofVersions(replica.instance(), pair.source()));
        if (isNew && replica.channel().usesGtid()) {
            risks.addAll(Risks.ofSpreading(replica.instance(), pair.source()));
        }
        return risks;
    }
}
