package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.ReplicaRanking;
import io.quorate.operations.plan.Situation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicas of one source, as the policy's {@link ReplicaRanking} orders them.
 *
 * @param ranked the reachable ones, best first
 * @param best the one that a failover would choose; empty when none is eligible
 * @param silent the unreachable ones, each with the reason
 */
public record Candidates(List<InstanceKey> ranked, Optional<Instance> best, SortedMap<InstanceKey, String> silent) {

    public static Candidates of(Situation situation, InstanceKey source) {
        ReplicaRanking.Result ranking = situation.policy().ranking().rank(situation.topology(), source);
        SortedMap<InstanceKey, String> silent = new TreeMap<>();
        situation.replicasOf(source).stream()
                .filter(replica ->
                        !replica.isLastCheckValid() || replica.instance().isEmpty())
                .forEach(replica -> silent.put(replica.key(), "it is unreachable"));
        return new Candidates(ranking.order(), ranking.best(), silent);
    }
}
