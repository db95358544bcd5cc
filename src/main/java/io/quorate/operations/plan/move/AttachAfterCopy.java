package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.OperationScope;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import java.util.List;
import java.util.Optional;

/** The rest of an interrupted {@link Provisioning}. Deletes no data, and runs only once the copy is complete. */
public interface AttachAfterCopy extends Operation {

    InstanceKey server();

    PendingCopy copy();

    @Override
    default List<InstanceKey> namedServers() {
        return rejoin().namedServers();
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
        return new CloneRejoin(rejoin(), Optional.empty()).planAttachOnly(planContext);
    }

    private Rejoin rejoin() {
        return new Rejoin(server(), copy().below(), /* isCloned= */ true);
    }
}
