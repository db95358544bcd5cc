package io.quorate.operations.run;

import io.quorate.concurrent.Deadline;
import io.quorate.concurrent.Tasks;
import io.quorate.model.ClusterScope;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.operations.executor.LeaderLease;
import io.quorate.operations.executor.PlanExecutor;
import io.quorate.operations.executor.PlanReport;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.executor.StepGuard;
import io.quorate.operations.executor.StepReport;
import io.quorate.operations.plan.AccountCheck;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.OperationScope;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.SingleServerPlans;
import io.quorate.operations.plan.move.Compatibility;
import io.quorate.statemachine.RecoveryHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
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
    private final Tasks tasks;
    private final Shared shared;
    private final StepGuard lease;
    private final ServerLocks locks;
    private final ServerConnections connections;
    private final RequestDeduplicator deduplicator;
    private volatile boolean hasEnded;

    /**
     * The state shared by all operations of one node.
     *
     * @param lentMaintenances the IDs of the operator maintenance records that running operations use as their lock;
     *     see {@link ServerLocks}
     * @param shutdown a guard that rejects further steps once the node is shutting down
     */
    record Shared(Previews previews, OperationProgress progress, Set<Long> lentMaintenances, StepGuard shutdown) {}

    OperationRun(OperationRequest request, OperationServices services, Shared shared) {
        this.request = request;
        this.operation = request.operation();
        this.services = services;
        this.tasks = services.tasks();
        this.shared = shared;
        this.lease = shared.shutdown().and(LeaderLease.now(services.log()));
        this.locks = new ServerLocks(services.log(), tasks, shared.lentMaintenances());
        this.connections = new ServerConnections(services.gateways());
        this.deduplicator =
                new RequestDeduplicator(new RequestRegistry(services.log(), tasks, services.node()), request, tasks);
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
        }
    }

    private void renewLocks() {
        if (!hasEnded && shared.shutdown().objection().isEmpty()) {
            tasks.schedule(ServerLocks.RENEWAL_INTERVAL, this::renewLocks);
            locks.renew();
        }
    }

    private OperationReport attempt() {
        try {
            Optional<String> notLeading = lease.objection();
            if (notLeading.isPresent()) {
                return refused(Refusal.of(RefusalCode.NOT_LEADING, notLeading.get()));
            }
            Optional<OperationReport> earlierAnswer = deduplicator.begin();
            if (earlierAnswer.isPresent()) {
                return earlierAnswer.get();
            }
            Topology known =
                    Compatibility.merged(ClusterScope.clustersOf(operation.namedServers(), services.view()::clusterOf));
            OperationScope scope = scopeIn(known);
            Optional<Refusal> notLocked = request.isDryRun() ? Optional.empty() : lock(known, scope);
            if (notLocked.isPresent()) {
                return refused(notLocked.get());
            }
            Topology fresh = probe(known, scope);
            return plan(fresh, scope)
                    .fold(
                            ready -> request.isDryRun() ? preview(ready, fresh, scope) : execute(ready, fresh, scope),
                            this::refused);
        } catch (RuntimeException e) {
            LOG.error("operation failed [operation={}]", operation.describe(), e);
            return new OperationReport.Broken(
                    operation, operation.describe() + ": internal error; see the node's log file");
        }
    }

    private OperationReport refused(Refusal refusal) {
        return new OperationReport.Refused(operation, refusal);
    }

    private OperationScope scopeIn(Topology known) {
        OperationScope scope = operation.scope(known);
        return new OperationScope(members(known, scope.changed()), members(known, scope.probed()));
    }

    private static NavigableSet<InstanceKey> members(Topology known, NavigableSet<InstanceKey> keys) {
        NavigableSet<InstanceKey> found = new TreeSet<>(keys);
        found.removeIf(key -> known.member(key).isEmpty());
        return found;
    }

    private Optional<Refusal> lock(Topology known, OperationScope scope) {
        Optional<String> recovery = new RunningRecoveryGuard(services.log(), known).objection();
        if (recovery.isPresent()) {
            return Optional.of(
                    new Refusal(RefusalCode.RECOVERY_RUNNING, recovery.get(), "retry when the recovery has finished"));
        }
        String owner = request.owner().isEmpty() ? services.node() : request.owner();
        Optional<Maintenance> maintenance = usableMaintenance(scope);
        return maintenance.isPresent()
                ? locks.borrow(maintenance.get())
                : locks.take(scope.changed(), owner, operation.describe());
    }

    private Optional<Maintenance> usableMaintenance(OperationScope scope) {
        return operation.isAllowedInMaintenance() ? locks.operatorMaintenance(scope.changed()) : Optional.empty();
    }

    private Topology probe(Topology known, OperationScope scope) {
        Topology fresh = new TopologyProbe(connections, tasks).refresh(known, scope.probed());
        NavigableSet<InstanceKey> sources = new TreeSet<>(scope.probed());
        sources.removeAll(scope.changed());
        return PurgedGtids.addTo(fresh, sources, connections);
    }

    private PlanningResult plan(Topology fresh, OperationScope scope) {
        PlanContext context = new PlanContext(
                fresh, services.policy(), tasks.instant(), services.equivalences(), inOfflineMode(), failedAt());
        return operation
                .plan(context)
                .<PlanningResult>fold(ready -> AccountCheck.check(ready, fresh), refusal -> refusal)
                .<PlanningResult>fold(ready -> checkLocks(ready, scope), refusal -> refusal)
                .fold(ready -> checkData(ready, fresh), refusal -> refusal);
    }

    private Optional<Instant> failedAt() {
        RecoveryHistory history = services.log().state().recoveries();
        return operation.rejoiningServer().flatMap(history.servers()::of).flatMap(history::failoverStart);
    }

    /** The rejoining server, if a recovery enabled its {@code offline_mode}. */
    private Set<InstanceKey> inOfflineMode() {
        RecoveryHistory history = services.log().state().recoveries();
        return operation
                .rejoiningServer()
                .filter(key -> history.servers()
                        .of(key)
                        .filter(status -> status.has(ServerStatus.Mark.OFFLINE_MODE))
                        .isPresent())
                .stream()
                .collect(Collectors.toSet());
    }

    private static PlanningResult checkLocks(PlanningResult.Ready ready, OperationScope scope) {
        List<InstanceKey> others = ready.plan().servers().stream()
                .filter(key -> !scope.changed().contains(key))
                .toList();
        return others.isEmpty()
                ? ready
                : new Refusal(
                        RefusalCode.TOPOLOGY_CHANGED,
                        "the topology has just changed: " + others + " would have to be changed too",
                        "retry the operation");
    }

    private PlanningResult checkData(PlanningResult.Ready ready, Topology fresh) {
        Optional<Refusal> refusal = new DataChecks(fresh, connections, tasks).refusal(ready.plan());
        return refusal.isPresent() ? refusal.get() : ready;
    }

    private OperationReport preview(PlanningResult.Ready ready, Topology fresh, OperationScope scope) {
        Previews.PreviewWithStates previewWithStates = shared.previews()
                .create(operation, SingleServerPlans.withRisks(ready, blockingWarnings(fresh, scope)), fresh, scope);
        shared.previews().remember(previewWithStates);
        return new OperationReport.Previewed(operation, previewWithStates.preview());
    }

    /**
     * Returns a warning for each lock or running recovery that would block the real operation. A dry run reports these
     * as risks and is not refused.
     */
    private List<String> blockingWarnings(Topology fresh, OperationScope scope) {
        return Stream.concat(
                        usableMaintenance(scope).isPresent()
                                ? Stream.<String>empty()
                                : locks.describeActiveLocks(scope.changed()).stream(),
                        new RunningRecoveryGuard(services.log(), fresh).objection().stream())
                .map(why -> why + "; the operation is refused until that has finished")
                .toList();
    }

    private OperationReport execute(PlanningResult.Ready ready, Topology fresh, OperationScope scope) {
        if (request.planId().isPresent()) {
            Previews.PreviewWithStates current = shared.previews().create(operation, ready, fresh, scope);
            String wanted = request.planId().get();
            if (!current.preview().planId().equals(wanted)) {
                return refused(new Refusal(
                        RefusalCode.TOPOLOGY_CHANGED,
                        shared.previews().changedSince(wanted, current),
                        "repeat the dry run"));
            }
        }
        LOG.info("operation begins [operation={}]", operation.describe());
        StepGuard guard = lease.and(locks).and(new RunningRecoveryGuard(services.log(), fresh));
        ReturnToService returnToService = new ReturnToService(services.log(), tasks);
        returnToService.before(ready.plan(), operation);
        PlanReport report = new PlanExecutor(connections, tasks, new TagStateStore(services, fresh))
                .run(ready.plan(), guard, this::onStep);
        OperationReport.Ended ended = new OperationReport.Ended(operation, ready.prediction(), report);
        new ClusterAliasMover(services).after(ended);
        returnToService.after(ended);
        announceRoleSwap(ended, fresh);
        return ended;
    }

    private void onStep(StepReport step) {
        LOG.info("operation [{}] {}", operation.name(), step.describe());
        request.requestId().ifPresent(id -> shared.progress().add(id, step));
    }

    /**
     * Notifies the role swap listener if the operation swapped a replica with its source, and waits for the listener. A
     * failure of the listener does not affect the operation.
     */
    private void announceRoleSwap(OperationReport.Ended ended, Topology before) {
        Optional<InstanceKey> promoted = operation.promotedReplica().filter(key -> ended.isDone());
        Optional<InstanceKey> demoted = promoted.flatMap(before::sourceOf).map(Member::key);
        if (demoted.isPresent()) {
            tasks.await(services.swaps()
                    .swapped(promoted.get(), demoted.get())
                    .handle((result, failure) -> failure == null));
        }
    }

    private void finish(OperationReport report) {
        connections.close();
        NavigableSet<InstanceKey> changed = new TreeSet<>();
        if (report instanceof OperationReport.Ended ended) {
            ended.report().all().forEach(steps -> changed.add(steps.key()));
            LOG.info("operation ended [operation={}] {}", operation.describe(), ended.errors());
        }
        CompletableFuture<Void> refreshed = CompletableFuture.allOf(changed.stream()
                .map(key -> services.refresher().probe(key).toCompletableFuture())
                .toArray(CompletableFuture[]::new));
        Deadline deadline = tasks.deadline(REFRESH_TIMEOUT);
        deduplicator.end(report);
        locks.release();
        tasks.waitFor(refreshed, deadline.left());
    }
}
