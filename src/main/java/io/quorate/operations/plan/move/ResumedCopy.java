package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Operation;

/** Continues a {@link Provisioning} whose operation has ended, for example because the leader changed. */
public interface ResumedCopy extends Operation {

    InstanceKey server();

    /** The record on which this operation was decided. */
    PendingCopy copy();
}
