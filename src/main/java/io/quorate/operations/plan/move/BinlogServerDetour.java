package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.operations.plan.OperationScope;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.operations.plan.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A two-step move to or from a binlog server, by way of that server's source. A binlog server relays its source's
 * binary log unchanged, so a replica can switch between the two at the same coordinates.
 *
 * @param via the source of the binlog server
 */
record BinlogServerDetour(InstanceKey replica, InstanceKey via, InstanceKey target) {

    /** Returns the two-step move; empty if the move does not need to pass through the source of a binlog server. */
    static Optional<BinlogServerDetour> find(Topology topology, InstanceKey replica, InstanceKey target) {
        Optional<InstanceKey> source = topology.sourceOf(replica).map(Member::key);
        return source.flatMap(currentSource -> sourceOfBinlogServer(topology, currentSource))
                .or(() -> sourceOfBinlogServer(topology, target))
                .filter(via -> !via.equals(replica) && !source.equals(Optional.of(via)) && !via.equals(target))
                .map(via -> new BinlogServerDetour(replica, via, target));
    }

    private static Optional<InstanceKey> sourceOfBinlogServer(Topology topology, InstanceKey key) {
        return topology.member(key)
                .flatMap(Member::instance)
                .filter(Instance::isBinlogServer)
                .flatMap(server -> topology.sourceOf(key))
                .map(Member::key);
    }

    OperationScope scope(Topology known) {
        OperationScope first = new Relocate(replica, via).scope(known);
        OperationScope second = new Relocate(replica, target).scope(afterFirstMove(known));
        List<InstanceKey> changed = new ArrayList<>(first.changed());
        changed.addAll(second.changed());
        return OperationScope.changing(changed).alsoProbing(first.probed()).alsoProbing(second.probed());
    }

    /** Plans both moves. If either move is refused, returns that refusal, so that the replica is not moved halfway. */
    PlanningResult plan(PlanContext planContext) {
        return new Relocate(replica, via)
                .plan(planContext)
                .fold(
                        first -> planSecondMove(planContext)
                                .fold(
                                        second -> new PlanningResult.Ready(
                                                first.plan().then(second.plan()),
                                                second.prediction()
                                                        .withRisks(first.prediction()
                                                                .risks())),
                                        refusal -> refusal),
                        refusal -> refusal);
    }

    private PlanningResult planSecondMove(PlanContext planContext) {
        PlanContext next = new PlanContext(
                afterFirstMove(planContext.topology()),
                planContext.policy(),
                planContext.now(),
                planContext.equivalentCoordinates());
        boolean isToBinlogServer = sourceOfBinlogServer(next.topology(), target).equals(Optional.of(via));
        return isToBinlogServer ? planRepoint(next) : new Relocate(replica, target).plan(next);
    }

    /**
     * Plans the second move, from the binlog server's source to the binlog server. Unlike {@code Repoint}, this cannot
     * check that the binlog server has reached the replica's coordinates, because those are known only after the first
     * move.
     */
    private PlanningResult planRepoint(PlanContext next) {
        return next.requireReplica(replica)
                .then(r -> next.requireReachable(target)
                        .check(d -> MoveChecks.checkCompatible(next, r.instance(), d))
                        .map(d -> new Repoint.Pair(r, d)))
                .plan(pair -> new PlanningResult.Ready(
                        Plan.of(Stage.of(
                                "Continue from " + target + ", which relays the binary log of " + via,
                                Repoint.steps(pair, next, FailurePolicy.ABORT))),
                        Prediction.of(replica, target)));
    }

    private Topology afterFirstMove(Topology topology) {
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
                .map(r -> observation.withInstance(r.instance()
                        .withChannels(r.instance().channels().stream()
                                .map(channel ->
                                        channel.name().equals(r.channel().name()) ? channelAfterFirstMove(channel) : channel)
                                .toList())))
                .orElse(observation);
    }

    private ReplicationChannel channelAfterFirstMove(ReplicationChannel channel) {
        return channel.withSourceAndThreads(via, channel.ioThread(), channel.sqlThread());
    }
}
