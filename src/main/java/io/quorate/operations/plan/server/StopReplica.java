package io.quorate.operations.plan.server;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import java.util.List;

/** Stops both threads of a replica; what they were in the midst of is rolled back. */
public record StopReplica(InstanceKey key) implements Operation {

    @Override
    public String name() {
        return "stop-replica";
    }

    @Override
    public String describe() {
        return "stop replication on " + key;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public Planned plan(Situation situation) {
        return situation.replica(key).plan(StopReplica::stop);
    }

    private static Planned stop(Replica replica) {
        return OnOneServer.ready("Stop replication on " + replica.key(), replica.key(), replica.stop());
    }
}
