package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Strand.IfItFails;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A move in two steps around binlog servers. These hand on their source's log as it is: a replica below one may go on
 * below its source at the same coordinates, and one that has got below that source may go on below the binlog server. So
 * whoever wants to get away from a binlog server, or to one, goes by way of its source.
 *
 * @param via the source of the binlog server in question
 */
record Detour(InstanceKey replica, InstanceKey via, InstanceKey below) {

    /** Empty when no binlog server is in the way. */
    static Optional<Detour> find(Topology topology, InstanceKey replica, InstanceKey below) {
        Optional<InstanceKey> source = topology.sourceOf(replica).map(Member::key);
        return source.flatMap(own -> behindBinlogServer(topology, own))
                .or(() -> behindBinlogServer(topology, below))
                .filter(via -> !via.equals(replica) && !source.equals(Optional.of(via)) && !via.equals(below))
                .map(via -> new Detour(replica, via, below));
    }

    private static Optional<InstanceKey> behindBinlogServer(Topology topology, InstanceKey key) {
        return topology.member(key)
                .flatMap(Member::instance)
                .filter(Instance::isBinlogServer)
                .flatMap(server -> topology.sourceOf(key))
                .map(Member::key);
    }

    Concern concern(Topology known) {
        Concern first = new Relocate(replica, via).concern(known);
        Concern second = new Relocate(replica, below).concern(halfWay(known));
        List<InstanceKey> changed = new ArrayList<>(first.changed());
        changed.addAll(second.changed());
        return Concern.changing(changed).lookingAt(first.looked()).lookingAt(second.looked());
    }

    /** The first step's refusal, or the second's: then neither is taken. */
    Planned plan(Situation situation) {
        return new Relocate(replica, via)
                .plan(situation)
                .fold(
                        first -> second(situation)
                                .fold(
                                        second -> new Planned.Ready(
                                                first.plan().then(second.plan()),
                                                second.prediction()
                                                        .risking(first.prediction()
                                                                .risks())),
                                        refusal -> refusal),
                        refusal -> refusal);
    }

    private Planned second(Situation situation) {
        Situation next = new Situation(
                halfWay(situation.topology()), situation.policy(), situation.now(), situation.equivalences());
        boolean isToBinlogServer = behindBinlogServer(next.topology(), below).equals(Optional.of(via));
        return isToBinlogServer ? inPlace(next) : new Relocate(replica, below).plan(next);
    }

    /** Where it will be in the log of {@code via} is known only once it is there: the binlog server may lag behind that. */
    private Planned inPlace(Situation next) {
        return next.replica(replica)
                .then(r -> next.live(below)
                        .unless(d -> Objections.toPair(next, r.instance(), d))
                        .map(d -> new Repoint.Pair(r, d)))
                .plan(pair -> new Planned.Ready(
                        Plan.of(Stage.of(
                                "Continue from " + below + ", which relays the binary log of " + via,
                                Repoint.strand(pair, next, IfItFails.ABORT))),
                        Prediction.of(replica, below)));
    }

    /** As it will be after the first step. */
    private Topology halfWay(Topology topology) {
        List<Observation> all = topology.members().stream()
                .map(member -> member.key().equals(replica) ? moved(member.observation()) : member.observation())
                .toList();
        return Topology.of(
                topology.name(), all, key -> topology.member(key).orElseThrow().annotations());
    }

    private Observation moved(Observation observation) {
        return observation
                .instance()
                .flatMap(instance -> Replica.of(instance).value())
                .map(r -> observation.with(r.instance()
                        .withChannels(r.instance().channels().stream()
                                .map(channel ->
                                        channel.name().equals(r.channel().name()) ? below(channel) : channel)
                                .toList())))
                .orElse(observation);
    }

    private ReplicationChannel below(ReplicationChannel channel) {
        return channel.with(via, channel.ioThread(), channel.sqlThread());
    }
}
