package io.quorate.control.act.recovery.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.Optional;

/** The replica that an operator named for a recovery. The log format has no field for it, so it is stored as evidence. */
public final class DesignatedSuccessor {

    /** Stored; do not reword. */
    private static final String PREFIX = "requested successor: ";

    private DesignatedSuccessor() {}

    public static String toEvidence(InstanceKey successor) {
        return PREFIX + successor.toUriAuthority();
    }

    public static Optional<InstanceKey> of(RecoveryRecord recovery) {
        return recovery.failure().evidence().stream()
                .filter(line -> line.startsWith(PREFIX))
                .findFirst()
                .flatMap(line -> InstanceKey.parse(line.substring(PREFIX.length())));
    }
}
