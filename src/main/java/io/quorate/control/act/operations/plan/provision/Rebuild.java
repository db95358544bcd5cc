package io.quorate.control.act.operations.plan.provision;

import io.quorate.model.InstanceKey;
import io.quorate.model.copy.CopyOptions;

/** Replaces the data of a broken replica or a former primary, and makes the server replicate again. */
public record Rebuild(InstanceKey server, InstanceKey below, CopyOptions options) implements Provisioning {

    @Override
    public String name() {
        return "rebuild";
    }

    @Override
    public String describe() {
        return "rebuild " + server + " as a replica of " + below + options.describe();
    }
}
