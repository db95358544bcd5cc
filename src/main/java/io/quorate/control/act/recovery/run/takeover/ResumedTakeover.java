package io.quorate.control.act.recovery.run.takeover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.converge.InterruptedPromotion;
import io.quorate.control.act.recovery.plan.converge.InterruptedPromotion.Verdict;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.AcknowledgerStore;
import io.quorate.control.act.recovery.run.LateReturnWatch;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Restarts;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Topology;
import io.quorate.model.Verdict.Objection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Ends an interrupted takeover: completes it if the target is or has been writable, and otherwise rolls it back. If
 * the target stays unreachable and was not published as the primary, both servers are left unchanged, and the
 * takeover is resumed again when they answer. The target is never made writable, because the node that began the
 * takeover may still make the old primary writable again.
 */
public final class ResumedTakeover implements Procedure {

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);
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
        if (!interruptedRecord.isRunning()
                && new PausedWrites(context).mayResume(_ -> preflight.probe(serversToProbe()))
                        instanceof Objection objection) {
            return new ProcedureResult(failed("nothing was changed: " + objection.reason()), Optional.empty());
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
        return context.lease().allows() && !context.mustStop();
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
        RecoveryIntent intent = interruptedRecord.intent().orElse(null);
        if (intent == null) {
            return new ProcedureResult(
                    failed("the takeover was interrupted before it changed anything"), Optional.empty());
        }
        // The next leader needs the intent if this node is interrupted too.
        context.intent().proposePromotion(intent.stoppedReplicas(), target());
        Optional<String> storeError = context.intent().awaitCommit();
        if (storeError.isPresent()) {
            return runner.interrupted(storeError.get());
        }
        Topology servers = probeUntilTargetAnswers();

        TakeoverConvergence convergence = new TakeoverConvergence(context, runner, target(), () -> servers);
        Verdict verdict = promotion(servers).verdict();
        if (verdict == Verdict.NOT_PROMOTED) {
            return rollBack(servers, convergence);
        }
        if (verdict == Verdict.PROMOTED && (reachable(servers, target()).isPresent() || isByGtid(servers))) {
            try (LateReturnWatch watch = LateReturnWatch.afterDemotion(context)) {
                return complete(servers, convergence);
            }
        }
        convergence.startReplicas();
        PausedWrites writes = new PausedWrites(context);
        return new ProcedureResult(
                failed("cannot determine whether " + target() + " is writable, so " + primary() + " is left unchanged. "
                        + (verdict == Verdict.PROMOTED ? writes.defer() : writes.advice())),
                runner.interruption());
    }

    private InterruptedPromotion promotion(Topology servers) {
        return new InterruptedPromotion(
                interruptedRecord,
                servers,
                reachable(servers, target()),
                () -> servers.members().stream()
                        .filter(member ->
                                member.isLastCheckValid() && !member.key().equals(target()))
                        .flatMap(member -> member.instance().stream())
                        .toList(),
                isRecordedAsPrimary(target()),
                servers.member(target())
                        .filter(member ->
                                Restarts.mayHaveStartedAfter(member.observation(), interruptedRecord.startedAt()))
                        .isPresent());
    }

    private ProcedureResult complete(Topology servers, TakeoverConvergence convergence) {
        Optional<Instance> target = reachable(servers, target());
        if (target.filter(server -> !server.isReadOnly()).isPresent()) {
            context.record(target() + " is already writable; resuming the remaining steps");
        } else {
            String remedy = promotion(servers).restartLoss().orElse("run set-writeable on it");
            runner.recordError(target() + " was promoted and stays the primary, but is "
                    + (target.isPresent() ? "read-only now: " + remedy : "unreachable now"));
        }
        boolean isPublished = context.intent().current().primary().equals(target());
        convergence.publish(
                context.services().activity().proxiesOf(primary()),
                reachable(servers, primary())
                        .filter(server -> !isPublished
                                && isByGtid(servers)
                                && server.channels().isEmpty())
                        .flatMap(server -> server.gtid().executed()));
        runner.runAndReport(setReadOnly(/* readOnly= */ true, "Set " + primary() + " read-only"));
        convergence.disconnectTarget(Plan.EMPTY);
        convergence.attachOthers(List.of());
        runner.runAndReport(enableEvents(servers, target()));
        return convergence.result(
                isByGtid(servers) ? "MasterRecoveryGTID" : "NotMasterRecovery", BinlogCoordinates.NONE);
    }

    private ProcedureResult rollBack(Topology servers, TakeoverConvergence convergence) {
        context.record(target() + " is read-only: " + primary() + " stays the primary");
        PausedWrites writes = new PausedWrites(context);
        PausedWrites.Result restore = writes.restore(
                writes.isRecorded()
                        ? setReadOnly(/* readOnly= */ false, "Make " + primary() + " writable again")
                        : Plan.EMPTY,
                writes.requirements(context.firstAttemptAt(), List.of(target())),
                context.guard(),
                OutageRollback.RETRY_TIMEOUT);
        if (restore.isRestored()) {
            writes.cancel();
        }
        boolean isComplete = convergence.rollBack();
        PlanReport report = runner.runAndReport(enableEvents(servers, primary()));
        String state = restore.description()
                + (isComplete && report.failures().isEmpty() ? "" : "; the rollback is incomplete");
        return new ProcedureResult(
                failed("the takeover was interrupted before " + target() + " became writable; " + state),
                restore.interruption().or(runner::interruption));
    }

    private Plan setReadOnly(boolean readOnly, String purpose) {
        Step step = new Step.SetReadOnly(primary(), readOnly, /* superReadOnly= */ readOnly, STEP_TIMEOUT);
        return Plan.of(Stage.of(purpose, ServerSteps.of(primary(), ServerSteps.FailurePolicy.REPORT_ONLY, step)));
    }

    /** Enables, on the given server, the scheduled events that the takeover has disabled on the old primary. */
    private Plan enableEvents(Topology servers, InstanceKey server) {
        return reachable(servers, primary())
                .filter(oldPrimary -> policy.recovery().promotion().movesScheduledEvents())
                .map(oldPrimary -> EventHandover.setEnabledPlan(
                        server, oldPrimary.events().namesWithStatus(ScheduledEvents.Status.HANDED_OVER), true))
                .orElse(Plan.EMPTY);
    }

    /** Whether the old primary answers, and can be placed below the target without reading the target's position. */
    private boolean isByGtid(Topology servers) {
        return reachable(servers, primary())
                .filter(server -> server.gtid().supportsOracleGtid()
                        || (server.version().isMariaDb()
                                && servers.members().stream()
                                        .flatMap(member -> member.channel().stream())
                                        .allMatch(ReplicationChannel::usesGtid)))
                .isPresent();
    }

    private Topology probeUntilTargetAnswers() {
        Deadline deadline = context.tasks().deadline(PROBE_RETRY_TIMEOUT);
        Topology servers = serversToProbe();
        while (true) {
            Topology probed = new AcknowledgerStore(context).withCommittedRecord(preflight.probe(servers), target());
            if (reachable(probed, target()).isPresent() || deadline.isExpired()) {
                return probed;
            }
            context.tasks().sleep(PROBE_INTERVAL);
        }
    }

    /** A target that has dropped its source forms a cluster of its own, with the replicas that were moved below it. */
    private Topology serversToProbe() {
        Set<InstanceKey> keys = new TreeSet<>(interruptedRecord.failure().replicas());
        keys.addAll(List.of(primary(), target()));
        keys.addAll(context.probes().recordedReplicasOf(target()));
        keys.addAll(interruptedRecord.intent().orElseThrow().stoppedReplicas());
        return context.probes().withServers(context.request().topology(), keys, lastObservation);
    }

    private static Optional<Instance> reachable(Topology servers, InstanceKey key) {
        return servers.member(key).filter(Member::isLastCheckValid).flatMap(Member::instance);
    }

    private InstanceKey primary() {
        return interruptedRecord.failure().key();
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
}
