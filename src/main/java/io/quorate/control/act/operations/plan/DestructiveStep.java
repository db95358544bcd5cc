package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;

/** A {@link Step} that deletes a server's data or binary logs. The executor runs it only if the erasure gate agrees. */
public sealed interface DestructiveStep
        permits BinlogStep.PurgeBinaryLogs, BinlogStep.RemoveErrantGtids, CloneStep.ReplaceData, RewindStep.UndoErrant {

    InstanceKey key();
}
