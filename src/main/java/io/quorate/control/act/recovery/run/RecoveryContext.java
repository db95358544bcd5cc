package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ScopedGateways;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange.RenameCluster;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange.CompleteHooks;
import io.quorate.consensus.statemachine.RecoveryChange.PublishSuccessor;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.gate.Readings;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.executor.Eraser;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Restarts;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.intent.ClusterRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The resources of one running recovery: its server connections, its timeline, its proposals to the Raft log, and the
 * guard that stops its steps after a cancellation or a loss of leadership. Thread-safe.
 */
public final class RecoveryContext implements AutoCloseable {

    /** How long the connections stay open for a step that is still running when the recovery ends. */
    private static final Duration LAST_STEP_GRACE_PERIOD = Duration.ofSeconds(5);

    private final RecoveryRequest request;
    private final RecoveryServices services;
    private final Tasks tasks;
    private final ClusterPolicy policy;
    private final LeaderLease lease;
    private final StepGuard guard;
    private final Instant startedAt;
    private final StepJournal journal;
    private final OutageTimer outage;
    private final ServerGateways gateways;
    private final WriteClaim claim;
    private final ServerWriters writers;
    private final FailedServerPing failedServerPing;
    private final PlanExecutor executor;
    private final WriteGate writeGate;
    private final List<CompletableFuture<Outcome>> proposals = new CopyOnWriteArrayList<>();
    private final AtomicInteger activeBackgroundRuns = new AtomicInteger();
    private final CompletableFuture<String> preemption = new CompletableFuture<>();
    private final Set<InstanceKey> changedServers = ConcurrentHashMap.newKeySet();
    private @Nullable IntentWriter intent;
    private volatile boolean isClosed;

    public RecoveryContext(
            RecoveryRequest request, RecoveryServices services, LeaderLease lease, StepGuard cancellation) {
        this.request = request;
        this.services = services;
        this.tasks = services.tasks();
        this.policy = services.policies().of(request.failure().clusterName());
        this.lease = lease;
        this.guard = lease.and(cancellation).and(new PreemptionGuard());
        this.startedAt = tasks.instant();
        this.journal = new StepJournal(request.uid(), services.log(), tasks);
        this.outage = new OutageTimer(request, tasks);
        this.gateways = ScopedGateways.of(services.gateways(), request.topology());
        this.claim = new WriteClaim(WriteClaim.Kind.RECOVERY, request.uid(), lease, StepGuard.ALLOW_ALL);
        this.writers = new ServerWriters(gateways, tasks, claim);
        this.failedServerPing = new FailedServerPing(
                services.gateways().forProbing(request.failure().key()),
                tasks,
                request.topology()
                        .member(request.failure().key())
                        .flatMap(member -> member.observation().failure())
                        .filter(ProbeFailure::isUnreachable)
                        .isPresent());
        this.writeGate = WriteGate.ofRecovery(services.log()::state, request.uid(), request.isForced());
        this.executor = new PlanExecutor(
                writers, tasks, LoweredTimeouts.forStartsIn(request.topology().name(), services));
    }

    public RecoveryRequest request() {
        return request;
    }

    /** In a takeover, the primary that is being replaced. */
    public InstanceKey failedServer() {
        return request.failure().key();
    }

    /** The cluster at the time of the diagnosis. */
    public Topology topology() {
        return request.topology();
    }

    public RecoveryServices services() {
        return services;
    }

    public Tasks tasks() {
        return tasks;
    }

    public PlanContext planContext(Topology probed) {
        return new PlanContext(probed, policy().otherFailures().operationPolicy(), tasks.instant());
    }

    public ReplicatedState state() {
        return services.state();
    }

    /** The cluster's policy as it was when the recovery began. A later change does not affect a running recovery. */
    public RecoveryPolicy policy() {
        return policy.recovery();
    }

    /** The hook set that the cluster's policy names. */
    public RecoveryServices.Hooks hooks() {
        return services.hooks().forHookSet(policy.hookSet());
    }

    /**
     * A guard that checks only this node's leadership. Used for work that must continue after the recovery has ended or
     * was cancelled.
     */
    public LeaderLease lease() {
        return lease;
    }

    /** Whether the recovery was cancelled, or this node has certainly lost its leadership. */
    public boolean mustStop() {
        return guard.check().isRefused();
    }

