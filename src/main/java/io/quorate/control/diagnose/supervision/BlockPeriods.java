package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.FailureSummary;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.Optional;

/** Ends the block period of a recovery that only changed settings, if the block would prolong a new outage. */
final class BlockPeriods {

    private BlockPeriods() {}

    /** The acknowledgement that lets the failure be recovered; empty if the block must stay. */
    static Optional<Acknowledge> earlyEnd(
            RecoveryRecord blocker, FailureSummary failure, Topology topology, Instant now) {
        return blocker.ended()
                .flatMap(end -> topology.member(failure.key())
                        .map(Member::observation)
                        .filter(latest ->
                                latest.lastSeen().filter(end::isBefore).isPresent())
                        .flatMap(latest -> reason(blocker.kind(), end, failure, latest, now)))
                .map(reason -> new Acknowledge(
                        new Acknowledge.Scope(Acknowledge.Scope.Kind.UID, blocker.uid()), "quorate", reason, now));
    }

    private static Optional<String> reason(
            RecoveryKind kind, Instant end, FailureSummary failure, Observation primary, Instant now) {
        // The block protects an operator who sets read_only on purpose. After a restart, the option file has set it.
        if (kind == RecoveryKind.WRITABILITY && Restarts.mayHaveStartedAfter(primary, end)) {
            return Optional.of(failure.key() + " has restarted since this recovery");
        }
        // The removal of surplus replicas stays blocked, so an unsteady replica causes no series of recoveries.
        if (failure.analysis().equals(DiagnosisCode.LOCKED_SEMI_SYNC_PRIMARY.apiName())
                && now.isAfter(end.plus(RecoveryRecord.SHORT_BLOCK_PERIOD))) {
            return Optional.of("the commits of " + failure.key() + " wait for semi-sync replicas");
        }
        return Optional.empty();
    }
}
