package io.quorate.control.diagnose.supervision;

import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.model.InstanceKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An operator's request to recover a failed server.
 *
 * @param outcome completed when the recovery has ended or was refused
 */
record RecoverCommand(
        InstanceKey failedServer,
        Optional<InstanceKey> candidate,
        boolean skipsHooks,
        CompletableFuture<RecoveryOutcome> outcome) {

    /** @param uid the recovery's UID; empty if the request was refused before a UID was assigned */
    void refuse(String uid, String reason) {
        outcome.complete(new RecoveryOutcome.NotAttempted(uid, reason));
    }

    void refuseUnknownServer() {
        refuse("", failedServer + " is not known");
    }
}
