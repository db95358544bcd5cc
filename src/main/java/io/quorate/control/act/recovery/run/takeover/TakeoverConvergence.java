package io.quorate.control.act.recovery.run.takeover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.converge.InterruptedPromotion;
import io.quorate.control.act.recovery.plan.converge.PrimaryChoice;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.AcknowledgerStore;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.LateReturnWatch;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.PromotionChanges;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryProxies;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Ends every takeover, by bringing its servers to the cluster's record. {@link PlannedTakeover} knows whether it has made its
 * target writable, and calls {@link #complete} or {@link #rollBack}. After an interruption, {@link #run} finds that out first. It
 * never makes the target writable, because the node that began the takeover may still reopen the old primary. Used once.
 */
public final class TakeoverConvergence implements Procedure {

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);
    private static final Duration PROBE_RETRY_TIMEOUT = Duration.ofSeconds(10);

    /** By then a lease that lapsed briefly has been renewed, and a node that has lost its leadership knows that. */
    private static final Duration LEASE_RECHECK_DELAY = Duration.ofSeconds(3);

    private final RecoveryContext context;
    private final TakeoverPreflight preflight;
    private final Function<InstanceKey, Optional<Observation>> lastObservation;
    private final InstanceKey primary;
    private final TakeoverStepRunner runner;
    private CompletionStage<List<String>> proxyFailures = CompletableFuture.completedFuture(List.of());

    /** @param lastObservation finds a server in any cluster */
    TakeoverConvergence(
            RecoveryContext context,
            TakeoverStepRunner runner,
            TakeoverPreflight preflight,
            Function<InstanceKey, Optional<Observation>> lastObservation) {
        this.context = context;
        this.runner = runner;
        this.preflight = preflight;
        this.lastObservation = lastObservation;
        this.primary = context.failedServer();
    }

    /** @param policy the current settings for all clusters; the recovery rules are taken from the cluster's own policy */
    public static Function<RecoveryContext, Procedure> factory(
            Supplier<TakeoverPolicy> policy, Function<InstanceKey, Optional<Observation>> lastObservation) {
        return context -> new TakeoverConvergence(
                context,
                new TakeoverStepRunner(context),
                new TakeoverPreflight(
                        context.services(), policy.get().withRecoveryPolicy(context.policy()), context.connections()),
                lastObservation);
    }

    /** A hook must not veto a takeover that is half done. */
    @Override
    public List<HookPoint> preHooks() {
        return List.of();
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        return runner.fail(reason);
    }

    @Override
    public ProcedureResult run() {
        RecoveryRecord interrupted = context.request().predecessor().orElseThrow();
        if (!interrupted.isRunning()
                && new PausedWrites(context).mayResume(_ -> probe(interrupted))
                        instanceof Verdict.Objection objection) {
            return new ProcedureResult(failed("nothing was changed: " + objection.reason()), Verdict.allowed());
        }
        return repeatWhileLeader(attempt(interrupted));
    }

    /** After an interruption, goes on if this node turns out to be still the leader. Otherwise the next leader resumes the takeover. */
    ProcedureResult repeatWhileLeader(ProcedureResult first) {
        ProcedureResult outcome = first;
        while (!outcome.mayContinue().isAllowed()) {
            context.tasks().await(context.allCommitted());
            context.tasks().sleep(LEASE_RECHECK_DELAY);
            Optional<RecoveryRecord> own = context.state()
                    .recoveries()
                    .recovery(context.request().uid())
                    .filter(RecoveryRecord::isRunning);
            if (!mayContinue() || own.isEmpty()) {
                break;
            }
            context.record("this node is the leader again; resuming the remaining steps");
            outcome = new TakeoverConvergence(context, new TakeoverStepRunner(context), preflight, lastObservation)
                    .attempt(context.request().predecessor().orElseGet(own::get));
        }
        return outcome;
    }

    /** Whether this node holds its lease and is not shutting down. */
    boolean mayContinue() {
        return context.lease().allows() && !context.mustStop();
    }

    private ProcedureResult attempt(RecoveryRecord interrupted) {
        try {
            return interrupted.intent().isEmpty()
                    ? new ProcedureResult(
                            failed("the takeover was interrupted before it changed anything"), Verdict.allowed())
                    : decide(interrupted);
        } catch (RuntimeException e) {
            // A shutdown makes waits and forks throw. The next leader must then resume the half-done takeover.
            String reason = "internal error: " + e;
            return new ProcedureResult(
                    failed(reason), context.mustStop() ? Verdict.refused(reason) : Verdict.allowed());
        }
    }

    private ProcedureResult decide(RecoveryRecord interrupted) {
        InstanceKey target = targetOf(interrupted);
        // The next leader needs the intent if this node is interrupted too.
        context.intent().proposePromotion(interrupted.intent().orElseThrow().stoppedReplicas(), target);
        Verdict commit = context.intent().awaitCommit();
        if (commit instanceof Verdict.Objection objection) {
            return runner.interrupted(objection.reason());
        }
        Topology probed = probeUntilTargetAnswers(interrupted);
        TakeoverServers servers = new TakeoverServers(context, runner, target, () -> probed);
        PrimaryChoice choice = InterruptedPromotion.ofTakeover(interrupted, probed, isPublished(target))
                .choice();
        if (choice instanceof PrimaryChoice.NotPromoted) {
            return keepPrimary(servers);
        }
        if (choice instanceof PrimaryChoice.Promoted promoted
                && (promoted.candidate().isPresent() || isByGtid(probed))) {
            return keepTarget(servers, promoted);
        }
        servers.startReplicas();
        PausedWrites writes = new PausedWrites(context);
        return new ProcedureResult(
                failed("cannot determine whether " + target + " is writable, so " + primary + " is left unchanged. "
                        + (choice instanceof PrimaryChoice.Promoted ? writes.defer() : writes.advice())),
                runner.mayContinue());
    }

    private ProcedureResult keepTarget(TakeoverServers servers, PrimaryChoice.Promoted promoted) {
        InstanceKey target = servers.target();
        Topology probed = servers.probed();
        if (promoted.candidate().filter(server -> !server.isReadOnly()).isPresent()) {
            context.record(target + " is already writable; resuming the remaining steps");
        } else {
            runner.recordError(target + " was promoted and stays the primary, but is "
                    + (promoted.candidate().isPresent()
                            ? "read-only now: " + promoted.restartLoss().orElse("run set-writeable on it")
                            : "unreachable now"));
        }
        boolean isFirstPublication = !context.clusterRecord().isPrimaryReplaced();
        try (LateReturnWatch _ = LateReturnWatch.afterDemotion(context)) {
            publish(
                    target,
                    context.services().activity().proxiesOf(primary),
                    oldPrimaryIn(probed)
                            .filter(server -> isFirstPublication
                                    && isByGtid(probed)
                                    && server.channels().isEmpty())
                            .flatMap(Instance::executedGtids));
            runner.runAndReport(setReadOnly(/* readOnly= */ true, "Set " + primary + " read-only"));
            return complete(
                    servers,
                    List.of(),
                    enableEvents(probed, target),
                    isByGtid(probed),
                    CompletableFuture.completedFuture(BinlogCoordinates.NONE));
        }
    }

    private ProcedureResult keepPrimary(TakeoverServers servers) {
        context.record(servers.target() + " is read-only: " + primary + " stays the primary");
        PausedWrites writes = new PausedWrites(context);
        PausedWrites.Result restore = writes.restore(
                writes.isRecorded()
                        ? setReadOnly(/* readOnly= */ false, "Make " + primary + " writable again")
                        : Plan.EMPTY,
                context.guard(),
                OutageRollback.RETRY_TIMEOUT);
        if (restore.isRestored()) {
            writes.cancel();
        }
        boolean isComplete = rollBack(servers, enableEvents(servers.probed(), primary));
        return new ProcedureResult(
                failed("the takeover was interrupted before " + servers.target() + " became writable; "
                        + restore.description() + (isComplete ? "" : "; the rollback is incomplete")),
                restore.mayContinue().and(runner::mayContinue));
    }

    /**
     * Commits the decision: makes the target the primary of the proxies and of the cluster's record.
     *
     * @param held the target's transactions; empty to keep the required GTIDs
     */
    void publish(InstanceKey target, RecoveryProxies proxies, Optional<GtidSet> held) {
        proxyFailures = proxies.switchTo(target, context);
        context.propose(new PromotionChanges(context.request(), context.policy())
                .forTakeover(target, held, context.services()));
        context.intent().promote(target);
    }

    /** @param plannedMoves the steps of an undisturbed takeover, which need no further reading */
    ProcedureResult complete(
            TakeoverServers servers,
            List<Plan> plannedMoves,
            Plan enableEvents,
            boolean isByGtid,
            CompletionStage<BinlogCoordinates> coordinates) {
        servers.placeBelowTarget(plannedMoves);
        runner.runAndReport(enableEvents);
        Progress progress = runner.progress();
        context.tasks().await(proxyFailures).forEach(progress::addError);
        return new ProcedureResult(
                progress.takeoverResult(
                        servers.target(),
                        HookContexts.aliasOf(context.topology().member(servers.target())),
                        isByGtid ? "MasterRecoveryGTID" : "NotMasterRecovery",
                        context.tasks().await(coordinates)),
                runner.mayContinue());
    }

    /** Returns whether every server is as it was. The events come last, because their change may wait for a replica's acknowledgement. */
    boolean rollBack(TakeoverServers servers, Plan enableEvents) {
        boolean areServersRestored = servers.rollBack();
        return runner.runAndReport(enableEvents).failures().isEmpty() && areServersRestored;
    }

    private Plan setReadOnly(boolean readOnly, String purpose) {
        Step step = new Step.SetReadOnly(primary, readOnly, /* superReadOnly= */ readOnly, STEP_TIMEOUT);
        return Plan.of(purpose, ServerSteps.of(primary, ServerSteps.FailurePolicy.REPORT_ONLY, step));
    }

    /** Enables, on the given server, the scheduled events that the takeover has disabled on the old primary. */
    private Plan enableEvents(Topology probed, InstanceKey server) {
        return oldPrimaryIn(probed)
                .filter(_ -> context.policy().promotion().movesScheduledEvents())
                .map(oldPrimary -> EventHandover.setEnabledPlan(
                        server, oldPrimary.events().namesWithStatus(ScheduledEvents.Status.HANDED_OVER), true))
                .orElse(Plan.EMPTY);
    }

    /** Whether the old primary answers, and can be placed below the target without reading the target's position. */
    private boolean isByGtid(Topology probed) {
        return oldPrimaryIn(probed)
                .filter(server -> server.gtid().supportsOracleGtid()
                        || (server.version().isMariaDb()
                                && probed.members().stream()
                                        .flatMap(member -> member.channel().stream())
                                        .allMatch(ReplicationChannel::usesGtid)))
                .isPresent();
    }

    private Optional<Instance> oldPrimaryIn(Topology probed) {
        return probed.reachableInstance(primary);
    }

    private Topology probeUntilTargetAnswers(RecoveryRecord interrupted) {
        InstanceKey target = targetOf(interrupted);
        Deadline deadline = context.tasks().deadline(PROBE_RETRY_TIMEOUT);
        while (true) {
            Topology probed = new AcknowledgerStore(context).withCommittedRecord(probe(interrupted), target);
            if (probed.member(target).filter(Member::isLastCheckValid).isPresent() || deadline.isExpired()) {
                return probed;
            }
            context.tasks().sleep(PROBE_INTERVAL);
        }
    }

    /** A target that has dropped its source forms a cluster of its own, with the replicas that were moved below it. */
    private Topology probe(RecoveryRecord interrupted) {
        Set<InstanceKey> keys = new TreeSet<>(interrupted.failure().replicas());
        keys.addAll(List.of(primary, targetOf(interrupted)));
        keys.addAll(context.probes().recordedReplicasOf(targetOf(interrupted)));
        keys.addAll(interrupted.intent().orElseThrow().stoppedReplicas());
        return preflight.probe(context.probes().withServers(context.topology(), keys, lastObservation));
    }

    private static InstanceKey targetOf(RecoveryRecord takeover) {
        return takeover.intent()
                .flatMap(RecoveryRecord.RecoveryIntent::successor)
                .orElseThrow();
    }

    /** If the cluster had the target's name before the takeover, as a cluster of co-primaries can, the name proves nothing. */
    private boolean isPublished(InstanceKey target) {
        String name = target.toString();
        return context.intent().current().primary().equals(target)
                || (!name.equals(context.request().failure().clusterName())
                        && context.state().clusters().findByName(name).isPresent());
    }
}
