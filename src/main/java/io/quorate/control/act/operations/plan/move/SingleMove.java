package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;

/** Moves one replica below a server that the caller names. */
interface SingleMove extends Operation {

    InstanceKey replica();

    InstanceKey below();

    @Override
    default List<InstanceKey> namedServers() {
        return List.of(replica(), below());
    }

    @Override
    default OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(List.of(replica())).alsoProbing(List.of(below()));
    }
}
