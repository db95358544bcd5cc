package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.act.gate.Readings;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.gate.erase.Erasure;
import io.quorate.control.act.operations.executor.ClaimGuard;
import io.quorate.control.act.operations.executor.Eraser;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.AccountCheck;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.provision.InterruptedResetCheck;
import io.quorate.model.ChannelSetup;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.claims.Claim;
import io.quorate.model.claims.ClaimPriority;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one operation from request to report: it registers the request, locks and probes the servers, plans, executes,
 * unlocks, and probes the changed servers again. Each instance is used once.
 */
final class OperationRun {

    private static final Logger LOG = LoggerFactory.getLogger(OperationRun.class);

    /** How long the report waits for the final probes, so that a client then sees the new topology. */
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(5);

    private final OperationRequest request;
    private final Operation operation;
    private final OperationServices services;
    private final PlanContexts contexts;
    private final Tasks tasks;
    private final SharedState shared;
    private final StepGuard leaderAndShutdownGuard;
    private final ServerLocks locks;
    private final ServerWriters writers;
    private final ServerConnections connections;
    private final RequestDeduplicator deduplicator;
    private final CopyTracker copyTracker;
    private volatile boolean hasEnded;
    private volatile boolean hasErased;
    private volatile Optional<ChannelSetup> ownChannel = Optional.empty();
    private volatile StepGuard precedence = () -> Verdict.refused("the operation is still being planned");

    /**
     * The state shared by all operations of one node.
     *
     * @param shutdownGuard a guard that rejects further steps once the node is shutting down
     */
    record SharedState(Previews previews, OperationProgress progress, StepGuard shutdownGuard) {}

    OperationRun(OperationRequest request, OperationServices services, SharedState shared) {
        this.request = request;
        this.operation = request.operation();
        this.services = services;
        this.contexts = new PlanContexts(operation, request.leavingServers(), services);
        this.tasks = services.tasks();
        this.shared = shared;
        this.leaderAndShutdownGuard = shared.shutdownGuard().and(LeaderLease.acquire(services.log()));
        this.locks = new ServerLocks(services.log(), tasks);
        this.writers = new ServerWriters(
                services.gateways(),
                services.tasks(),
                new WriteClaim(
                        WriteClaim.Kind.OPERATION, operation.name(), leaderAndShutdownGuard, () -> precedence.check()));
        this.connections = writers.readers();
        this.deduplicator =
                new RequestDeduplicator(new RequestRegistry(services.log(), tasks, services.node()), request, tasks);
        this.copyTracker = new CopyTracker(operation, services, leaderAndShutdownGuard.and(locks));
    }

    /** Blocks until the operation has ended and its locks are released. */
    OperationReport run() {
        tasks.schedule(ServerLocks.RENEWAL_INTERVAL, this::renewLocks);
        try {
            OperationReport report = attempt();
            finish(report);
            return report;
        } finally {
            hasEnded = true;
            copyTracker.stop();
        }
    }

    private void renewLocks() {
        if (!hasEnded && shared.shutdownGuard().allows()) {
            tasks.schedule(ServerLocks.RENEWAL_INTERVAL, this::renewLocks);
            locks.renew();
        }
    }

    private OperationReport attempt() {
        try {
            if (leaderAndShutdownGuard.check() instanceof Verdict.Objection objection) {
                return refused(Refusal.of(RefusalCode.NOT_LEADER, objection.reason()));
            }
            Optional<OperationReport> earlierReport = deduplicator.begin();
            if (earlierReport.isPresent()) {
                return earlierReport.get();
            }
            Topology knownTopology = contexts.knownTopology();
            OperationScope scope = scopeIn(knownTopology);
            Optional<Refusal> lockRefusal = lock(knownTopology, scope);
            if (lockRefusal.isPresent()) {
                return refused(lockRefusal.get());
            }
            Optional<Refusal> resumptionRefusal = copyTracker.checkResumption();
            if (resumptionRefusal.isPresent()) {
                return refused(resumptionRefusal.get());
            }
            PurgedGtids purgedGtids = probe(knownTopology, scope);
            Topology probedTopology = purgedGtids.topology();
            OperationReport report = plan(probedTopology, scope)
                    .<PlanningResult>fold(purgedGtids::check, refusal -> refusal)
                    .fold(ready -> checkAndRun(ready, probedTopology, scope), this::refused);
            copyTracker.recordOutcome(report);
            return report;
        } catch (RuntimeException e) {
            LOG.error("operation failed [operation={}]", operation.describe(), e);
            return new OperationReport.InterruptedRun(
                    operation, operation.describe() + ": internal error; see the node's log file");
        }
    }

    private OperationReport refused(Refusal refusal) {
        return new OperationReport.Refused(operation, refusal);
    }

    private OperationScope scopeIn(Topology knownTopology) {
        OperationScope scope = operation.scope(knownTopology);
        return new OperationScope(
                retainMembers(knownTopology, scope.serversToChange()),
                retainMembers(knownTopology, scope.serversToProbe()));
    }

