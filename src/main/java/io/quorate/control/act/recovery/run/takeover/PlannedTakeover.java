package io.quorate.control.act.recovery.run.takeover;

import io.quorate.adapters.hooks.HookContext;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.gate.Readings;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.AcknowledgerStore;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.control.act.recovery.run.LateReturnWatch;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryProxies;
import io.quorate.control.act.recovery.run.TimedQuery;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Swaps the roles of a healthy primary and one of its replicas, the target. {@link #takeOver} lists the steps.
 *
 * <p>Making the target writable is the point of no return. Any failure before it goes through {@link #rollBack}. A
 * failure after it fails the takeover, but the target stays the primary. Each instance of this class runs one takeover.
 *
 * <p>A failover pre-empts the takeover up to the write outage, and cuts the undo short. After that, finishing is the
 * fastest way to a writable primary: the takeover goes on if the target has all transactions.
 */
final class PlannedTakeover implements Procedure {

    /** The timeout for one query while writes are stopped. The connection's own timeout is much longer. */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    /**
     * How long to wait for transactions that the primary committed while it was being set read-only. There are few of
     * them, and they replicate in a moment.
     */
    private static final Duration LATE_TRANSACTIONS_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration PREEMPTED_PROBE_TIMEOUT = Duration.ofMillis(500);

    private final RecoveryContext context;
    private final Tasks tasks;
    private final TakeoverPlan plan;
    private final TakeoverPolicy policy;
    private final TakeoverPreflight preflight;
    private final TakeoverStepRunner runner;
    private final TargetChecks targetChecks;
    private final TakeoverConvergence convergence;
    private final TakeoverServers servers;

    private RecoveryProxies proxies = RecoveryProxies.NONE;
    private boolean hasDisabledEvents;
    private boolean isPrimarySilent;

    /**
     * The deadline of the write outage, which starts with the statement that sets the primary read-only; null before
     * that.
     */
    private @Nullable Deadline writeOutage;

    PlannedTakeover(RecoveryContext context, TakeoverPlan plan, TakeoverPolicy policy, TakeoverPreflight preflight) {
        this.context = context;
        this.tasks = context.tasks();
        this.plan = plan;
        this.policy = policy;
        this.preflight = preflight;
        this.runner = new TakeoverStepRunner(context);
        this.targetChecks = new TargetChecks(context, plan);
        this.convergence = new TakeoverConvergence(context, runner, preflight, _ -> Optional.empty());
        this.servers = new TakeoverServers(context, runner, plan.target(), () -> preflight.probe(context.topology()));
    }

    @Override
    public Optional<RecoveryRecord.Result> refusal() {
        return preflight
                .interveningRecovery(plan.primary())
                .map(other -> failed("nothing was changed: recovery " + other.id() + " of "
                        + other.failure().key()
                        + " ran while the takeover was being checked; look at the topology, and repeat the takeover if"
                        + " it is still needed"));
    }

    @Override
    public List<HookPoint> preHooks() {
        return List.of(HookPoint.PRE_GRACEFUL_TAKEOVER, HookPoint.PRE_FAILOVER);
    }

    @Override
    public HookContext hookValues(HookPoint point, HookContext hookContext) {
        return point == HookPoint.PRE_GRACEFUL_TAKEOVER
                ? hookContext.withSuccessor(new HookContext.Successor(plan.target(), targetAlias(), Optional.empty()))
                : hookContext;
    }

    @Override
    public ProcedureResult run() {
        plan.notes().forEach(context::record);
        ProcedureResult outcome;
        try {
            outcome = takeOver();
        } catch (RuntimeException e) {
            // The primary may be read-only by now, so plan the remaining steps from the servers' state, as after a
            // crash.
            String reason = "internal error: " + e;
            outcome = new ProcedureResult(failed(reason), Verdict.refused(reason));
        } finally {
            releaseProxies();
        }
        return convergence.repeatWhileLeader(outcome);
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        return runner.fail(reason);
    }

    private ProcedureResult takeOver() {
        Cutover cutover;
        try {
            awaitFormerLeaders();
            preloadReplicationAccount();
            storeIntent();
            runner.run(plan.saveOnlyAccount());
            moveReplicasBelowTarget();
            recheckBeforeWriteOutage();
            disableEvents();
            holdProxies();
            abortIfPreempted();
            Deadline outage = beginWriteOutage();
            Optional<GtidSet> executed = setPrimaryReadOnly();
            cutover = catchUp(executed, outage);
            makeTargetWritable(outage);
            revokeIfRolledBackMeanwhile();
            context.record(plan.target() + " is writable, after a read-only window of "
                    + outage.elapsed().toMillis() + " ms");
        } catch (TakeoverAborted aborted) {
            return rollBack(aborted);
        }
        try (LateReturnWatch watch = LateReturnWatch.afterDemotion(context)) {
            return finish(cutover);
        }
    }

    /**
     * The positions at which the roles change.
     *
     * @param executed the primary's GTIDs when it became read-only; empty without GTIDs
     * @param targetBinlogEnd where the target's binary log ended before it became writable; empty with GTIDs
     */
    private record Cutover(Optional<GtidSet> executed, Optional<BinlogCoordinates> targetBinlogEnd) {}

    // Preparation: the primary still accepts writes.

    private void awaitFormerLeaders() throws TakeoverAborted {
        Optional<Duration> wait =
                OutageRollback.remainingTimeOfFormerLeaders(context.services(), plan.primary(), policy);
        if (wait.isPresent()) {
            context.record("waiting " + wait.get().toMillis()
                    + " ms, because a former leader may still roll back an interrupted takeover");
            context.waitUnlessPreempted(new CompletableFuture<>(), wait.get());
            abortIfPreempted();
        }
    }

    /** The target's commits may wait for the old primary, which needs this account even if Quorate loses the target. */
    private void preloadReplicationAccount() {
        try {
            TimedQuery.run(context, plan.target(), QUERY_TIMEOUT, target -> {
                context.connections()
                        .preloadAccount(
                                target.key(), plan.pair().targetChannel().name());
                return true;
            });
        } catch (ServerException | TimeoutException e) {
            context.record("the replication account of " + plan.target() + " is read again after the switch: "
                    + e.getMessage());
        }
    }

    /**
     * Stores the target, the replicas to be moved and the writes to restore in the Raft log, so that the next leader can finish or roll back
     * the takeover if this node dies.
     */
    private void storeIntent() throws TakeoverAborted {
        IntentWriter intent = context.intent();
        for (InstanceKey key : plan.prediction().sources().keySet()) {
            context.topology()
                    .instance(key)
                    .ifPresent(server -> intent.add(
                            server,
                            plan.pausedReplicas().contains(key)
                                    ? ServerIntent.Threads.BOTH
                                    : threadsOfUnpausedServer(server)));
        }
        intent.add(plan.pair().target().instance().orElseThrow(), ServerIntent.Threads.BOTH);
        intent.update(
                plan.primary(),
                entry -> entry.withRole(ServerIntent.Role.PRIMARY)
                        .withChannel(
                                Optional.of(ServerIntent.Channel.of(plan.pair().targetChannel())))
                        .withThreads(
                                plan.request().startsOldPrimary()
                                        ? ServerIntent.Threads.BOTH
                                        : ServerIntent.Threads.NONE));
        plan.replicasMovedBeforeSwitch()
                .forEach(key -> intent.update(key, entry -> entry.withInterimSources(List.of(plan.target()))));
        intent.proposePromotion(plan.pausedReplicas(), plan.target());
        if (!plan.restoreWrites().isEmpty()) {
            abortIfInterrupted(new PausedWrites(context).commit(context.startedAt(), /* needsSemiSync= */ false));
        }
        abortIfInterrupted(intent.awaitCommit());
        abortIfInterrupted(new AcknowledgerStore(context).commit(plan.semiSyncRoles()));
    }

    /** A replica whose SQL thread is stopped keeps receiving. */
    private static ServerIntent.Threads threadsOfUnpausedServer(Instance server) {
        return server.channel()
                .map(ServerIntent.Threads::startedIn)
                .filter(ServerIntent.Threads.ONLY_IO::equals)
                .orElse(ServerIntent.Threads.NONE);
    }

    private void moveReplicasBelowTarget() throws TakeoverAborted {
        for (Plan move : plan.movesBeforeSwitch()) {
            abortIfPreempted();
            PlanReport report = runner.run(move);
            abortIfInterrupted(report.mayContinue());
            if (!report.failures().isEmpty()) {
                throw new TakeoverAborted("not all replicas could be moved: "
                        + String.join("; ", TakeoverStepRunner.failures(report)) + "; writes were not stopped");
            }
        }
    }

    private void recheckBeforeWriteOutage() throws TakeoverAborted {
        Verdict verdict = preflight.recheck(context, plan);
        abortIfPreempted();
        if (verdict instanceof Verdict.Objection objection) {
            throw new TakeoverAborted("writes were not stopped: " + objection.reason());
        }
    }

    /** Runs before the write outage, because {@code super_read_only} forbids {@code ALTER EVENT}. */
    private void disableEvents() throws TakeoverAborted {
        hasDisabledEvents = true;
        PlanReport report = runner.runAndReport(plan.events().disablePlan());
        abortIfInterrupted(report.mayContinue());
        if (!report.failures().isEmpty()) {
            throw new TakeoverAborted("writes were not stopped: scheduled events could not be disabled");
        }
    }

    /** Lets the applications' open connections finish while the primary is still writable. New connections wait. */
    private void holdProxies() throws TakeoverAborted {
        proxies = context.services().activity().proxiesOf(plan.primary());
        proxies.expect(plan.target());
        List<String> failures = proxies.holdAndDrain(context);
        if (!failures.isEmpty()) {
            abortIfInterrupted(context.lease().check());
            throw new TakeoverAborted("writes were not stopped: " + String.join("; ", failures));
        }
    }

    private void releaseProxies() {
        proxies.release()
                .forEach(problem -> context.record("connections may be held until the next check: " + problem));
    }

    // The write outage: no server accepts writes.

    private Deadline beginWriteOutage() {
        context.record("stopping writes: " + plan.primary() + " is set read-only for at most "
                + policy.maxWriteOutage().toMillis() + " ms");
        Deadline outage = tasks.deadline(policy.maxWriteOutage());
        writeOutage = outage;
        return outage;
    }

    /** Returns the GTIDs that the primary has executed; empty without GTIDs. */
    private Optional<GtidSet> setPrimaryReadOnly() throws TakeoverAborted {
        PlanReport report = runner.run(plan.setPrimaryReadOnly(policy.maxWriteOutage()));
        // If the step was interrupted, it sent nothing or has lost its session, so this node cannot restore writes.
        abortIfInterrupted(report.mayContinue());
        abortIfFailed(report);
        return Optional.ofNullable(report.statuses().get(plan.primary())).flatMap(ReplicationStatus::executed);
    }

    /** Waits until the target has applied all the primary's transactions, and verifies that it has. */
    private Cutover catchUp(Optional<GtidSet> executed, Deadline outage) throws TakeoverAborted {
        try {
            if (plan.isByGtid() && executed.isPresent()) {
                abortIfFailed(runner.run(plan.catchUp(executed.get(), outage.remaining())));
            } else {
                BinlogCoordinates primaryBinlogEnd = binlogEnd(plan.primary())
                        .orElseThrow(() ->
                                new TakeoverAborted("the binlog coordinates of " + plan.primary() + " are unknown"));
                abortIfFailed(runner.run(plan.catchUp(primaryBinlogEnd, outage.remaining())));
            }
            if (executed.isPresent()
                    && targetChecks.checkComplete(executed.get(), QUERY_TIMEOUT)
                            instanceof Verdict.Objection objection) {
                throw new TakeoverAborted(objection.reason());
            }

            return new Cutover(executed, plan.isByGtid() ? Optional.empty() : binlogEnd(plan.target()));
        } catch (ServerException | TimeoutException | RuntimeException e) {
            // Even an internal error must not leave the cluster without a writable server.
            throw new TakeoverAborted(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    private Optional<BinlogCoordinates> binlogEnd(InstanceKey server) throws ServerException, TimeoutException {
        return TimedQuery.run(context, server, QUERY_TIMEOUT, ServerGateway::readBinlogEnd);
    }

    private void makeTargetWritable(Deadline outage) throws TakeoverAborted {
        if (outage.isExpired()) {
            throw new TakeoverAborted(
                    plan.target() + " applied all transactions, but exceeded the write outage limit of "
                            + outage.limit().toMillis() + " ms");
        }
        StepGuard deadlineGuard =
                () -> Verdict.refusedIf(outage.isExpired(), "the time limit for stopping writes has expired");
        PlanReport report = context.run(
                plan.makeTargetWritable(),
                context.lease().and(deadlineGuard),
                context.writeGate(Readings.afterCatchUp(context.topology(), targetChecks.verifiedGtids())));
        runner.progress().addParticipantsIncludingFinalSteps(report);
        Optional<ServerStepsReport> failedSteps =
                report.abortingFailure().filter(PlannedTakeover::mayHaveChangedReadOnly);
        if (failedSteps.isPresent()) {
            ReplicationStatus target = targetChecks
                    .readTarget()
                    .orElseThrow(() -> new TakeoverAborted(
                            TakeoverAborted.Kind.TARGET_MAY_BE_WRITABLE,
                            failedSteps.get().describeState() + "; cannot determine whether " + plan.target()
                                    + " is writable, so " + plan.primary()
                                    + " stays read-only"));
            if (!target.isReadOnly()) {
                restoreSemiSyncAfterRestart(target);
                return;
            }
            throw new TakeoverAborted(failedSteps.get().describeState());
        }
        abortIfFailed(report);
    }

    /** The target may be writable only because it has restarted, which has discarded the settings of the earlier steps. */
    private void restoreSemiSyncAfterRestart(ReplicationStatus target) {
        List<Step> steps = plan.makeTargetWritable().steps().stream()
                .filter(step -> !(step instanceof Step.SetReadOnly))
                .toList();
        if (!target.isSemiSyncSource()
                && steps.contains(new Step.SetSemiSync(plan.target(), Step.SetSemiSync.Side.SOURCE, true))) {
            runner.recordError(
                    plan.target()
                            + " restarted writable, and may have acknowledged commits without semi-sync. Put read_only = ON in its option file");
            runner.runAndReport(Plan.of(
                    "Set up semi-sync on " + plan.target() + " again",
                    new ServerSteps(plan.target(), ServerSteps.FailurePolicy.REPORT_ONLY, steps)));
        }
    }

    /**
     * A node that is paused after its last check of the lease makes the target writable too late: the next leader may
     * have rolled the takeover back. Setting the target read-only again is a fence, and needs no lease.
     */
    private void revokeIfRolledBackMeanwhile() throws TakeoverAborted {
        if (!context.lease().allows() && targetChecks.isReplicaOfWritablePrimary()) {
            Step fence =
                    new Step.SetReadOnly(plan.target(), /* readOnly= */ true, /* superReadOnly= */ true, QUERY_TIMEOUT);
            context.run(
                    Plan.of(
                            "Set " + plan.target() + " read-only again",
                            ServerSteps.of(plan.target(), ServerSteps.FailurePolicy.REPORT_ONLY, fence)),
                    StepGuard.ALLOW_ALL);
            throw new TakeoverAborted(
                    TakeoverAborted.Kind.INTERRUPTED,
                    plan.primary() + " became writable while this node was not the leader");
        }
    }

    private static boolean mayHaveChangedReadOnly(ServerStepsReport steps) {
        return steps.failure()
                .filter(failure -> failure.step() instanceof Step.SetReadOnly
                        && failure.outcome().isEffectUnknown())
                .isPresent();
    }

    // After the point of no return: the target is the primary.

    private ProcedureResult finish(Cutover cutover) {
        convergence.publish(plan.target(), proxies, targetChecks.verifiedGtids());
        context.intent().settle(plan.replicasMovedBeforeSwitch());
        CompletionStage<BinlogCoordinates> coordinates = context.probes().readBinlogEnd(plan.target());
        boolean isComplete = applyLateTransactions(cutover);
        isPrimarySilent |= !servers.disconnectTarget(plan.detachTarget());
        if (!isComplete) {
            servers.leaveOldPrimaryOut("it has transactions that " + plan.target() + " lacks");
        }
        // A server that was silent may have restarted writable. Convergence reads it before it changes anything.
        boolean isPlanValid = isComplete && !(plan.isByGtid() && isPrimarySilent);
        Plan attachment = isPlanValid ? plan.attachOldPrimary(cutover.targetBinlogEnd()) : Plan.EMPTY;
        return convergence.complete(
                servers,
                List.of(attachment, plan.movesAfterSwitch()),
                plan.events().enablePlan(),
                plan.isByGtid(),
                coordinates);
    }

    /**
     * Lets the target apply any transactions that the old primary committed after its position was read. This works
     * because the target still replicates from the old primary. Returns false if the target has not got them.
     */
    private boolean applyLateTransactions(Cutover cutover) {
        Optional<GtidSet> currentGtids;
        try {
            currentGtids = TimedQuery.run(context, plan.primary(), LATE_TRANSACTIONS_TIMEOUT, ServerGateway::readStatus)
                    .executed();
        } catch (ServerException | TimeoutException e) {
            // An old primary that fails now must not keep the takeover from finishing.
            isPrimarySilent = true;
            return true;
        }
        if (plan.isByGtid()
                && currentGtids.isPresent()
                && cutover.executed()
                        .filter(cutoverGtids -> cutoverGtids.contains(currentGtids.get()))
                        .isEmpty()) {
            return runner.runAndReport(plan.catchUp(currentGtids.get(), LATE_TRANSACTIONS_TIMEOUT))
                    .failures()
                    .isEmpty();
        }
        return true;
    }

    // Aborts before the point of no return.

    private ProcedureResult rollBack(TakeoverAborted aborted) {
        String reason = aborted.reason();
        if (aborted.kind() == TakeoverAborted.Kind.INTERRUPTED) {
            return runner.interrupted(reason);
        }
        if (aborted.kind() == TakeoverAborted.Kind.TARGET_MAY_BE_WRITABLE) {
            return new ProcedureResult(failed(reason + ". " + new PausedWrites(context).advice()), Verdict.allowed());
        }
        if (writeOutage != null) {
            reason = new OutageRollback(context, plan, runner.progress(), writeOutage).run(reason, aborted.kind());
            if (!convergence.mayContinue()) {
                return runner.interrupted(reason);
            }
            reason = "the takeover was rolled back: " + reason;
        } else if (!plan.restoreWrites().isEmpty()) {
            new PausedWrites(context).cancel();
        }
        releaseProxies();
        runner.recordError(reason);
        context.intent().settle(List.of(plan.primary()));
        Plan enableEvents = hasDisabledEvents ? plan.events().restorePlan() : Plan.EMPTY;
        // A failover must not wait for probes of a primary that hangs.
        if (context.intent().unsettled().isEmpty()
                || (!context.checkNotPreempted().isAllowed()
                        && context.probes()
                                .probe(plan.primary(), PREEMPTED_PROBE_TIMEOUT)
                                .isEmpty())) {
            runner.runAndReport(enableEvents);
        } else {
            convergence.rollBack(servers, enableEvents);
        }
        return new ProcedureResult(runner.progress().failureResult(), runner.mayContinue());
    }

    private void abortIfPreempted() throws TakeoverAborted {
        if (context.checkNotPreempted() instanceof Verdict.Objection objection) {
            throw new TakeoverAborted("cancelled before writes were stopped: " + objection.reason());
        }
    }

    private static void abortIfInterrupted(Verdict mayContinue) throws TakeoverAborted {
        if (mayContinue instanceof Verdict.Objection objection) {
            throw new TakeoverAborted(TakeoverAborted.Kind.INTERRUPTED, objection.reason());
        }
    }

    /**
     * Aborts if a step failed during the write outage. A lost lease counts as an ordinary failure here, because writes
     * must be restored even without the lease.
     */
    private void abortIfFailed(PlanReport report) throws TakeoverAborted {
        Optional<ServerStepsReport> failedSteps = report.abortingFailure();
        if (failedSteps.isPresent()) {
            boolean isPending = report.servers().stream()
                    .filter(steps -> steps.key().equals(plan.primary()))
                    .flatMap(steps -> steps.failure().stream())
                    .anyMatch(step -> step.outcome().isEffectUnknown());
            throw new TakeoverAborted(
                    isPending ? TakeoverAborted.Kind.PRIMARY_STATEMENT_PENDING : TakeoverAborted.Kind.FAILED,
                    failedSteps.get().describeState());
        }
    }

    private String targetAlias() {
        return HookContexts.aliasOf(Optional.of(plan.pair().target()));
    }
}
