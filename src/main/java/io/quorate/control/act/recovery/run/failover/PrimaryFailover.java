package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.CommitRisk;
import io.quorate.control.act.recovery.plan.Freeze;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.Preparation;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.SemiSyncRelease;
import io.quorate.control.act.recovery.plan.failover.StalledCatchUp;
import io.quorate.control.act.recovery.run.Blockages;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.PromotionChanges;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits.Certainty;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a failed primary with one of its replicas. Start at {@link #failOver}; the methods below it follow the order
 * of the {@link FailoverPhase phases}. {@link FailedPrimary} holds the checks on the old primary, {@link CandidateSelection}
 * the choice, and {@link Repointing} the work after the promotion. To "freeze" means to stop the replicas' I/O threads and read their
 * positions.
 *
 * <p>A phase ends in one of three ways. It succeeds; it returns {@code false}, so that the failover freezes the
 * replicas and selects a candidate again; or it throws {@link FailoverAborted}, and the servers return to the intent.
 *
 * <p>If the old primary comes back before the candidate's replication is reset, the failover is aborted. If it comes
 * back later, it is set read-only before the candidate becomes writable.
 */
public final class PrimaryFailover implements Procedure {

    private static final Logger LOG = LoggerFactory.getLogger(PrimaryFailover.class);

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final Tasks tasks;
    private final DeadPrimaryPlanner planner;
    private final IntentWriter intentWriter;
    private final FailedPrimary oldPrimary;
    private final LivePrimary livePrimary;
    private final CandidateSelection selection;
    private final UnavailableTransactions unavailableTransactions;
    private final PhaseTimer phaseTimer;
    private final FailoverState state;
    private final CandidateSteps candidateSteps;

    public PrimaryFailover(RecoveryContext context) {
        this.context = context;
        this.request = context.request();
        this.tasks = context.tasks();
        this.planner = new DeadPrimaryPlanner(context.policy());
        this.intentWriter = context.intent();
        this.state = new FailoverState(context);
        this.oldPrimary = new FailedPrimary(context, state.failure);
        this.livePrimary = new LivePrimary(context, state);
        this.unavailableTransactions = new UnavailableTransactions(planner);
        this.phaseTimer = new PhaseTimer(context);
        this.candidateSteps = new CandidateSteps(context, state);
        this.selection = new CandidateSelection(context, planner, state, oldPrimary, livePrimary, phaseTimer);
    }

    @Override
    public Optional<RecoveryRecord.Result> refusal() {
        if (!QueryRetry.isNeeded(state.failure.topology(), state.failure.failed(), context.policy())
                && planner.prepare(state.failure) instanceof Refusal refusal) {
            FailoverAborted.reasonsFor(refusal).forEach(state::recordError);
            return Optional.of(state.progress.failureResult());
        }
        return Optional.empty();
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        state.recordError(reason);
        return state.progress.failureResult();
    }

    @Override
    public ProcedureResult run() {
        phaseTimer.start();
        try {
            return failOver();
        } catch (FailoverAborted aborted) {
            return abort(aborted);
        } catch (RuntimeException e) {
            return abort(afterInternalError(e));
        } finally {
            phaseTimer.stop();
        }
    }

    private ProcedureResult failOver() throws FailoverAborted {
        EarlierCandidates earlier = new EarlierCandidates(context, planner, state);
        if (earlier.mayResume() instanceof Verdict.Objection objection) {
            return new ProcedureResult(failed("nothing was changed: " + objection.reason()), Verdict.allowed());
        }
        ChosenCandidate promoted = earlier.findPromoted().orElse(null);
        if (promoted != null) {
            livePrimary.stopWritesAgain();
            if (makeWritable(promoted)) {
                return repoint(promoted);
            }
            earlier.giveUp(promoted);
        }
        earlier.returnToOldPrimary();
        inspect();
        awaitIntent();
        stopWritesOnLivePrimary();
        releaseSemiSyncWaits();
        AcknowledgerRecheck.awaitReconnects(context, state.failure);
        ChosenCandidate candidate;
        FreezeRecheck freeze;
        do {
            abortIfPrimaryHasStayed();
            candidate = selection.next();
            freeze = new FreezeRecheck(context, planner, state);
            earlier.fencePublishedCandidate();
        } while (!(catchUp(candidate)
                && fence(candidate)
                && freeze.holds(candidate.key())
                && promote(candidate)
                && makeWritable(candidate)));
        return repoint(candidate);
    }

    /** The intent then keeps naming the fenced candidate, whose promotion is completed if it proves to have taken writes. */
    private void abortIfPrimaryHasStayed() throws FailoverAborted {
        if (state.hasPrimaryReturnedLate && oldPrimary.checkStillDown() instanceof Verdict.Objection evidence) {
            throw new FailoverAborted(
                    Undo.RESTORE_WRITES,
                    "the primary came back: " + evidence.reason() + "; no other replica is promoted");
        }
    }

    // Inspect

    /** Reads the replicas, checks that the primary is still down, and plans the freeze. */
    private void inspect() throws FailoverAborted {
        phaseTimer.enter(FailoverPhase.INSPECT);
        Topology topology = ReturnedReplicas.probe(context, state.failure.topology(), state.failure.failed());
        state.failure = state.failure.withTopology(QueryRetry.run(context, topology, state.failure.failed()));
        Preparation expected = planner.prepare(state.failure);
        if (expected instanceof Freeze expectedFreeze) {
            // Propose the intent now, so that its commit overlaps the reads below.
            state.proposeStop(expectedFreeze);
        }

        Measurement measurement = new ReplicaReader(context, planner).read(state.failure);
        state.failure = state.failure.withReprobedPositions(measurement.positions());
        Optional<InstanceKey> reconnectedReplica = state.failure.reconnectedReplica();
        CompletionStage<Verdict> returnCheck = tasks.fork(() -> oldPrimary.checkStillDown(reconnectedReplica));
        state.blockedReplicas.putAll(
                Blockages.findAndRecord(measurement.positions().values(), context));
        state.failure = state.failure.withReprobedPositions(
                measurement.withBlockages(state.blockedReplicas).positions());
        Verdict isStillDown = tasks.await(returnCheck);
        Preparation preparation = planner.prepare(state.failure, measurement.failures());
        if (preparation instanceof Freeze plannedFreeze) {
            state.freeze = plannedFreeze;
            if (expected instanceof Refusal) {
                state.proposeStop(plannedFreeze);
            }
        }
        // The recheck may stop a replica, which needs an intent.
        if (isStillDown.isAllowed() && (expected instanceof Freeze || preparation instanceof Freeze)) {
            isStillDown = oldPrimary.recheckReplicas(measurement, intentWriter);
        }
        if (isStillDown instanceof Verdict.Objection evidence) {
            throw primaryBackBeforeFreeze(evidence.reason());
        }
        if (preparation instanceof Refusal refusal) {
            throw new FailoverAborted(
                    request.inheritedIntent().isEmpty() ? Undo.REPLICAS_ONLY : Undo.RESTORE_WRITES, refusal);
        }
        state.proposeStop(state.freeze);
        // Only the failures are kept: a position is not final until the freeze.
        Map<InstanceKey, String> failures = new TreeMap<>(state.measurement.failures());
        failures.putAll(measurement.failures());
        state.measurement = new Measurement(Map.of(), failures, Map.of(), Set.of());
    }

    /** Waits until the latest intent is in the Raft log: the next leader must know of a change before it is made. */
    private void awaitIntent() throws FailoverAborted {
        FailoverAborted.throwIfInterrupted(intentWriter.awaitCommit());
    }

    /** A primary that is replaced while it may be running is set read-only, and its last commits get time to arrive. */
    private void stopWritesOnLivePrimary() throws FailoverAborted {
        if (request.primaryMayBeRunning()) {
            livePrimary.stopWrites();
            state.failure = new LastCommitWait(context, planner).await(state.failure, livePrimary.hasStoppedWrites());
            livePrimary.recordIntactRestart();
        }
    }

    /**
     * Releases appliers that wait for a semi-sync acknowledgement. These replicas still count as blocked afterwards,
     * because their backlog may be long.
     */
    private void releaseSemiSyncWaits() {
        Plan releasePlan = SemiSyncRelease.plan(state.failure.topology(), state.blockedReplicas);
        if (!releasePlan.isEmpty()) {
            state.failure = SemiSyncRelease.withSourceSideDisabled(
                    state.failure, Progress.changedServers(context.run(releasePlan)));
        }
    }

    // Catch up

    /** The candidate applies its relay logs and fetches the transactions that only other replicas have. */
    private boolean catchUp(ChosenCandidate candidate) throws FailoverAborted {
        phaseTimer.enter(FailoverPhase.CATCH_UP);
        unavailableTransactions.remember(state.measurement);
        // Propose the intent now; its commit is awaited just before the candidate's source changes.
        StalledCatchUp stallEvaluator = new StalledCatchUp(planner, state.failure, candidate.plan);
        intentWriter.update(candidate.key(), entry -> entry.withInterimSources(stallEvaluator.donors()));
        planner.obtainableGtids(state.failure, state.measurement, candidate.key())
                .ifPresent(state.required::add);
        intentWriter.proposePromotion(state.freeze.stoppedReplicas(), candidate.key());
        state.acknowledgers.propose(candidate.plan.semiSyncRoles());
        context.services().activity().proxiesOf(state.failure.failed()).expect(candidate.key());
        context.recordAll(describeChoice(candidate.plan));
        if (!stallEvaluator.donors().isEmpty()) {
            awaitIntent();
        }

        if (!new FastCatchUp(context, state, candidate).run(oldPrimary)) {
            return false;
        }

        FailedPrimary.ReturnPoll poll = oldPrimary.pollForReturn();
        CatchUpWatch watch = CatchUpWatch.start(context, stallEvaluator, state.measurement);
        PlanReport report;
        try (poll;
                watch) {
            report = context.runGuarded(candidate.plan.catchUp(), poll.and(watch));
        }

        if (!report.ranToCompletion()
                && report.mayContinue().isAllowed()
                && poll.mayWait() instanceof Verdict.Objection evidence) {
            state.progress.addParticipants(report);
            throw FailoverAborted.primaryIsBack(evidence.reason());
        }
        Optional<Measurement> measurementAfterStall = watch.alternativeMeasurement();
        if (!report.ranToCompletion() && measurementAfterStall.isPresent()) {
            state.progress.addParticipants(report);
            state.replaceMeasurement(measurementAfterStall.get());
            return false;
        }
        if (candidateSteps.adoptStartByHand(candidate, report) || !candidateSteps.evaluateReport(candidate, report)) {
            return false;
        }
        new AppliedPositionReplanner(context, planner)
                .correct(state.failure, candidate.plan, state.measurement, report)
                .ifPresent(correction -> {
                    candidate.plan = correction.plan();
                    state.measurement = correction.measurement();
                });
        return true;
    }

    private static List<String> describeChoice(RecoveryPlan plan) {
        List<String> messages = new ArrayList<>();
        plan.verdicts().forEach(verdict -> messages.add(verdict.describe()));
        messages.addAll(plan.lossDescriptions());
        plan.acceptedRisk().map(CommitRisk::description).ifPresent(messages::add);
        // Announce the wait in advance: a step appears in the timeline only when it ends, and this step may take
        // minutes.
        plan.firstWaitStep()
                .ifPresent(step -> messages.add(
                        "writes are unavailable until this step finishes: " + step.key() + ": " + step.describe()));
        return messages;
    }

    // Fence

    /**
     * Waits for the fencing of an isolated primary, runs the fencing hooks, and checks once more that the old primary
     * is down. Always returns true or throws.
     */
    private boolean fence(ChosenCandidate candidate) throws FailoverAborted {
        phaseTimer.enter(FailoverPhase.FENCE);
        if (!livePrimary.hasStoppedWrites()) {
            oldPrimary.waitForIsolatedPrimaryToBeFenced(state.measurement);
        }
        if (oldPrimary.runFencingHooks(candidate.key()) instanceof Verdict.Objection veto) {
            throw new FailoverAborted(
                    Undo.RESTORE_WRITES,
                    state.failure.failed() + " is not fenced and may accept writes: vetoed by " + veto.reason()
                            + "; restarting the replicas' I/O threads; no replica is promoted");
        }
        FailoverAborted.throwIfPrimaryIsBack(oldPrimary.checkStillDown());
        return true;
    }

    // Promote

    /** Checks that the candidate has executed everything that the replicas received, then resets its replication. */
    private boolean promote(ChosenCandidate candidate) throws FailoverAborted {
        phaseTimer.enter(FailoverPhase.PROMOTE);
        Deadline returnCheck = tasks.deadline(Opening.PING_VALIDITY);
        InstanceKey key = candidate.key();
        ReplicationStatus status = candidateSteps.readStatus(candidate).orElse(null);
        if (status == null) {
            return false;
        }
        ReplicaPosition position = new ReplicaPosition(key, status.channels(), status.executed());
        if (planner.checkComplete(state.failure, state.measurement, position) instanceof Verdict.Objection shortfall) {
            candidateSteps.recordNotPromoted(key + ": " + shortfall.reason());
            state.measurement = state.measurement.withExcludedCandidate(key, shortfall.reason());
            return false;
        }
        candidate.executedGtids = status.executed();
        candidate.lossDescription = unavailableTransactions
                .check(state.failure, state.measurement, position)
                .and(() -> state.required.check(position, state.measurement))
                .objection();
        Optional<Refusal> refusal =
                candidate.lossDescription.flatMap(loss -> planner.refusalForKnownLoss(state.failure, key, loss));
        if (refusal.isPresent()) {
            throw new FailoverAborted(Undo.RESTORE_WRITES, refusal.get());
        }
        awaitIntent();
        FailoverAborted.throwIfInterrupted(state.acknowledgers.commit(candidate.plan.semiSyncRoles()));
        List<Step> steps = DeferredReset.apply(candidate.plan.promotion().steps(), candidate, state.failure.topology());
        int stopCount = (int)
                steps.stream().takeWhile(Step.StopReplication.class::isInstance).count();
        if (!candidateSteps.stop(candidate, steps.subList(0, stopCount)) || !candidateSteps.correctLoss(candidate)) {
            return false;
        }
        if (returnCheck.isExpired()) {
            FailoverAborted.throwIfPrimaryIsBack(oldPrimary.checkStillDown());
        }
        FailoverAborted.throwIfInterrupted(new LossReport(context, state.failure, candidate).commit());
        return candidateSteps.reset(candidate, steps.subList(stopCount, steps.size()));
    }

    // Make writable

    private boolean makeWritable(ChosenCandidate candidate) throws FailoverAborted {
        phaseTimer.enter(FailoverPhase.MAKE_WRITABLE);
        return new Opening(context, planner, state, oldPrimary, livePrimary, candidate).run();
    }

    // Repoint

    private ProcedureResult repoint(ChosenCandidate candidate) {
        phaseTimer.enter(FailoverPhase.REPOINT);
        candidate.lossDescription.ifPresent(context::record);
        UnmeasuredServers unmeasured = new UnmeasuredServers(context, state.failure, state.measurement, candidate);
        CompletionStage<List<String>> unmeasuredServerCheck = unmeasured.startCheck();

        IndirectReplicas indirectReplicas = new IndirectReplicas(context, planner, state);
        indirectReplicas.addToIntent(candidate.key());
        indirectReplicas.addUnseenMovesToIntent();
        ProcedureResult repointResult = new Repointing(context, planner, state, candidate).run();

        LossReport losses = new LossReport(context, state.failure, candidate);
        losses.add(Certainty.KNOWN, tasks.await(unmeasuredServerCheck));
        losses.add(Certainty.KNOWN, unmeasured.checkAgain(state.startedByHand));
        losses.add(
                Certainty.POSSIBLE,
                livePrimary.unstoppedAcknowledgers().stream()
                        .map(
                                replica -> "neither " + state.failure.failed() + " nor its semi-sync replica "
                                        + replica + " could be stopped, so " + candidate.key()
                                        + " may lack acknowledged commits. Kill the old primary with SIGKILL, and compare the servers' GTIDs")
                        .toList());
        losses.addCommitsOfUnstoppedReplicas(
                state.measurement, state.progress.lostReplicas().keySet());
        if (state.hasPrimaryReturnedLate) {
            losses.addCommitsAfterReturn(state.measurement, candidate.executedGtids);
        }
        if (candidate.lossDescription.isPresent()) {
            losses.add(
                    Certainty.KNOWN, unavailableTransactions.describePossibleHolders(state.failure, state.measurement));
        }
        Verdict mayContinue = repointResult.mayContinue().and(losses::commit);
        candidate
                .executedGtids
                .filter(held -> mayContinue.isAllowed() && losses.rulesOutLoss(state.measurement))
                .ifPresent(held -> context.propose(
                        new PromotionChanges(request, context.policy()).forProvenFailover(held, context.services())));
        return new ProcedureResult(
                repointResult
                        .result()
                        .withCost(new FailoverCost(context, state, candidate).of(losses, unmeasured))
                        .withFailure(losses.descriptions())
                        .withFailure(candidate.unprotectedWrites.stream().toList()),
                mayContinue);
    }

    // Early exits

    private ProcedureResult abort(FailoverAborted aborted) {
        return new FailoverRollback(context, state, livePrimary).run(aborted, phaseTimer.current());
    }

    /** Once a candidate may have been reset, a first attempt counts as interrupted, so that it is resumed from the servers' state. */
    private FailoverAborted afterInternalError(RuntimeException error) {
        String reason = "internal error: " + error;
        if (context.mustStop()) {
            return FailoverAborted.interrupted(reason);
        }
        LOG.error("Recovery {} failed unexpectedly", request.uid(), error);
        if (!phaseTimer.current().mayHaveResetCandidate()) {
            return new FailoverAborted(Undo.RESTORE_WRITES, reason);
        }
        return request.inheritedIntent().isEmpty()
                ? FailoverAborted.interrupted(reason)
                : new FailoverAborted(Undo.REPLICAS_ONLY, reason);
    }

    /**
     * Aborts the failover before it has stopped any replica. If it resumes an interrupted recovery, the replicas are
     * restarted anyway, because that recovery may have stopped them.
     */
    private FailoverAborted primaryBackBeforeFreeze(String evidence) {
        return request.inheritedIntent().isEmpty()
                ? new FailoverAborted(
                        Undo.REPLICAS_ONLY,
                        "the primary came back before anything was done: " + evidence + "; nothing was changed")
                : new FailoverAborted(
                        Undo.REPLICAS_ONLY,
                        "the primary came back: " + evidence
                                + "; restarting the replicas' I/O threads; no replica is promoted");
    }
}