    /**
     * Asks the recovery to end, because a failover is waiting. A takeover ends at its next safe point, and may still
     * undo its changes. Any other recovery starts no further step. May be called from any thread.
     */
    public void preempt(String reason) {
        if (preemption.complete(reason)) {
            record("cancelled: " + reason);
        }
    }

    /** Refuses once the recovery must make way for a failover. */
    public Verdict checkNotPreempted() {
        return preemption.isDone() ? Verdict.refused(preemption.getNow("")) : Verdict.allowed();
    }

    /** Waits for the work, but no longer than until the recovery is pre-empted. Returns whether the work has ended. */
    public boolean waitUnlessPreempted(CompletableFuture<?> work, Duration limit) {
        tasks.waitFor(CompletableFuture.anyOf(work, preemption), limit);
        return work.isDone();
    }

    /** Returns false if a failover pre-empts the recovery. */
    public boolean sleepUnlessPreempted(Duration duration) {
        return !tasks.waitFor(preemption, duration);
    }

    /** For the recovery's own thread, once the recovery is registered. */
    public IntentWriter intent() {
        if (intent == null) {
            intent = new IntentWriter(this);
        }
        return intent;
    }

    boolean mayHaveChanged(InstanceKey server) {
        return changedServers.contains(server);
    }

    private void noteChanges(Plan plan) {
        plan.steps().stream().filter(Step::changesServer).forEach(step -> changedServers.add(step.key()));
    }

    public Instant startedAt() {
        return startedAt;
    }

    /** The recovery's claim ends with its result, although its hooks may still be running. */
    private boolean hasResult() {
        return services.state()
                .recoveries()
                .recovery(request.uid())
                .filter(recovery -> !recovery.isRunning())
                .isPresent();
    }

    /** The guard of {@link #run(Plan)}. */
    public StepGuard guard() {
        return guard;
    }

    /** The start of this recovery, or of the first interrupted recovery that it resumes. */
    public Instant firstAttemptAt() {
        return request()
                .predecessor()
                .map(services().state().recoveries()::attemptsUpTo)
                .map(attempts -> attempts.get(0).startedAt())
                .orElse(startedAt);
    }

    /** Whether a server that has just been probed is read-only, and has restarted since {@link #firstAttemptAt()}. */
    public boolean isReadOnlyAfterRestart(Instance server) {
        return Restarts.isReadOnlyAfterRestart(server, Duration.between(firstAttemptAt(), tasks.instant()));
    }

    /** The cluster's record, with this recovery's part of the intent. For the recovery's own thread, once it is registered. */
    public ClusterRecord clusterRecord() {
        ReplicatedState state = services.state();
        return state.clusterRecord(state.recoveries().recovery(request.uid()).orElseThrow())
                .with(intent().current());
    }

    // Reading servers

    /**
     * The factory for further connections. On a multi-source replica, these connections show only this cluster's
     * channel and GTIDs.
     */
    public ServerGateways gateways() {
        return gateways;
    }

    /** The connections on which the recovery's plans run. */
    public ServerConnections connections() {
        return writers.readers();
    }

    /** For a change that is no step of a plan. */
    public ServerWriter writerTo(InstanceKey server) {
        changedServers.add(server);
        return writers.to(server);
    }

    /** For a change on a connection from {@link #openWriter} that the recovery's intent must undo. */
    public void noteChangeOf(InstanceKey server) {
        changedServers.add(server);
    }

    /** A separate connection for a change outside the recovery's thread. The caller closes it. */
    public ServerWriter openWriter(InstanceKey server, Duration timeout) {
        return gateways.forChanges(server, claim, timeout);
    }

    public BlockingClients.Permission permissionToDisconnect() {
        return new BlockingClients.Permission(policy().promotion().disconnectsBlockers(), claim, guard);
    }

    /** Connects in the background, so that the first plan finds open connections. */
    public void warmUp(Collection<InstanceKey> servers) {
        writers.warmUp(servers, tasks);
    }

    /** The object that pings the failed server during this recovery. */
    public FailedServerPing failedServerPing() {
        return failedServerPing;
    }

    public RecoveryRecords records() {
        return new RecoveryRecords(this);
    }

    public RecoveryProbes probes() {
        return new RecoveryProbes(this);
    }

    /** The end of the server's binary log, if a step of this recovery has read it. */
    public Optional<BinlogCoordinates> lastReadBinlogEnd(InstanceKey server) {
        return executor.lastReadLogEnd(server);
    }

