package io.quorate.control.observe.readmodel;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Follows the recovery history from a replaced primary to the current primary. */
public final class SuccessorChain {

    private SuccessorChain() {}

    /**
     * The server's successor or, if the successor was replaced in turn, the latest successor. Empty if no recorded
     * recovery of the server promoted another server.
     */
    public static Optional<InstanceKey> currentSuccessorOf(InstanceKey failedServer, List<RecoveryRecord> recoveries) {
        return latestFailoverAfter(failedServer, 0, recoveries)
                .flatMap(lastRecovery -> currentSuccessorAfter(lastRecovery, recoveries))
                .filter(successor -> !successor.equals(failedServer));
    }

    /** The current successor of the server that failed in this recovery. Empty if the recovery promoted no server. */
    public static Optional<InstanceKey> currentSuccessorAfter(
            RecoveryRecord recovery, List<RecoveryRecord> recoveries) {
        Optional<RecoveryRecord> lastRecovery = Optional.of(recovery);
        Optional<RecoveryRecord> nextRecovery = lastRecovery;
        // A server may fail, rejoin and be promoted again. The loop terminates because it follows only later
        // recoveries.
        while (nextRecovery.isPresent()) {
            lastRecovery = nextRecovery;
            long id = lastRecovery.get().id();
            nextRecovery =
                    lastRecovery.get().successor().flatMap(successor -> latestFailoverAfter(successor, id, recoveries));
        }
        return lastRecovery.flatMap(RecoveryRecord::successor);
    }

    /** The server's latest failover with an ID above the given one. */
    private static Optional<RecoveryRecord> latestFailoverAfter(
            InstanceKey failedServer, long afterRecoveryId, List<RecoveryRecord> recoveries) {
        return recoveries.stream()
                .filter(record -> record.failure().key().equals(failedServer))
                .filter(record ->
                        record.kind().replacesPrimary() && record.successor().isPresent())
                .filter(record -> record.id() > afterRecoveryId)
                .max(Comparator.comparingLong(RecoveryRecord::id));
    }
}
