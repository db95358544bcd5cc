package io.quorate.control.act.recovery.run.takeover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.recovery.plan.takeover.InterruptedTakeover;
import io.quorate.control.act.recovery.plan.takeover.TakeoverEvidence;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.AcknowledgerStore;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.LateReturnWatch;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.PromotionChanges;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.PendingUndo;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.Topology;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Ends an interrupted takeover: completes it if the target is or has been writable, and otherwise rolls it back. If
 * the target stays unreachable and was not published as the primary, both servers are left unchanged, and the
 * takeover is resumed again when they answer.
 */
public final class ResumedTakeover implements Procedure {

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);
    private static final Duration PROBE_RETRY_TIMEOUT = Duration.ofSeconds(10);

    /**
     * How long to wait after an interruption before checking the lease again. By then a lease that lapsed briefly has
     * been renewed, and a node that has lost its leadership knows that.
     */
    private static final Duration LEASE_RECHECK_DELAY = Duration.ofSeconds(3);

    private final RecoveryContext context;
    private final RecoveryRecord interruptedRecord;
    private final TakeoverPolicy policy;
    private final TakeoverPreflight preflight;
    private final Function<InstanceKey, Optional<Observation>> lastObservation;
    private final TakeoverStepRunner runner;

    ResumedTakeover(
            RecoveryContext context,
            RecoveryRecord interruptedRecord,
            TakeoverPolicy policy,
            TakeoverPreflight preflight,
            Function<InstanceKey, Optional<Observation>> lastObservation) {
        this.lastObservation = lastObservation;
        this.context = context;
        this.interruptedRecord = interruptedRecord;
        this.policy = policy;
        this.preflight = preflight;
        this.runner = new TakeoverStepRunner(context);
    }

    /**
     * Creates the procedure for a recovery request that resumes an interrupted takeover.
     *
     * @param policy the current settings for all clusters; the recovery rules are taken from the cluster's own policy
     * @param lastObservation finds a server in any cluster
     */
    public static Function<RecoveryContext, Procedure> factory(
            Supplier<TakeoverPolicy> policy, Function<InstanceKey, Optional<Observation>> lastObservation) {
        return context -> {
            TakeoverPolicy clusterPolicy = policy.get().withRecoveryPolicy(context.policy());
            return new ResumedTakeover(
                    context,
                    context.request().predecessor().orElseThrow(),
                    clusterPolicy,
                    new TakeoverPreflight(context.services(), clusterPolicy, context.connections()),
                    lastObservation);
        };
    }

    /** There are no pre-takeover hooks, because a hook must not veto a takeover that is half done. */
    @Override
    public List<HookPoint> preHooks() {
        return List.of();
    }

    @Override
    public ProcedureResult run() {
        Optional<String> obstacle = interruptedRecord.isRunning() ? Optional.empty() : obstacleAfterEnd();
        if (obstacle.isPresent()) {
            return new ProcedureResult(failed("nothing was changed: " + obstacle.get()), Optional.empty());
        }
        return resumeIfStillLeader(
                context,
                attempt(),
                ownRecord -> new ResumedTakeover(context, interruptedRecord, policy, preflight, lastObservation));
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        return runner.fail(reason);
    }

    /**
     * Finishes an interrupted takeover under the same UID if this node turns out to be still the leader in the same
     * epoch. Otherwise returns the outcome unchanged, and the Raft log shows the takeover as running until the next
     * leader resumes it.
     *
     * @param resumptionFactory takes the takeover's current record and creates the procedure for the remaining steps
     */
    static ProcedureResult resumeIfStillLeader(
            RecoveryContext context,
            ProcedureResult firstOutcome,
            Function<RecoveryRecord, ResumedTakeover> resumptionFactory) {
        ProcedureResult outcome = firstOutcome;
        while (outcome.interruption().isPresent()) {
            context.tasks().await(context.allCommitted());
            context.tasks().sleep(LEASE_RECHECK_DELAY);
            Optional<RecoveryRecord> ownRecord = context.services()
                    .log()
                    .state()
                    .recoveries()
                    .recovery(context.request().uid())
                    .filter(RecoveryRecord::isRunning);
            if (!mayContinue(context) || ownRecord.isEmpty()) {
                break;
            }
            context.record("this node is the leader again; resuming the remaining steps");
            outcome = resumptionFactory.apply(ownRecord.get()).attempt();
        }
        return outcome;
    }

    /** Whether this node holds its lease and is not shutting down. */
    static boolean mayContinue(RecoveryContext context) {
        return context.lease().rejectionReason().isEmpty() && !context.mustStop();
    }

    /** No claim has protected the servers since the takeover ended, so anything may have happened to them. */
    private Optional<String> obstacleAfterEnd() {
        Topology servers = preflight.probe(InterruptedTakeover.serversToProbe(
                interruptedRecord, context.request().topology(), lastObservation));
        PlanContext planContext =
                new PlanContext(servers, policy.operations(), context.tasks().instant());
        return new PausedWrites(context)
                .readOnlyUndo()
                .map(undo -> undo.checkResumption(target(), planContext).map(Refusal::reason))
                .orElse(Optional.of("the tag " + PendingUndo.TAG + " has been removed"));
    }

    private InstanceKey target() {
        return interruptedRecord.intent().flatMap(RecoveryIntent::successor).orElseThrow();
    }

    private ProcedureResult attempt() {
        try {
            return resume();
        } catch (RuntimeException e) {
            // A shutdown makes waits and forks throw. The next leader must then resume the half-done takeover.
            String reason = "internal error: " + e;
            return new ProcedureResult(failed(reason), context.mustStop() ? Optional.of(reason) : Optional.empty());
        }
    }

    private ProcedureResult resume() {
        Optional<RecoveryIntent> intent = interruptedRecord.intent();
        if (intent.isEmpty()) {
            return new ProcedureResult(
                    failed("the takeover was interrupted before it changed anything"), Optional.empty());
        }
        // The next leader needs the intent if this node is interrupted too.
        context.intent().proposePromotion(intent.get().stoppedReplicas(), target());
        Optional<String> storeError = context.intent().awaitCommit();
        if (storeError.isPresent()) {
            return new ProcedureResult(failed("interrupted: " + storeError.get()), storeError);
        }
        InterruptedTakeover takeover = probeUntilTargetAnswers();
        keepStoppedIfUnknown(takeover, intent.get());
        return switch (takeover.state()) {
            case TARGET_WRITABLE -> rollForward(takeover);
            case TARGET_READ_ONLY ->
                takeover.hasTargetBeenWritable(isRecordedAsPrimary(takeover.target()))
                        ? rollForward(takeover)
                        : rollBack(takeover);
            case TARGET_UNREACHABLE ->
                takeover.hasTargetBeenWritable(isRecordedAsPrimary(takeover.target())) && takeover.isByGtid()
                        ? rollForward(takeover)
                        : leaveUnchanged(takeover);
        };
    }

    /**
     * Whether the intent or the cluster's name shows the target as the primary. If the cluster already had that name before
     * the takeover, as a cluster of co-primaries can, the name proves nothing.
     */
    private boolean isRecordedAsPrimary(InstanceKey target) {
        String name = target.toString();
        return context.intent().current().primary().equals(target)
                || (!name.equals(interruptedRecord.failure().clusterName())
                        && context.services()
                                .log()
                                .state()
                                .clusters()
                                .findByName(name)
                                .isPresent());
    }

    private InterruptedTakeover probeUntilTargetAnswers() {
        Deadline deadline = context.tasks().deadline(PROBE_RETRY_TIMEOUT);
        Topology servers = InterruptedTakeover.serversToProbe(
                interruptedRecord, context.request().topology(), lastObservation);

        while (true) {
            Topology probed = new AcknowledgerStore(context).withCommittedRecord(preflight.probe(servers), target());
            InterruptedTakeover takeover = InterruptedTakeover.of(interruptedRecord, probed, policy);
            if (takeover.state() != InterruptedTakeover.State.TARGET_UNREACHABLE || deadline.isExpired()) {
                return takeover;
            }
            context.tasks().sleep(PROBE_INTERVAL);
        }
    }

    private ProcedureResult rollForward(InterruptedTakeover takeover) {
        try (LateReturnWatch watch = LateReturnWatch.afterDemotion(context)) {
            return finish(takeover);
        }
    }

    private ProcedureResult finish(InterruptedTakeover takeover) {
        InstanceKey target = takeover.target();
        Progress progress = runner.progress();
        if (takeover.state() == InterruptedTakeover.State.TARGET_WRITABLE) {
            context.record(target + " is already writable; resuming the remaining steps");
        } else {
            String message = target + " was promoted and stays the primary, but is "
                    + (takeover.state() == InterruptedTakeover.State.TARGET_READ_ONLY
                            ? "read-only now: run set-writeable on it"
                            : "unreachable now");
            runner.recordError(message);
        }
        CompletionStage<List<String>> proxyFailures =
                context.services().activity().proxiesOf(takeover.primary()).switchTo(target, context);
        PromotionChanges changes = new PromotionChanges(context.request(), context.policy());
        InstanceKey primary = takeover.primary();
        boolean isPublished = context.intent().current().primary().equals(target);
        context.propose(changes.forTakeover(
                target,
                takeover.reachableInstance(primary)
                        .filter(server -> !isPublished
                                && takeover.isByGtid()
                                && server.channels().isEmpty())
                        .flatMap(server -> server.gtid().executed()),
                context.services()));
        context.intent().promote(target);
        runner.runAndReport(takeover.setPrimaryReadOnly());
        if (!runner.converge(target::equals, takeover.topology()).isComplete()) {
            context.propose(changes.forAttachedTarget(target));
        }
        runner.converge(primary::equals, takeover.topology()).waiting().forEach(progress::addLostReplica);
        runner.retryMoves(runner.converge(key -> !key.equals(target) && !key.equals(primary), takeover.topology())
                .waiting());
        runner.runAndReport(takeover.enableEvents(target));
        runner.leaveOldPrimaryToRejoin();
        context.tasks().await(proxyFailures).forEach(progress::addError);
        String alias = HookContexts.aliasOf(context.request().topology().member(target));
        return new ProcedureResult(
                progress.takeoverResult(
                        target,
                        alias,
                        takeover.isByGtid() ? "MasterRecoveryGTID" : "NotMasterRecovery",
                        BinlogCoordinates.NONE),
                runner.interruption());
    }

    private ProcedureResult rollBack(InterruptedTakeover takeover) {
        context.record(takeover.target() + " is read-only: " + takeover.primary() + " stays the primary");
        PausedWrites writes = new PausedWrites(context);
        PausedWrites.Result restore = writes.restore(
                takeover.restoreWrites(),
                writes.requirements(context.firstAttemptAt(), List.of(takeover.target())),
                context.guard(),
                OutageRollback.RETRY_TIMEOUT);
        boolean isComplete = runner.rollBack(takeover.target(), takeover.topology());
        PlanReport report = runner.runAndReport(takeover.enableEvents(takeover.primary()));
        String state = restore.description()
                + (isComplete && report.failures().isEmpty() ? "" : "; the rollback is incomplete");
        return new ProcedureResult(
                failed("the takeover was interrupted before " + takeover.target() + " became writable; " + state),
                restore.interruption().or(runner::interruption));
    }

    private ProcedureResult leaveUnchanged(InterruptedTakeover takeover) {
        // Without a decision, each replica only runs again, with whichever source it has.
        ClusterIntent unmoved = context.intent().current();
        List<InstanceKey> replicas = unmoved.serversWhere(entry -> entry.role() == ServerIntent.Role.REPLICA);
        for (InstanceKey key : replicas) {
            ServerIntent entry = unmoved.server(key).orElseThrow();
            unmoved = unmoved.with(
                    key,
                    entry.withWantedSource(takeover.reachableInstance(key)
                            .flatMap(Instance::upstream)
                            .filter(entry.knownSources()::contains)
                            .or(entry::wantedSource)));
        }
        runner.add(new RecoveryConvergence(
                        context,
                        context.guard(),
                        key -> takeover.reachableInstance(key).isEmpty())
                .runTowards(unmoved, replicas)
                .report());
        return new ProcedureResult(
                failed("cannot determine whether " + takeover.target() + " is writable, so " + takeover.primary()
                        + " is left unchanged. " + new PausedWrites(context).defer()),
                runner.interruption());
    }

    /** The first releases also listed the replicas that an operator had stopped. */
    private void keepStoppedIfUnknown(InterruptedTakeover takeover, RecoveryIntent recorded) {
        for (InstanceKey key : recorded.stoppedReplicas()) {
            if (TakeoverEvidence.isFromOlderRelease(interruptedRecord.failure())
                    && takeover.reachableInstance(key)
                            .filter(Instance::isReplicating)
                            .isEmpty()) {
                context.intent().update(key, entry -> entry.withThreads(ServerIntent.Threads.NONE));
                runner.progress()
                        .addError(
                                key
                                        + " is not started: an older Quorate version began the takeover, and did not record whether it was running; run start-replica on it if it should replicate");
            }
        }
        context.intent().proposeAdditions();
    }
}