    private static NavigableSet<InstanceKey> retainMembers(Topology knownTopology, NavigableSet<InstanceKey> keys) {
        NavigableSet<InstanceKey> memberKeys = new TreeSet<>(keys);
        memberKeys.removeIf(key -> knownTopology.member(key).isEmpty());
        return memberKeys;
    }

    /** A dry run locks nothing, but is refused like the real run. */
    private Optional<Refusal> lock(Topology knownTopology, OperationScope scope) {
        Optional<Claim> obstacle = obstacles(knownTopology, scope).findFirst();
        if (obstacle.filter(claim -> claim.priority().isRecovery()).isPresent()) {
            return Optional.of(new Refusal(
                    RefusalCode.RECOVERY_RUNNING, obstacle.get().describe(), "retry when the recovery has finished"));
        }
        if (obstacle.filter(claim -> claim.priority() == ClaimPriority.JOB).isPresent()) {
            return Optional.of(new Refusal(
                    RefusalCode.LOCKED,
                    obstacle.get().describe(),
                    "wait for the job's step to end, or cancel the job"));
        }
        if (request.isDryRun()) {
            return obstacle.map(claim ->
                    new Refusal(RefusalCode.LOCKED, claim.describe(), "wait for the maintenance to end, or end it"));
        }
        // The Raft log decides between locks. It also refuses a lock on a server in maintenance, which needs none.
        String owner = request.owner().isEmpty() ? services.node() : request.owner();
        return isWithinMaintenance(scope)
                ? Optional.empty()
                : locks.acquire(scope.serversToChange(), owner, operation.describe());
    }

    /** The claims that keep this operation from changing its servers. */
    private Stream<Claim> obstacles(Topology topology, OperationScope scope) {
        return Claims.obstacles(
                        services.log().state(),
                        ClaimPriority.OPERATION,
                        topology,
                        scope.serversToChange(),
                        tasks.instant())
                .filter(claim -> claim.priority().isRecovery() || !locks.holdsAll(claim.servers()))
                .filter(claim -> switch (claim.priority()) {
                    case MAINTENANCE, JOB -> !isAllowedInMaintenance(scope);
                    default -> true;
                });
    }

    private boolean isAllowedInMaintenance(OperationScope scope) {
        return operation.isAllowedInMaintenance() && scope.serversToChange().size() == 1;
    }

    private boolean isWithinMaintenance(OperationScope scope) {
        return isAllowedInMaintenance(scope)
                && Claims.isInMaintenance(
                        services.log().state(), scope.serversToChange().first(), tasks.instant());
    }

    private PurgedGtids probe(Topology knownTopology, OperationScope scope) {
        Topology probedTopology = new TopologyProbe(connections, tasks)
                .refreshAfterReconnects(knownTopology, scope.serversToProbe(), services.log());
        NavigableSet<InstanceKey> sources = new TreeSet<>(scope.serversToProbe());
        sources.removeAll(scope.serversToChange());
        return PurgedGtids.read(probedTopology, sources, connections);
    }

    private PlanningResult plan(Topology probedTopology, OperationScope scope) {
        Optional<Refusal> withoutGtids = InterruptedResetCheck.check(operation, probedTopology);
        if (withoutGtids.isPresent()) {
            return withoutGtids.get();
        }
        try {
            ownChannel = copyTracker.readOwnChannel(probedTopology, connections);
        } catch (ServerException e) {
            return new Refusal(
                    RefusalCode.UNREACHABLE,
                    "the settings of the server's replication channel cannot be read: " + e.getMessage(),
                    "nothing was deleted; check that server, then retry");
        }
        return operation
                .plan(contextOf(probedTopology))
                .<PlanningResult>fold(ready -> AccountCheck.check(ready, probedTopology), refusal -> refusal)
                .fold(ready -> checkLocks(ready, scope), refusal -> refusal);
    }

    private PlanContext contextOf(Topology probedTopology) {
        return contexts.of(probedTopology, ownChannel);
    }

    private static PlanningResult checkLocks(PlanningResult.Ready ready, OperationScope scope) {
        List<InstanceKey> unlockedServers = ready.plan().servers().stream()
                .filter(key -> !scope.serversToChange().contains(key))
                .toList();
        return unlockedServers.isEmpty()
                ? ready
                : new Refusal(
                        RefusalCode.TOPOLOGY_CHANGED,
                        "the topology has just changed: " + unlockedServers + " would have to be changed too",
                        "retry the operation");
    }

    /** Makes the checks that need more than probes, and then runs or previews the plan. */
    private OperationReport checkAndRun(PlanningResult.Ready ready, Topology probedTopology, OperationScope scope) {
        Optional<Checked<ErasureRun>> checked = Erasure.in(operation, ready.plan())
                .map(erasure -> request.isDryRun() || request.planId().isPresent() ? erasure.reviewed() : erasure)
                .map(erasure -> new ErasureReader(erasure, services, connections, this::contextOf))
                .map(reader -> ErasureRun.plan(reader, writers, copyTracker, request.principal()));
        Optional<Refusal> refusal = checked.flatMap(Checked::refusal)
                .or(() -> new DataChecks(probedTopology, connections, tasks).refusal(ready.plan()))
                .or(() -> request.isDryRun()
                        ? new DryRunChecks(probedTopology, connections).refusal(ready.plan())
                        : Optional.empty());
        if (refusal.isPresent()) {
            return refused(refusal.get());
        }
        Optional<ErasureRun> erasure = checked.flatMap(Checked::value);
        return request.isDryRun()
                ? preview(ready, erasure, probedTopology, scope)
                : execute(ready, erasure, probedTopology, scope);
    }

