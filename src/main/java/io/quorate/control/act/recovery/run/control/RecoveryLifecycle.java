package io.quorate.control.act.recovery.run.control;

import io.quorate.adapters.hooks.HookContext;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookValues;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.RecoveryChange.CompleteHooks;
import io.quorate.consensus.statemachine.RecoveryChange.MarkHooksPending;
import io.quorate.consensus.statemachine.RecoveryChange.ResolveRecovery;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryOutcome.NotAttempted;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Verdict;
import io.quorate.model.claims.ClaimPriority;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one recovery through its stages: record the failure and run the detection hooks, register the
 * recovery in the Raft log, run the pre-recovery hooks, run the procedure, record the result, and run the
 * post-recovery hooks.
 *
 * <p>No statement changes a server once this node has lost the leadership under which the recovery began. The Raft log
 * then still shows the recovery as running, and {@link InterruptedRecoveries} resumes it on the next leader.
 */
final class RecoveryLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryLifecycle.class);

    private static final Duration FAILOVER_START_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final RecoveryRequest request;
    private final RecoveryServices services;
    private final Function<RecoveryContext, Procedure> procedureFactory;
    private final Tasks tasks;
    private final LeaderLease lease;
    private final StepGuard shutdownGuard;

    private final RecoveryContext context;
    private final Registration registration;
    private final HookContext hookContext;
    private boolean hasRunPreFailoverHooks;

    /** @param shutdownGuard a guard that blocks further steps once this node is shutting down */
    RecoveryLifecycle(
            RecoveryRequest request,
            RecoveryServices services,
            Function<RecoveryContext, Procedure> procedureFactory,
            StepGuard shutdownGuard) {
        this.request = request;
        this.services = services;
        this.procedureFactory = procedureFactory;
        this.tasks = services.tasks();
        this.lease = LeaderLease.acquire(services.log());
        this.shutdownGuard = shutdownGuard;
        this.context = new RecoveryContext(request, services, lease, shutdownGuard);
        this.registration = new Registration(context);
        this.hookContext = HookContexts.beforeRecovery(request, context.policy(), services.node(), context.startedAt());
    }

    RecoveryRequest request() {
        return request;
    }

    /** Blocks until the last hook has run and the timeline is written. */
    RecoveryOutcome run() {
        try (context) {
            RecoveryOutcome outcome = runStages();
            tasks.await(context.allCommitted());
            return outcome;
        }
    }

    /** See {@link RecoveryContext#preempt}. */
    void cancel(String reason) {
        context.preempt(reason);
    }

    private RecoveryOutcome runStages() {
        Optional<NotAttempted> refusal = recordDetectionAndRegister();
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Procedure.ProcedureResult procedureResult = runProcedure(procedureFactory.apply(context));
        if (procedureResult.mayContinue() instanceof Verdict.Objection objection && !isCancelledWhileStillLeader()) {
            return new RecoveryOutcome.Interrupted(request.uid(), objection.reason());
        }
        RecoveryRecord.Result result = procedureResult.result().withCost(costOf(procedureResult.result()));
        if (kind().replacesPrimary()) {
            result = result.withWriteOutage(
                    context.outage().outageOf(result, services.state().recoveries()));
        }
        List<HookPoint> postHooks = postHooks(result);
        recordResult(result, postHooks);
        return new RecoveryOutcome.Completed(request.uid(), runPostHooks(result, postHooks));
    }

    /** The errors of a takeover that one node has seen through concern other things than its target's transactions. */
    private RecoveryCost costOf(RecoveryRecord.Result result) {
        return request.isTakeover()
                        && request.predecessor().isEmpty()
                        && result.successor().isPresent()
                ? RecoveryCost.of(RecoveryCost.Reason.LAST_COMMIT_RECEIVED)
                : result.costOf(kind());
    }

    private Optional<NotAttempted> recordDetectionAndRegister() {
        boolean isNewFailure = false;
        Optional<NotAttempted> refusal;
        try {
            refusal = lease.and(shutdownGuard)
                    .check()
                    .objection()
                    .map(reason -> notAttempted(reason, RefusalCode.NOT_LEADER));
            if (refusal.isEmpty() && !request.isTakeover()) {
                request.kind()
                        .filter(registration::isAllowed)
                        .ifPresent(kind -> context.warmUp(Procedures.serversToPreconnect(kind, request)));
                isNewFailure = request.predecessor().isEmpty() && registration.recordDetection();
            }
            if (isNewFailure) {
                refusal = runVetoableHooks(HookPoint.ON_FAILURE_DETECTION, hookContext)
                        .objection()
                        .map(reason -> notAttempted(reason, RefusalCode.WRONG_STATE));
            }
            refusal = refusal.or(registration::register);
        } catch (RuntimeException e) {
            refusal = Optional.of(notAttempted(String.valueOf(e.getMessage()), RefusalCode.NOT_LEADER));
        }
        refusal.ifPresent(notAttempted -> context.record("not recovered: " + notAttempted.reason()));
        // Start writing the timeline only now, so that the registration does not queue in the Raft log behind the
        // detection's timeline messages.
        if (isNewFailure || refusal.isEmpty()) {
            context.startWritingTimeline();
        }
        return refusal;
    }

    private NotAttempted notAttempted(String reason, RefusalCode code) {
        return new NotAttempted(request.uid(), reason, request.isTakeover() ? code : RefusalCode.WRONG_STATE);
    }

    private Procedure.ProcedureResult runProcedure(Procedure procedure) {
        try {
            if (!request.isTakeover()) {
                context.failedServerPing().start();
            }
            // A resumed recovery skips the refusal check and the pre-recovery hooks if its predecessor may already have
            // changed servers.
            Optional<RecoveryRecord.Result> refusalResult =
                    request.inheritedIntent().isPresent()
                            ? Optional.empty()
                            : procedure
                                    .refusal()
                                    .or(() -> runPreHooks(procedure).objection().map(procedure::failed));
            return refusalResult
                    .map(result -> new Procedure.ProcedureResult(result, Verdict.allowed()))
                    .orElseGet(procedure::run);
        } catch (RuntimeException e) {
            if (!shutdownGuard.allows()) {
                throw e;
            }
            LOG.error("Recovery {} failed unexpectedly", request.uid(), e);
            return new Procedure.ProcedureResult(procedure.failed(String.valueOf(e.getMessage())), Verdict.allowed());
        }
    }

    /** Refuses if a hook vetoes the recovery or the recovery is cancelled. */
    private Verdict runPreHooks(Procedure procedure) {
        for (HookPoint point : procedure.preHooks()) {
            hasRunPreFailoverHooks |= point == HookPoint.PRE_FAILOVER;
            HookContext values = procedure.hookValues(point, hookContext);
            Verdict verdict = ClaimPriority.of(kind()) == ClaimPriority.FAILOVER
                    ? runVetoableHooks(point, values)
                    : runVetoableHooksUntilCancelled(point, values);
            if (!verdict.isAllowed()) {
                return verdict;
            }
        }
        return Verdict.allowed();
    }

    /**
     * Runs the hooks, but kills them if the recovery is cancelled. A failover is then waiting for this recovery to end,
     * and the hooks must not act on the cluster behind its back.
     */
    private Verdict runVetoableHooksUntilCancelled(HookPoint point, HookValues values) {
        CompletableFuture<Verdict> veto = tasks.forkInterruptibly(() -> runVetoableHooks(point, values));
        try {
            context.waitUnlessPreempted(veto, Tasks.NO_LIMIT);
            return context.checkNotPreempted()
                    .withReason(reason -> "cancelled before anything was changed: " + reason)
                    .and(() -> tasks.await(veto));
        } finally {
            veto.cancel(/* mayInterruptIfRunning= */ true);
        }
    }

    private Verdict runVetoableHooks(HookPoint point, HookValues values) {
        return request.skipsHooks()
                ? Verdict.allowed()
                : runHooks(point, values)
                        .vetoReason()
                        .map(reason -> Verdict.refused("vetoed by " + reason))
                        .orElseGet(Verdict::allowed);
    }

    private HookResult runHooks(HookPoint point, HookValues values) {
        return context.hooks()
                .run(
                        point,
                        values,
                        event -> event.timelineStep().ifPresent(step -> {
                            context.record(step);
                            context.startWritingTimeline();
                        }));
    }

    /**
     * Whether the recovery was cancelled and this node is still the leader, and so can record the result. Any other
     * interrupted recovery, and every interrupted takeover, stays marked as running, so that it is resumed.
     */
    private boolean isCancelledWhileStillLeader() {
        return !request.isTakeover()
                && !context.checkNotPreempted().isAllowed()
                && lease.and(shutdownGuard).allows();
    }

    private List<HookPoint> postHooks(RecoveryRecord.Result result) {
        boolean endedBeforePreFailoverHooks =
                request.isTakeover() && result.successor().isEmpty() && !hasRunPreFailoverHooks;
        return request.skipsHooks() || endedBeforePreFailoverHooks
                ? List.of()
                : PostHooks.hookPointsFor(kind(), result);
    }

    /**
     * Records the recovery's result. The post-recovery hooks are marked as pending first, so that the next leader runs
     * them if this node dies.
     */
    private void recordResult(RecoveryRecord.Result result, List<HookPoint> postHooks) {
        if (!postHooks.isEmpty()) {
            context.propose(List.of(new MarkHooksPending(request.uid())));
        }
        try {
            tasks.await(services.log()
                    .propose(new ResolveRecovery(
                            request.uid(),
                            Formats.storedIn(newestFormat(), result),
                            tasks.instant(),
                            context.intent().entriesToDrop())));
        } catch (RuntimeException e) {
            context.record("the result could not be recorded: " + e.getMessage());
        }
    }

    private int newestFormat() {
        return IntStream.rangeClosed(Formats.MINIMUM, Formats.CURRENT)
                .filter(services.log()::supports)
                .max()
                .orElse(Formats.MINIMUM);
    }

    private RecoveryRecord.Result runPostHooks(RecoveryRecord.Result result, List<HookPoint> points) {
        HookContext values = HookContexts.afterRecovery(hookContext, result);
        List<String> failedHooks = new ArrayList<>();
        for (HookPoint point : isLeftToFailover(result, points) ? List.<HookPoint>of() : points) {
            try {
                runHooks(
                                point,
                                PostHooks.hookValuesFor(
                                        point, values, request.failure().key(), result))
                        .onFailure(hookFailure -> failedHooks.add(hookFailure.reason()));
            } catch (RuntimeException e) {
                LOG.warn("Recovery {}: {} could not be run", request.uid(), point.key(), e);
            }
        }
        List<String> failures = context.policy().failsOnHookFailure() ? List.copyOf(failedHooks) : List.of();
        context.record(finalTimelineMessage(result, failures));
        if (!points.isEmpty()) {
            context.propose(List.of(new CompleteHooks(request.uid(), failures)));
        }
        return result.withFailure(failures);
    }

    /**
     * Whether a failover has followed this unsuccessful takeover. The takeover's hooks would then send the applications back
     * to the failed primary while the failover's hooks move them on. Waits briefly for the failover to begin.
     */
    private boolean isLeftToFailover(RecoveryRecord.Result result, List<HookPoint> points) {
        if (points.isEmpty()
                || !request.isTakeover()
                || result.successor().isPresent()
                || (context.checkNotPreempted().isAllowed()
                        && context.probes()
                                .probe(request.failure().key(), PROBE_TIMEOUT)
                                .isPresent())) {
            return false;
        }
        Deadline deadline = tasks.deadline(FAILOVER_START_TIMEOUT);
        while (!deadline.isExpired()) {
            if (services.state().recoveries().involving(request.failure().key()).stream()
                    .anyMatch(later -> ClaimPriority.of(later.kind()) == ClaimPriority.FAILOVER
                            && !later.startedAt().isBefore(context.startedAt()))) {
                context.record(
                        "the hooks of the failover run instead of " + HookPoint.POST_UNSUCCESSFUL_FAILOVER.key());
                return true;
            }
            tasks.sleep(POLL_INTERVAL);
        }
        return false;
    }

    private String finalTimelineMessage(RecoveryRecord.Result result, List<String> failedHooks) {
        if (result.successor().isEmpty()) {
            return request.isTakeover()
                    ? "takeover finished without a new primary"
                    : "recovery finished without a successor";
        }
        String finishedMessage = request.isTakeover() ? "takeover finished" : "recovery finished";
        return failedHooks.isEmpty()
                ? finishedMessage
                : finishedMessage + ", but is marked as failed because a post-failover hook failed"
                        + " (FailRecoveryOnFailedPostFailoverProcesses)";
    }

    /** The recovery's kind. Call only after the registration, which refuses a request without a kind. */
    private RecoveryKind kind() {
        return request.kind().orElseThrow();
    }
}
