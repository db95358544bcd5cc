package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.WriteGate;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.WriteRequirements;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.adjustment.ReadOnlyUndo;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.PromotionChanges;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.UndoStore;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles every early exit of a {@link PrimaryFailover}. */
final class FailoverUndo {

    private static final Logger LOG = LoggerFactory.getLogger(PrimaryFailover.class);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final FailoverState state;
    private final LivePrimary livePrimary;
    private final PhaseTimer phaseTimer;
    private final UndoStore undoStore;

    FailoverUndo(RecoveryContext context, FailoverState state, LivePrimary livePrimary, PhaseTimer phaseTimer) {
        this.context = context;
        this.request = context.request();
        this.state = state;
        this.livePrimary = livePrimary;
        this.phaseTimer = phaseTimer;
        this.undoStore = new UndoStore(context);
    }

    /**
     * Ends a failover that has no new primary: records why, and undoes the changes that {@code aborted.undo()} selects.
     * If this node may no longer change servers, the failover counts as interrupted, so that the next leader
     * resumes it.
     */
    Procedure.ProcedureResult run(FailoverAborted aborted) {
        aborted.reasons().forEach(state::recordError);
        state.lostCandidates.forEach(this::reportReplicasOfLostCandidate);
        Optional<String> interruption = aborted.interruption();
        if (aborted.undo().restartsReplicas()) {
            List<InstanceKey> keptStopped = aborted.undo().restoresWrites() ? replicasThatWouldPurge() : List.of();
            keptStopped.forEach(replica -> state.recordError(replica + " stays stopped: its SQL thread has stopped too,"
                    + " so starting replication would discard relay logs that may hold the only copy of a commit"));
            // Only the exits for a primary that has come back leave out the restoration of writes.
            boolean isPrimaryBack = !aborted.undo().restoresWrites();
            PlanReport report = context.run(state.catchUpUndo
                    .plan()
                    .then(isPrimaryBack ? state.catchUpUndo.planForInherited() : Plan.EMPTY)
                    .then(state.freeze.undoPlan().restrictTo(key -> !keptStopped.contains(key))));
            interruption = report.guardRejection();
            // During INSPECT, the replicas were stopped by the interrupted recovery that is being resumed. They are
            // restarted here, but that recovery's other changes are not undone.
            boolean isFullyUndone = report.failures().isEmpty()
                    && state.catchUpUndo.coversAllChanges()
                    && !state.hasAbandonedPromotion
                    && !hasDiscardedRelayLogs()
                    && !request.primaryMayBeRunning()
                    && phaseTimer.current() != FailoverPhase.INSPECT;
            if (isFullyUndone) {
                // Report no changed servers, so that this recovery blocks the next recovery only briefly.
                state.progress.clearParticipants();
            }
        }
        boolean restoresWrites =
                aborted.undo().restoresWrites() || (state.hasPrimaryReturnedLate && !isLeftToOperator());
        if (restoresWrites && interruption.isEmpty()) {
            interruption = livePrimary
                    .restoreWrites(state.failure, state.fencedCandidates)
                    .or(this::recordLateReturn)
                    .or(this::undoReadOnly);
        } else if (interruption.isEmpty() && isLeftToOperator()) {
            undoStore.removeFromPrimary();
        }
        if (interruption.isEmpty()) {
            tagResetCandidates();
        }
        return new Procedure.ProcedureResult(
                state.unreachableSuccessor.map(this::recordSuccessor).orElseGet(state.progress::failureResult),
                interruption);
    }

    /** Without this record, the successor's last probe would make it a replica, which no failover replaces. */
    private RecoveryRecord.Result recordSuccessor(InstanceKey successor) {
        context.propose(new PromotionChanges(request, context.policy()).forFailover(successor, context.services()));
        return state.progress.failureResult(
                successor, HookContexts.aliasOf(request.topology().member(successor)));
    }

    /** Leaves it to the reconciler to attach the candidates that were given up. */
    void tagResetCandidates() {
        state.resetCandidates.forEach(candidate -> undoStore
                .commit(candidate, context.startedAt(), /* needsSemiSync= */ false)
                .ifPresent(context::record));
    }

    /** A failover that ends in these phases without restoring writes tells the operator to use its candidate. */
    private boolean isLeftToOperator() {
        return switch (phaseTimer.current()) {
            case RESUME, PROMOTE, MAKE_WRITABLE, REPOINT -> true;
            case INSPECT, FREEZE, SELECT, CATCH_UP, FENCE -> false;
        };
    }

