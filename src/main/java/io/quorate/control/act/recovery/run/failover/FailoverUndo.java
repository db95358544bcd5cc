package io.quorate.control.act.recovery.run.failover;

import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.WriteRequirements;
import io.quorate.control.act.recovery.plan.adjustment.ReadOnlyUndo;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.PromotionChanges;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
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
    private final PausedWrites pausedWrites;

    FailoverUndo(RecoveryContext context, FailoverState state, LivePrimary livePrimary, PhaseTimer phaseTimer) {
        this.context = context;
        this.request = context.request();
        this.state = state;
        this.livePrimary = livePrimary;
        this.phaseTimer = phaseTimer;
        this.pausedWrites = new PausedWrites(context);
    }

    /**
     * Ends a failover that has no new primary: records why, and undoes the changes that {@code aborted.undo()} selects.
     * If this node may no longer change servers, the failover counts as interrupted, so that the next leader
     * resumes it.
     */
    Procedure.ProcedureResult run(FailoverAborted aborted) {
        aborted.reasons().forEach(state::recordError);

        Optional<String> interruption = aborted.interruption();
        InstanceKey primary = context.intent().current().primary();
        if (!primary.equals(state.failure.failed())) {
            // An interrupted attempt has published this server, and the old primary is fenced.
            state.unreachableSuccessor = state.unreachableSuccessor.or(() -> Optional.of(primary));
            state.resetCandidates.remove(primary);
        }
        if (interruption.isEmpty() && state.unreachableSuccessor.isEmpty()) {
            interruption = restoreReplicas();
        }
        boolean restoresWrites =
                aborted.undo().restoresWrites() || (state.hasPrimaryReturnedLate && !isLeftToOperator());
        if (restoresWrites && interruption.isEmpty()) {
            interruption = livePrimary
                    .restoreWrites(state.failure, state.fencedCandidates)
                    .or(this::recordLateReturn)
                    .or(this::undoReadOnly);
        } else if (interruption.isEmpty() && isLeftToOperator()) {
            pausedWrites.cancel();
        }
        if (interruption.isEmpty()) {
            tagResetCandidates();
        }
        return new Procedure.ProcedureResult(
                state.unreachableSuccessor
                        .filter(successor -> aborted.interruption().isEmpty())
                        .map(this::recordSuccessor)
                        .orElseGet(state.progress::failureResult),
                interruption);
    }

    /** Returns why the steps were interrupted, if they were. */
    private Optional<String> restoreReplicas() {
        List<GtidSet> discarded = discardedRelayLogs();
        discarded.forEach(state.required::add);
        context.intent().proposeAdditions();
        RecoveryConvergence.Result result = new RecoveryConvergence(context, context.guard(), key -> false)
                .run(context.intent().unsettled());
        result.errors().forEach(state::recordError);
        state.resetCandidates.retainAll(result.waiting().keySet());
        if (result.isComplete()
                && discarded.isEmpty()
                && !request.primaryMayBeRunning()
                && (!state.hasAbandonedPromotion
                        || context.intent().current().required().isPresent())) {
            // Report no changed servers, so that this recovery blocks the next recovery only briefly.
            state.progress.clearParticipants();
        }
        return result.report().guardRejection();
    }

    /** Without this record, the successor's last probe would make it a replica, which no failover replaces. */
    private RecoveryRecord.Result recordSuccessor(InstanceKey successor) {
        // A second publication would name this attempt's last candidate in the intent.
        boolean isPublished = context.intent().current().primary().equals(successor);
        context.propose(new PromotionChanges(request, context.policy())
                .forFailover(successor, Optional.empty(), context.services()).stream()
                        .filter(change -> !(isPublished && change instanceof RecoveryChange.PublishSuccessor))
                        .toList());
        state.progress.lostReplicas().remove(successor);
        return state.progress.failureResult(
                successor, HookContexts.aliasOf(request.topology().member(successor)));
    }

    /** Leaves it to the reconciler to attach the candidates that were given up. */
    void tagResetCandidates() {
        state.resetCandidates.forEach(candidate -> pausedWrites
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
                                .flatMap(seenAt -> pausedWrites.commit(
                                        primary.key(), seenAt, server.semiSync().sourceEnabled()))));
    }

    /**
     * Makes the primary writable if this failover has set it read-only. If that is not safe yet, the primary keeps its
     * tag, and the reconciler tries again.
     *
     * @return why the step was interrupted; empty if it was not
     */
    private Optional<String> undoReadOnly() {
        ReadOnlyUndo planner = pausedWrites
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
                .fold(ready -> makeWritable(ready.plan(), planner.requirements(servers)), refusal -> {
                    reportReadOnly(primary, refusal.reason());
                    return Optional.empty();
                });
    }

    private Optional<String> makeWritable(Plan plan, WriteRequirements required) {
        PausedWrites.Result result = pausedWrites.restore(plan, required, context.guard(), Duration.ZERO);
        state.recordError(result.description());
        return result.interruption();
    }

    private void reportReadOnly(InstanceKey primary, String reason) {
        state.recordError(
                primary + " was not made writable again: " + reason + ". " + ReadOnlyUndo.describeWait(primary));
    }

    /** The transactions that MariaDB has dropped from relay logs during the freeze. The next failover would find no trace of them. */
    private List<GtidSet> discardedRelayLogs() {
        return state.measurement.positions().values().stream()
                .flatMap(after -> Stream.ofNullable(
                                state.failure.reprobedPositions().get(after.key()))
                        .flatMap(before -> before.channels().stream())
                        .filter(ReplicationChannel::wouldPurgeRelayLogs)
                        .flatMap(before -> before
                                .retrievedGtids()
                                .filter(received -> Stream.concat(
                                                after.executed().stream(),
                                                after.channel(before).retrievedGtids().stream())
                                        .noneMatch(held -> held.contains(received)))
                                .stream()))
                .toList();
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
            case INSPECT, FREEZE, SELECT, CATCH_UP, FENCE -> new FailoverAborted(Undo.RESTORE_WRITES, reason);
            case RESUME, PROMOTE, MAKE_WRITABLE, REPOINT ->
                request.inheritedIntent().isEmpty()
                        ? FailoverAborted.interrupted(reason)
                        : new FailoverAborted(Undo.REPLICAS_ONLY, reason);
        };
    }
}
