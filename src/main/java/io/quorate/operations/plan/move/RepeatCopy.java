package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;

/** Starts an interrupted copy again, with its original options and all checks of a new copy. */
public record RepeatCopy(InstanceKey server, InstanceKey below, PendingCopy copy) implements Provisioning, ResumedCopy {

    @Override
    public CopyOptions options() {
        return copy.request().options();
    }

    @Override
    public String name() {
        return "repeat-copy";
    }

    @Override
    public String describe() {
        return "resume the copy to " + server + " and attach it below " + below
                + options().describe();
    }
}
