package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;

/**
 * Rollback step that points a replica back at its previous source. It does nothing if the source has not changed, which
 * preserves the relay logs. It fails without changing the source if the replica has applied events from the new source,
 * because without GTIDs the replica would apply them twice.
 */
public record ReturnToSource(InstanceKey key, String channel, InstanceKey source, Position position)
        implements Step.PseudoGtidStep {

    @Override
    public String describe() {
        return "replicate from " + source + " again, starting at " + position.describe();
    }
}
