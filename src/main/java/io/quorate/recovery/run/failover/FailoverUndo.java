package io.quorate.recovery.run.failover;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.operations.executor.PlanReport;
import io.quorate.recovery.plan.ReplicaPosition;
import io.quorate.recovery.run.Procedure;
import io.quorate.recovery.run.RecoveryContext;
import io.quorate.recovery.run.RecoveryRequest;
import io.quorate.recovery.run.failover.Aborted.Undo;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles every early exit of a {@link PrimaryFailover}. */
final class FailoverUndo {

    private static final Logger LOG = LoggerFactory.getLogger(PrimaryFailover.class);

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final FailoverState state;
    private final LivePrimary livePrimary;
    private final PhaseTimer phaseTimer;

    FailoverUndo(RecoveryContext context, FailoverState state, LivePrimary livePrimary, PhaseTimer phaseTimer) {
        this.context = context;
        this.request = context.request();
        this.state = state;
        this.livePrimary = livePrimary;
        this.phaseTimer = phaseTimer;
    }

    /**
     * Ends a failover that has no new primary: records why, and undoes the changes that {@code aborted.undo()} selects.
     * If this node may no longer change servers, the failover counts as interrupted, so that the next leader
     * resumes it.
     */
    Procedure.ProcedureResult run(Aborted aborted) {
        aborted.reasons().forEach(state::recordError);
        state.lostCandidates.forEach(this::reportReplicasOfLostCandidate);
        Optional<String> interruption = aborted.interruption();
        if (aborted.undo().restartsReplicas()) {
            List<InstanceKey> keptStopped = aborted.undo().restoresWrites() ? replicasThatWouldPurge() : List.of();
            keptStopped.forEach(replica -> state.recordError(replica + " stays stopped: its SQL thread has stopped too,"
                    + " so starting replication would discard relay logs that may hold the only copy of a commit"));
            PlanReport report = context.run(state.catchUpUndo
                    .plan()
                    .then(state.freeze.undoPlan().restrictTo(key -> !keptStopped.contains(key))));
            interruption = report.guardRejection();
            // During INSPECT, the replicas were stopped by the interrupted recovery that is being resumed. They are
            // restarted here, but that recovery's other changes are not undone.
            boolean isFullyUndone = report.failures().isEmpty()
                    && state.catchUpUndo.coversAllChanges()
                    && !state.hasAbandonedPromotion
                    && !request.primaryMayBeRunning()
                    && phaseTimer.current() != FailoverPhase.INSPECT;
            if (isFullyUndone) {
                // Report no changed servers, so that this recovery blocks the next recovery only briefly.
                state.progress.clearParticipants();
            }
        }
        if (aborted.undo().restoresWrites() && interruption.isEmpty()) {
            interruption = livePrimary.restoreWrites(state.failure);
        }
        return new Procedure.ProcedureResult(state.progress.failureResult(), interruption);
    }

    /** A primary that is running could send the transactions again. */
    private List<InstanceKey> replicasThatWouldPurge() {
        return state.measurement.positions().values().stream()
                .filter(position -> !request.primaryMayBeRunning()
                        && state.freeze.stoppedReplicas().contains(position.key()))
                .filter(position -> position.channels().stream()
                        .anyMatch(channel -> channel.wouldPurgeRelayLogs() && !channel.isSqlThreadUpToDate()))
                .map(ReplicaPosition::key)
                .sorted()
                .toList();
    }

    private void reportReplicasOfLostCandidate(InstanceKey candidate) {
        state.failure.topology().replicasOf(candidate).stream()
                .map(Member::key)
                .filter(replica -> !replica.equals(state.failure.failed())
                        && !state.measurement.positions().containsKey(replica))
                .forEach(replica -> state.recordError(replica + " stays below the lost candidate " + candidate
                        + "; rejoin that server, or relocate the replica"));
    }

    /**
     * Handles an unexpected exception. Before the promotion, the failover's changes are undone. From the promotion on,
     * nothing is undone: a first attempt counts as interrupted, so that it is resumed from the servers' state, and a
     * failover that has already been resumed ends as failed.
     */
    Aborted afterInternalError(RuntimeException error) {
        String reason = "internal error: " + error;
        if (context.mustStop()) {
            return Aborted.interrupted(reason);
        }
        LOG.error("Recovery {} failed unexpectedly", request.uid(), error);
        return switch (phaseTimer.current()) {
            case INSPECT ->
                new Aborted(
                        request.inheritedIntent().isEmpty()
                                ? Undo.RESTORE_WRITES
                                : Undo.RESTART_REPLICAS_AND_RESTORE_WRITES,
                        reason);
            case FREEZE, SELECT, CATCH_UP, FENCE -> new Aborted(Undo.RESTART_REPLICAS_AND_RESTORE_WRITES, reason);
            case RESUME, PROMOTE, MAKE_WRITABLE, REPOINT ->
                request.inheritedIntent().isEmpty() ? Aborted.interrupted(reason) : new Aborted(Undo.NOTHING, reason);
        };
    }
}
