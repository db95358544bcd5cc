package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A two-step move to or from a binlog server, by way of that server's source. A binlog server relays its source's
 * binary log unchanged, so a replica can switch between the two at the same coordinates.
 *
 * @param binlogServerSource the source of the binlog server
 */
record BinlogServerDetour(InstanceKey replica, InstanceKey binlogServerSource, InstanceKey target) {

    /** Returns the two-step move; empty if the move does not need to pass through the source of a binlog server. */
    static Optional<BinlogServerDetour> find(Topology topology, InstanceKey replica, InstanceKey target) {
        Optional<InstanceKey> source = topology.sourceOf(replica).map(Member::key);
        return source.flatMap(currentSource -> sourceOfBinlogServer(topology, currentSource))
                .or(() -> sourceOfBinlogServer(topology, target))
                .filter(binlogServerSource -> !binlogServerSource.equals(replica)
                        && !source.equals(Optional.of(binlogServerSource))
                        && !binlogServerSource.equals(target))
                .map(binlogServerSource -> new BinlogServerDetour(replica, binlogServerSource, target));
    }

    private static Optional<InstanceKey> sourceOfBinlogServer(Topology topology, InstanceKey key) {
        return topology.instance(key)
                .filter(Instance::isBinlogServer)
                .flatMap(server -> topology.sourceOf(key))
                .map(Member::key);
    }

    OperationScope scope(Topology knownTopology) {
        OperationScope firstMove = new Relocate(replica, binlogServerSource).scope(knownTopology);
        OperationScope secondMove = new Relocate(replica, target).scope(afterFirstMove(knownTopology));
        List<InstanceKey> serversToChange = new ArrayList<>(firstMove.serversToChange());
        serversToChange.addAll(secondMove.serversToChange());
        return OperationScope.changing(serversToChange)
                .alsoProbing(firstMove.serversToProbe())
                .alsoProbing(secondMove.serversToProbe());
    }

    /** Plans both moves. If either move is refused, returns that refusal, so that the replica is not moved halfway. */
    PlanningResult plan(PlanContext planContext) {
        return new Relocate(replica, binlogServerSource)
                .plan(planContext)
                .fold(
                        firstMove -> planSecondMove(planContext)
                                .fold(
                                        secondMove -> new PlanningResult.Ready(
                                                firstMove.plan().then(secondMove.plan()),
                                                secondMove
                                                        .prediction()
                                                        .withRisks(firstMove
                                                                .prediction()
                                                                .risks())),
                                        refusal -> refusal),
                        refusal -> refusal);
    }

    private PlanningResult planSecondMove(PlanContext planContext) {
        PlanContext nextContext = new PlanContext(
                afterFirstMove(planContext.topology()),
                planContext.policy(),
                planContext.now(),
                planContext.equivalentCoordinates());
        boolean isToBinlogServer =
                sourceOfBinlogServer(nextContext.topology(), target).equals(Optional.of(binlogServerSource));
        return isToBinlogServer ? planRepoint(nextContext) : new Relocate(replica, target).plan(nextContext);
    }

    /**
     * Plans the second move, from the binlog server's source to the binlog server. Unlike {@code Repoint}, this cannot
     * check that the binlog server has reached the replica's coordinates, because those are known only after the first
     * move.
     */
    private PlanningResult planRepoint(PlanContext nextContext) {
        return nextContext
                .requireReplica(replica)
                .then(probedReplica -> nextContext
                        .requireReachable(target)
                        .check(targetInstance ->
                                MoveChecks.checkCompatible(nextContext, probedReplica.instance(), targetInstance))
                        .map(targetInstance -> new Repoint.ReplicaAndSource(probedReplica, targetInstance)))
                .plan(pair -> new PlanningResult.Ready(
                        Plan.of(Stage.of(
                                "Continue from " + target + ", which relays the binary log of " + binlogServerSource,
                                Repoint.steps(pair, nextContext, FailurePolicy.ABORT))),
                        Prediction.of(replica, target)));
    }

    private Topology afterFirstMove(Topology topology) {
        List<Observation> observations = topology.members().stream()
                .map(member -> member.key().equals(replica)
                        ? observationAfterFirstMove(member.observation())
                        : member.observation())
                .toList();
        return Topology.of(
                topology.name(),
                observations,
                key -> topology.member(key).orElseThrow().annotations());
    }

    private Observation observationAfterFirstMove(Observation observation) {
        return observation
                .instance()
                .flatMap(instance -> Replica.of(instance).value())
                .map(probedReplica -> observation.withInstance(probedReplica
                        .instance()
                        .withChannels(probedReplica.instance().channels().stream()
                                .map(channel -> channel.name()
                                                .equals(probedReplica.channel().name())
                                        ? channelAfterFirstMove(channel)
                                        : channel)
                                .toList())))
                .orElse(observation);
    }

    private ReplicationChannel channelAfterFirstMove(ReplicationChannel channel) {
        return channel.withSourceAndThreads(binlogServerSource, channel.ioThread(), channel.sqlThread());
    }
}
