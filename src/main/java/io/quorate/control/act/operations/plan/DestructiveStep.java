package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;

/** A {@link Step} that deletes a server's data or binary logs. The executor runs it only if the erasure gate agrees. */
public interface DestructiveStep {

    InstanceKey key();
}
