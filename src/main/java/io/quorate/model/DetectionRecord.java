package io.quorate.model;

import java.time.Instant;
import java.util.Optional;

/**
 * A registered failure detection. The detection hooks run once for each record.
 *
 * @param id counts up from 1 and is the same on every node
 * @param isActionable whether a recovery could follow
 * @param node the node that detected the failure
 * @param activeUntil the same failure is not registered again before this time
 * @param recoveryUid the resulting recovery, if any
 */
public record DetectionRecord(
        long id,
        FailureSummary failure,
        boolean isActionable,
        String node,
        Instant startedAt,
        Instant activeUntil,
        Optional<String> recoveryUid) {

    public boolean isActiveAt(Instant now) {
        return now.isBefore(activeUntil);
    }

    public DetectionRecord withActivePeriodEndedAt(Instant end) {
        Instant newActiveUntil = end.isBefore(activeUntil) ? end : activeUntil;
        return new DetectionRecord(id, failure, isActionable, node, startedAt, newActiveUntil, recoveryUid);
    }

    public DetectionRecord withRecoveryUid(String uid) {
        return new DetectionRecord(id, failure, isActionable, node, startedAt, activeUntil, Optional.of(uid));
    }
}
