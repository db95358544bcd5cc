package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.util.Comparator;
import java.util.List;

/** Moves the binlog servers of a source below the most advanced of them. */
public record RegroupBinlogServers(InstanceKey source) implements Operation {

    @Override
    public String name() {
        return "regroup-replicas-bls";
    }

    @Override
    public String describe() {
        return "regroup the binlog servers of " + source + " below the most advanced of them";
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(
                        binlogServers(knownTopology).stream().map(Instance::key).toList())
                .alsoProbing(namedServers());
    }

    private List<Instance> binlogServers(Topology topology) {
        return topology.replicasOf(source).stream()
                .filter(Member::isLastCheckValid)
                .flatMap(m -> m.instance().stream())
                .filter(Instance::isBinlogServer)
                .sorted(Comparator.comparing(
                                (Instance i) -> i.channel()
                                        .map(ReplicationChannel::executedCoordinates)
                                        .orElseThrow(),
                                Comparator.reverseOrder())
                        .thenComparing(Instance::key))
                .toList();
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        List<Instance> servers = binlogServers(planContext.topology());
        if (servers.isEmpty()) {
            return Refusal.of(RefusalCode.NO_SUITABLE_SERVER, "no reachable binlog server replicates from " + source);
        }
        InstanceKey mostAdvanced = servers.get(0).key();
        MoveBatch moveBatch = new MoveBatch(planContext, mostAdvanced);
        servers.stream().skip(1).forEach(other -> moveBatch.addRepoint(other.key(), mostAdvanced));
        if (moveBatch.isEmpty()) {
            return new PlanningResult.Ready(Plan.EMPTY, Prediction.UNCHANGED.withChosen(mostAdvanced));
        }
        return moveBatch
                .toResult("Place the other binlog servers of " + source + " below " + mostAdvanced)
                .fold(
                        ready -> new PlanningResult.Ready(
                                ready.plan(), ready.prediction().withChosen(mostAdvanced)),
                        refusal -> refusal);
    }
}
