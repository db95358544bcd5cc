package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.OperationScope;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import java.util.List;
import java.util.Optional;

/**
 * Fills a server with a copy of a donor and makes it a replica. Unlike a {@link Rejoin} with a clone, this erases data only
 * with {@link CopyOptions#mayErase}, and only after the server's errant transactions have been exported.
 */
public sealed interface Provisioning extends Operation permits AddReplica, Rebuild, ResumedCopy.RepeatCopy {

    InstanceKey server();

    /** The server's source afterwards. */
    InstanceKey below();

    CopyOptions options();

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
        Rejoin rejoin = rejoin();
        String remedy = "if its data is wrong, run stop-replica " + server() + " and then rebuild it";
        return new CloneRejoin(rejoin, Optional.of(options()))
                .plan(rejoin.checkServers(planContext, remedy), planContext);
    }

    private Rejoin rejoin() {
        return new Rejoin(server(), below(), /* isCloned= */ true);
    }
}
