package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Situation;
import java.util.Comparator;
import java.util.List;

/** Places the binlog servers below a server under the one of them that has got furthest. */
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
    public List<InstanceKey> named() {
        return List.of(source);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(binlogServers(known).stream().map(Instance::key).toList())
                .lookingAt(named());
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
    public Planned plan(Situation situation) {
        List<Instance> servers = binlogServers(situation.topology());
        if (servers.isEmpty()) {
            return Refusal.of(RefusalCode.NOBODY, "no reachable binlog server replicates from " + source);
        }
        InstanceKey first = servers.get(0).key();
        Many many = new Many(situation, first);
        servers.stream().skip(1).forEach(other -> many.addInPlace(other.key(), first));
        if (many.isEmpty()) {
            return new Planned.Ready(Plan.NOTHING, Prediction.SAME.choosing(first));
        }
        return many.planned("Place the other binlog servers of " + source + " below " + first)
                .fold(
                        ready -> new Planned.Ready(
                                ready.plan(), ready.prediction().choosing(first)),
                        refusal -> refusal);
    }
}