    // Running plans

    /**
     * Blocks until the plan has ended. Checks the lease and the cancellation before each change, and records each step.
     */
    public PlanReport run(Plan plan) {
        return run(plan, guard);
    }

    /**
     * Runs the plan with the given guard instead of the recovery's own guard. Used, for example, for a rollback that
     * must run even after this node has lost its leadership.
     */
    public PlanReport run(Plan plan, StepGuard replacementGuard) {
        return run(plan, replacementGuard, writeGate);
    }

    /** The gate for a plan that rests on these readings. */
    public WriteGate writeGate(Readings readings) {
        return writeGate.after(readings);
    }

    /** Runs a plan that makes a server writable. */
    public PlanReport run(Plan plan, StepGuard replacementGuard, WriteGate gate) {
        noteChanges(plan);
        return executor.run(plan, replacementGuard, this::onStep, Eraser.NONE, gate);
    }

    /** Runs the plan with the given guard in addition to the recovery's own guard. */
    public PlanReport runGuarded(Plan plan, StepGuard additionalGuard) {
        return run(plan, guard.and(additionalGuard));
    }

    /**
     * Runs a plan that may still be running when the recovery ends, and reports each step to the listener. Once the
     * recovery has ended, no further step changes a server, and the last such plan to finish closes the connections.
     */
    public PlanReport runWithListener(Plan plan, Consumer<StepReport> listener) {
        noteChanges(plan);
        activeBackgroundRuns.incrementAndGet();
        StepGuard closedGuard = () -> Verdict.refusedIf(isClosed || hasResult(), "the recovery has ended");
        try {
            return executor.run(plan, guard.and(closedGuard), step -> {
                if (!isClosed) {
                    onStep(step);
                }
                listener.accept(step);
            });
        } finally {
            if (activeBackgroundRuns.decrementAndGet() == 0 && isClosed) {
                writers.close();
            }
        }
    }

    private void onStep(StepReport step) {
        journal.record(step);
        outage.onStep(step);
    }

    // The timeline and the Raft log

    public OutageTimer outage() {
        return outage;
    }

    /** Starts writing the timeline, once the recovery is registered. Earlier messages were buffered. */
    public void startWritingTimeline() {
        journal.open();
    }

    /** Adds a message to the timeline. Never blocks. */
    public void record(String message) {
        journal.record(message);
    }

    /** Adds the messages with one commit. */
    public void recordAll(List<String> messages) {
        journal.recordAll(messages);
    }

    /**
     * Proposes the changes and returns at once. The recovery waits for them only at its end, in {@link #allCommitted}.
     */
    public void propose(List<Change> changes) {
        for (Change change : changes) {
            CompletionStage<Outcome> outcome = switch (change) {
                case PublishSuccessor publication ->
                    SuccessorPublication.propose(publication, services.log(), this::record);
                // Only the next leader would notice the loss, and it would run the hooks again.
                case CompleteHooks _ -> services.log().proposeRepeatedly(change);
                default -> services.log().propose(change);
            };
            if (change instanceof RenameCluster rename) {
                // Until the rename, the fenced primary would still count as the cluster's primary.
                outcome = outcome.exceptionallyCompose(lost ->
                        services.state().clusters().findByName(rename.from()).isPresent() && !mustStop()
                                ? services.log().propose(change)
                                : CompletableFuture.failedFuture(lost));
            }
            proposals.add(outcome.toCompletableFuture());
        }
    }

    /** Completes, never exceptionally, when the changes and timeline messages so far have been committed or lost. */
    public CompletionStage<Void> allCommitted() {
        return CompletableFuture.allOf(proposals.toArray(CompletableFuture[]::new))
                .exceptionally(error -> null)
                .thenCompose(done -> journal.flushed());
    }

    /** A takeover may finish the steps that it has begun and undo them, but waits for no replica any longer. */
    private final class PreemptionGuard implements StepGuard {
        @Override
        public Verdict check() {
            return request.isTakeover() ? Verdict.allowed() : mayWait();
        }

        @Override
        public Verdict mayWait() {
            return checkNotPreempted();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        if (activeBackgroundRuns.get() == 0) {
            writers.close();
        } else {
            // Close later: a step that is starting a replica still needs its connection to restore replica_net_timeout.
            tasks.schedule(LAST_STEP_GRACE_PERIOD, writers::close);
        }
        failedServerPing.close();
    }
}
