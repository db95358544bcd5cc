package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.model.InstanceKey;
import java.util.List;

/** A change of the topology whose request names only the replica that it is about. */
interface ReplicaOperation extends Operation {

    InstanceKey replica();

    @Override
    default List<InstanceKey> namedServers() {
        return List.of(replica());
    }
}