    /** Setting a returned primary read-only also disables its semi-sync if commits are waiting. */
    private Optional<String> recordLateReturn() {
        return request.topology()
                .member(state.failure.failed())
                .filter(primary -> state.hasPrimaryReturnedLate)
                .flatMap(primary -> primary.instance()
                        .filter(server -> !server.isReadOnly())
                        .flatMap(server -> primary.observation()
                                .lastSeen()
                                .flatMap(seenAt -> undoStore.commit(
                                        primary.key(), seenAt, server.semiSync().sourceEnabled()))));
    }

    /**
     * Makes the primary writable if this failover has set it read-only. If that is not safe yet, the primary keeps its
     * tag, and the reconciler tries again.
     *
     * @return why the step was interrupted; empty if it was not
     */
    private Optional<String> undoReadOnly() {
        ReadOnlyUndo planner = undoStore
                .readOnlyUndo()
                .filter(undo -> request.primaryMayBeRunning() || state.hasPrimaryReturnedLate)
                .filter(undo -> !context.services()
                        .log()
                        .state()
                        .recoveries()
                        .serverStatuses()
                        .isFenced(undo.primary()))
                .map(undo -> undo.withFurtherCandidates(state.fencedCandidates))
                .orElse(null);
        if (planner == null) {
            return Optional.empty();
        }
        InstanceKey primary = planner.primary();
        Topology servers = context.refresh(
                state.failure.topology(),
                planner.scope(state.failure.topology()).serversToProbe(),
                PROBE_TIMEOUT);
        PlanContext planContext = new PlanContext(
                servers,
                context.policy().otherFailures().operationPolicy(),
                context.tasks().instant());
        if (planContext
                .requireReachable(primary)
                .value()
                .filter(server -> !server.isReadOnly())
                .isPresent()) {
            return Optional.empty();
        }
        return planner.plan(planContext)
                .fold(ready -> makeWritable(primary, ready.plan(), planner.requirements(servers)), refusal -> {
                    reportReadOnly(primary, refusal.reason());
                    return Optional.empty();
                });
    }

    private Optional<String> makeWritable(InstanceKey primary, Plan plan, WriteRequirements required) {
        PlanReport report = context.run(plan, context.guard(), WriteGate.requiring(() -> required));
        if (report.failures().isEmpty()) {
            state.recordError(primary + " stays the primary, and is writable again");
            undoStore.removeFromPrimary();
        } else {
            reportReadOnly(primary, report.failures().get(0).describeState());
        }
        return report.guardRejection();
    }

    private void reportReadOnly(InstanceKey primary, String reason) {
        state.recordError(
                primary + " was not made writable again: " + reason + ". " + ReadOnlyUndo.describeWait(primary));
    }

    /** The next failover would find no trace of the discarded commits, so it must wait for the whole block period. */
    private boolean hasDiscardedRelayLogs() {
        return state.measurement.positions().values().stream()
                .anyMatch(after -> Stream.ofNullable(
                                state.failure.reprobedPositions().get(after.key()))
                        .flatMap(before -> before.channels().stream())
                        .filter(ReplicationChannel::wouldPurgeRelayLogs)
                        .anyMatch(before -> before.retrievedGtids()
                                .filter(received -> Stream.concat(
                                                after.executed().stream(),
                                                after.channel(before).retrievedGtids().stream())
                                        .noneMatch(held -> held.contains(received)))
                                .isPresent()));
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
    FailoverAborted afterInternalError(RuntimeException error) {
        String reason = "internal error: " + error;
        if (context.mustStop()) {
            return FailoverAborted.interrupted(reason);
        }
        LOG.error("Recovery {} failed unexpectedly", request.uid(), error);
        return switch (phaseTimer.current()) {
            case INSPECT ->
                new FailoverAborted(
                        request.inheritedIntent().isEmpty()
                                ? Undo.RESTORE_WRITES
                                : Undo.RESTART_REPLICAS_AND_RESTORE_WRITES,
                        reason);
            case FREEZE, SELECT, CATCH_UP, FENCE ->
                new FailoverAborted(Undo.RESTART_REPLICAS_AND_RESTORE_WRITES, reason);
            case RESUME, PROMOTE, MAKE_WRITABLE, REPOINT ->
                request.inheritedIntent().isEmpty()
                        ? FailoverAborted.interrupted(reason)
                        : new FailoverAborted(Undo.NOTHING, reason);
        };
    }
}
