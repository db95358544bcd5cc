package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.ReplicaRanking;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicas of one source, ordered by the policy's {@link ReplicaRanking}.
 *
 * @param ranked the reachable replicas, best first
 * @param best the replica that a failover would choose; empty when none is eligible
 * @param unreachable the unreachable replicas, each with the reason
 */
public record Candidates(
        List<InstanceKey> ranked, Optional<Instance> best, SortedMap<InstanceKey, String> unreachable) {

    public static Candidates of(PlanContext planContext, InstanceKey source) {
        ReplicaRanking.Result ranking = planContext.policy().ranking().rank(planContext.topology(), source);
        SortedMap<InstanceKey, String> unreachable = new TreeMap<>();
        planContext.replicasOf(source).stream()
                .filter(replica ->
                        !replica.isLastCheckValid() || replica.instance().isEmpty())
                .forEach(replica -> unreachable.put(replica.key(), "it is unreachable"));
        return new Candidates(ranking.order(), ranking.best(), unreachable);
    }
}
