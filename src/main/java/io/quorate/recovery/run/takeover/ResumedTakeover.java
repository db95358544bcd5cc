package io.quorate.recovery.run.takeover;

import io.quorate.concurrent.Deadline;
import io.quorate.hooks.HookPoint;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.Topology;
import io.quorate.operations.executor.PlanReport;
import io.quorate.operations.executor.ServerStepsReport;
import io.quorate.operations.plan.Plan;
import io.quorate.recovery.plan.takeover.InterruptedTakeover;
import io.quorate.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.recovery.run.HookContexts;
import io.quorate.recovery.run.Procedure;
import io.quorate.recovery.run.Progress;
import io.quorate.recovery.run.PromotionChanges;
import io.quorate.recovery.run.RecoveryContext;
import io.quorate.statemachine.RecoveryChange.RecordIntent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Ends an interrupted takeover: completes it if the target is or has been writable, and otherwise rolls it back. If
 * the target stays unreachable, both servers are left unchanged and the takeover fails.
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
    private final RecoveryRecord interrupted;
    private final TakeoverPolicy policy;
    private final TakeoverPreflight preflight;
    private final Progress progress = new Progress();

    ResumedTakeover(
            RecoveryContext context, RecoveryRecord interrupted, TakeoverPolicy policy, TakeoverPreflight preflight) {
        this.context = context;
        this.interrupted = interrupted;
        this.policy = policy;
        this.preflight = preflight;
    }

    /**
     * Creates the procedure for a request whose predecessor is a takeover.
     *
     * @param policy the current settings for all clusters; the recovery rules are taken from the cluster's own policy
     */
    public static Function<RecoveryContext, Procedure> factory(Supplier<TakeoverPolicy> policy) {
        return context -> {
            TakeoverPolicy forCluster = policy.get().with(context.policy());
            return new ResumedTakeover(
                    context,
                    context.request().predecessor().orElseThrow(),
                    forCluster,
                    new TakeoverPreflight(context.services(), forCluster, context.connections()));
        };
    }

    /** No hooks run first, because a hook must not veto a takeover that is half done. */
    @Override
    public List<HookPoint> preHooks() {
        return List.of();
    }

    @Override
    public Finished run() {
        return finishIfLeaseReturns(
                context, attempt(), own -> new ResumedTakeover(context, interrupted, policy, preflight));
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        progress.error(reason);
        context.record(reason);
        return progress.failed();
    }

    /**
     * Finishes an interrupted takeover under the same UID if this node turns out to be still the leader in the same epoch.
     * Otherwise returns the outcome unchanged, and the takeover stays open in the Raft log for the next leader.
     *
     * @param remainder creates the procedure for the remaining steps from the takeover's own record
     */
    static Finished finishIfLeaseReturns(
            RecoveryContext context, Finished first, Function<RecoveryRecord, ResumedTakeover> remainder) {
        Finished outcome = first;
        while (outcome.interruption().isPresent()) {
            context.tasks().await(context.allCommitted());
            context.tasks().sleep(LEASE_RECHECK_DELAY);
            Optional<RecoveryRecord> own = context.services()
                    .log()
                    .state()
                    .recoveries()
                    .recovery(context.request().uid())
                    .filter(RecoveryRecord::isRunning);
            if (!mayContinue(context) || own.isEmpty()) {
                break;
            }
            context.record("this node is the leader again; resuming the remaining steps");
            outcome = remainder.apply(own.get()).attempt();
        }
        return outcome;
    }

    /** Whether this node holds its lease and is not shutting down. */
    static boolean mayContinue(RecoveryContext context) {
        return context.lease().objection().isEmpty() && !context.mustStop();
    }

    /**
     * Commits the takeover's intent (its target and the replicas that it moves) to the Raft log. Returns the reason if
     * that fails.
     *
     * @param what describes the intent, for use in the error message
     */
    static Optional<String> storeIntent(RecoveryContext context, RecoveryIntent intent, String what) {
        RecordIntent change =
                new RecordIntent(context.request().uid(), context.lease().epoch(), intent);
        return context.tasks()
                .await(context.services()
                        .log()
                        .propose(change)
                        .handle((outcome, error) -> error == null
                                ? outcome.fold(id -> Optional.<String>empty(), Optional::of)
                                : Optional.of("failed to store " + what + ": " + error.getMessage())));
    }

    private Finished attempt() {
        try {
            return resume();
        } catch (RuntimeException e) {
            // A shutdown makes waits and forks throw. The half-done takeover must then stay open for the next leader.
            String reason = "internal error: " + e;
            return new Finished(failed(reason), context.mustStop() ? Optional.of(reason) : Optional.empty());
        }
    }

    private Finished resume() {
        Optional<RecoveryIntent> intent = interrupted.undertaking();
        if (intent.isEmpty()) {
            return new Finished(failed("the takeover was interrupted before it changed anything"), Optional.empty());
        }
        // The next leader needs the intent if this node is interrupted too.
        Optional<String> notStored = storeIntent(context, intent.get(), "the takeover's progress");
        if (notStored.isPresent()) {
            return new Finished(failed("interrupted: " + notStored.get()), notStored);
        }
        InterruptedTakeover rest = probeUntilTargetAnswers();
        return switch (rest.state()) {
            case TARGET_WRITABLE -> rollForward(rest);
            case TARGET_READ_ONLY ->
                rest.hasTargetBeenWritable(isRecordedAsPrimary(rest.target())) ? rollForward(rest) : rollBack(rest);
            case TARGET_UNREACHABLE -> leaveUnchanged(rest);
        };
    }

    /**
     * Whether the cluster has been renamed after the target. A name that the cluster had before the takeover proves
     * nothing, because a cluster of co-primaries may already have been named after the target.
     */
    private boolean isRecordedAsPrimary(InstanceKey target) {
        String name = target.toString();
        return !name.equals(interrupted.failure().clusterName())
                && context.services().log().state().clusters().named(name).isPresent();
    }

    private InterruptedTakeover probeUntilTargetAnswers() {
        Deadline deadline = context.tasks().deadline(PROBE_RETRY_TIMEOUT);
        Topology servers = InterruptedTakeover.serversToProbe(
                interrupted, context.request().topology());
        while (true) {
            InterruptedTakeover rest = InterruptedTakeover.of(interrupted, preflight.probe(servers), policy);
            if (rest.state() != InterruptedTakeover.State.TARGET_UNREACHABLE || deadline.isOver()) {
                return rest;
            }
            context.tasks().sleep(PROBE_INTERVAL);
        }
    }

    private Finished rollForward(InterruptedTakeover rest) {
        InstanceKey target = rest.target();
        if (rest.state() == InterruptedTakeover.State.TARGET_WRITABLE) {
            context.record(target + " is already writable; resuming the remaining steps");
        } else {
            String message =
                    target + " was promoted and stays the primary, but is read-only now: run set-writeable on it";
            progress.error(message);
            context.record(message);
        }
        context.propose(
                new PromotionChanges(context.request(), context.policy()).ofRoleSwap(target, context.services()));
        if (rest.leavesPrimaryDetached()) {
            progress.error(rest.primary() + " does not replicate: without GTIDs its position in the binary log of "
                    + target + " is unknown; attach it manually");
        }
        PlanReport report = runAndReport(rest.rollForward()).then(restartPausedReplicas(rest));
        String alias = HookContexts.aliasOf(context.request().topology().member(target));
        return new Finished(
                progress.promoted(target, alias, rest.method(), BinlogCoordinates.NONE), report.interruption());
    }

    private Finished rollBack(InterruptedTakeover rest) {
        context.record(rest.target() + " is read-only: " + rest.primary() + " stays the primary");
        PlanReport restored = WriteRestore.retry(context.tasks(), () -> context.run(rest.restoreWrites()));
        PlanReport report = restored.then(runAndReport(rest.rollBack())).then(restartPausedReplicas(rest));
        String primaryState = rest.wasPrimaryReadOnly()
                ? WriteRestore.describeReadOnly(rest.primary())
                : rest.primary() + " is writable again";
        String state = report.failures().isEmpty() ? primaryState : "the rollback is incomplete";
        return new Finished(
                failed("the takeover was interrupted before " + rest.target() + " became writable; " + state),
                report.interruption());
    }

    private Finished leaveUnchanged(InterruptedTakeover rest) {
        PlanReport report = restartPausedReplicas(rest);
        return new Finished(
                failed("cannot determine whether " + rest.target() + " is writable, so " + rest.primary()
                        + " is left unchanged: check both, and run set-writeable on one of them"),
                report.interruption());
    }

    private PlanReport restartPausedReplicas(InterruptedTakeover rest) {
        rest.replicasLeftStopped().forEach(progress::error);
        return runAndReport(rest.restartPausedReplicas());
    }

    private PlanReport runAndReport(Plan steps) {
        PlanReport report = context.run(steps);
        progress.addWithFinalSteps(report);
        report.failures().stream().map(ServerStepsReport::describeState).forEach(progress::error);
        return report;
    }
}
