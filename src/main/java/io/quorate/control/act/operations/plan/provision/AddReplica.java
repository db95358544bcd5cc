package io.quorate.control.act.operations.plan.provision;

import io.quorate.model.InstanceKey;
import io.quorate.model.copy.CopyOptions;

/** Turns a new server into a replica. */
public record AddReplica(InstanceKey server, InstanceKey below, CopyOptions options) implements Provisioning {

    @Override
    public String name() {
        return "add-replica";
    }

    @Override
    public String describe() {
        return "add " + server + " as a replica of " + below + options.describe();
    }
}
