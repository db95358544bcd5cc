package io.quorate.control.act.operations.plan.provision;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.copy.CopyOptions;
import java.util.List;
import java.util.Optional;

/**
 * Gives a server the cluster's data, by a copy of a donor or by a rewind, and makes it a replica. The planner decides how; the
 * erasure gate decides whether the server's data may be deleted.
 */
public sealed interface Provisioning extends Operation permits AddReplica, Rebuild, Rewind, ResumedCopy.RepeatCopy {

    InstanceKey server();

    /** The server's source afterwards. */
    InstanceKey below();

    CopyOptions options();

    /** Whether the server keeps its data, except for its errant transactions. */
    default boolean isRewind() {
        return false;
    }

    @Override
    default List<InstanceKey> namedServers() {
        return List.of(server(), below());
    }

    @Override
    default Optional<InstanceKey> rejoiningServer() {
        return Optional.of(server());
    }

    @Override
    default OperationScope scope(Topology knownTopology) {
        return rejoin().scope(knownTopology);
    }

    @Override
    default PlanningResult plan(PlanContext planContext) {
        return isRewind()
                ? new RewindRejoin(rejoin()).plan(planContext)
                : new CloneRejoin(rejoin()).plan(options(), planContext);
    }

    private Rejoin rejoin() {
        return new Rejoin(server(), below());
    }
}
