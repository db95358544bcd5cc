package io.quorate.control.act.recovery.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.Optional;

/** The replica that an operator named for a recovery. */
public final class DesignatedSuccessor {

    private DesignatedSuccessor() {}

    public static Optional<InstanceKey> of(RecoveryRecord recovery) {
        return recovery.designatedSuccessor();
    }
}