    private OperationReport preview(
            PlanningResult.Ready ready, Optional<ErasureRun> erasure, Topology probedTopology, OperationScope scope) {
        Previews.PreviewWithStates previewWithStates =
                shared.previews().create(operation, ready, erasure.map(ErasureRun::preview), probedTopology, scope);
        shared.previews().store(previewWithStates);
        return new OperationReport.Previewed(
                operation,
                previewWithStates.preview(),
                erasure.map(run -> run.preview().dataAtStake()));
    }

    private OperationReport execute(
            PlanningResult.Ready ready, Optional<ErasureRun> erasure, Topology probedTopology, OperationScope scope) {
        if (request.planId().isPresent()) {
            Previews.PreviewWithStates current =
                    shared.previews().create(operation, ready, erasure.map(ErasureRun::preview), probedTopology, scope);
            String previewedPlanId = request.planId().get();
            if (!current.preview().planId().equals(previewedPlanId)) {
                return refused(new Refusal(
                        RefusalCode.TOPOLOGY_CHANGED,
                        shared.previews().describeMismatch(previewedPlanId, current),
                        "repeat the dry run"));
            }
        }
        precedence =
                locks.and(new ClaimGuard(() -> obstacles(probedTopology, scope).findFirst()));
        Optional<Refusal> unprepared = erasure.flatMap(ErasureRun::prepare);
        if (unprepared.isPresent()) {
            return refused(unprepared.get());
        }
        hasErased = erasure.isPresent();
        LOG.info("operation begins [operation={}]", operation.describe());
        StepGuard guard = leaderAndShutdownGuard.and(precedence).and(copyTracker.untilSourceIsReplaced());
        ReturnToService returnToService = new ReturnToService(services.log(), tasks);
        returnToService.releaseFences(ready.plan(), operation);
        PlanReport report = new PlanExecutor(writers, tasks, new RecordStateStore(services, probedTopology))
                .run(
                        ready.plan(),
                        guard,
                        this::onStep,
                        erasure.isPresent() ? erasure.get() : Eraser.NONE,
                        writeGate(probedTopology));
        OperationReport.FinishedRun finishedRun =
                new OperationReport.FinishedRun(operation, ready.prediction(), report);
        new ClusterAliasMover(services).moveAliasIfJoined(finishedRun);
        returnToService.recordRejoinIfSuccessful(finishedRun);
        returnToService.cancelUndo(finishedRun);
        returnToService.adoptReplicationChanges(finishedRun);
        notifyRoleSwap(finishedRun, probedTopology);
        return finishedRun;
    }

    private WriteGate writeGate(Topology probedTopology) {
        return operation.isOrderToMakeWritable()
                ? WriteGate.onOperatorsOrder()
                : WriteGate.of(services.log()::state, Readings.ofProbes(probedTopology));
    }

    private void onStep(StepReport step) {
        LOG.info("operation [{}] {}", operation.name(), step.describe());
        request.requestId().ifPresent(id -> shared.progress().add(id, step));
        copyTracker.onStep(step);
    }

    /**
     * Notifies the role swap listener if the operation swapped a replica with its source, and waits for the listener. A
     * failure of the listener does not affect the operation.
     */
    private void notifyRoleSwap(OperationReport.FinishedRun finishedRun, Topology previousTopology) {
        Optional<InstanceKey> promoted = operation.promotedReplica().filter(key -> finishedRun.isDone());
        Optional<InstanceKey> demoted =
                promoted.flatMap(previousTopology::sourceOf).map(Member::key);
        if (demoted.isPresent()) {
            tasks.await(services.roleSwapListener()
                    .onRolesSwapped(promoted.get(), demoted.get())
                    .handle((result, failure) -> failure == null));
        }
    }

    private void finish(OperationReport report) {
        writers.close();
        NavigableSet<InstanceKey> changedServers = new TreeSet<>();
        if (report instanceof OperationReport.FinishedRun finishedRun) {
            finishedRun.report().all().forEach(steps -> changedServers.add(steps.key()));
            LOG.info("operation ended [operation={}] {}", operation.describe(), finishedRun.errors());
        }
        CompletableFuture<Void> finalProbes = CompletableFuture.allOf(changedServers.stream()
                .map(key -> services.refresher().probe(key).toCompletableFuture())
                .toArray(CompletableFuture[]::new));
        Deadline deadline = tasks.deadline(REFRESH_TIMEOUT);
        deduplicator.end(report);
        locks.release();
        tasks.waitFor(finalProbes, deadline.remaining());
        if (hasErased && report instanceof OperationReport.FinishedRun run && run.isDone()) {
            changedServers.forEach(server -> new RetirementWait(server, services).await());
        }
    }
}
