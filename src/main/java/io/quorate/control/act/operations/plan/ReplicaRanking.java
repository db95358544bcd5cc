package io.quorate.control.act.operations.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;

/**
 * Ranks the replicas of a source as promotion candidates. The failover planner implements this interface, so that
 * operations choose the same replica as a failover would.
 */
@FunctionalInterface
public interface ReplicaRanking {

    /** A ranking without candidates, for operations whose request names every server to move. */
    ReplicaRanking NONE = (topology, source) -> Result.EMPTY;

    Result rank(Topology topology, InstanceKey source);

    /**
     * A ranking of the direct replicas.
     *
     * @param order the reachable direct replicas, best first
     * @param best the replica that a failover would choose; empty if no replica is eligible
     * @param bestWithoutCatchUp like {@code best}, but chosen only from the most up-to-date eligible replicas
     */
    record Result(List<InstanceKey> order, Optional<Instance> best, Optional<Instance> bestWithoutCatchUp) {
        public static final Result EMPTY = new Result(List.of(), Optional.empty(), Optional.empty());

        public Result {
            order = List.copyOf(order);
        }
    }
}
