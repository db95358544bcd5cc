package io.quorate.control.act.reconcile;

import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.InstanceKey;
import java.util.Optional;

/** Records background repairs in the audit log, and so in the timeline of the server's cluster. */
final class RepairAudit {

    private RepairAudit() {}

    /**
     * Does not block.
     *
     * @param type the kind of repair, such as {@code repair-replication}
     * @param message one sentence, which the timeline shows unchanged; no secrets and no text of a replication error
     */
    static void record(RecoveryServices services, String type, InstanceKey server, String message) {
        services.audit().record(type, Optional.of(server), /* requester= */ "", message);
    }

    /** Records a repair that failed. The timeline marks the entry, and names the type before the reason. */
    static void recordFailure(RecoveryServices services, String type, InstanceKey server, String reason) {
        record(services, type, server, "failed: " + reason);
    }
}
