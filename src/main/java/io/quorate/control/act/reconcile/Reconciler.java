package io.quorate.control.act.reconcile;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.reconcile.plan.ClusterLookup;
import io.quorate.control.act.reconcile.plan.FenceRules;
import io.quorate.control.act.reconcile.plan.RepairRules;
import io.quorate.control.act.reconcile.plan.RepairRules.Trigger;
import io.quorate.control.act.reconcile.plan.SemiSyncRules;
import io.quorate.control.act.reconcile.plan.ServerFacts;
import io.quorate.control.act.recovery.run.FenceExecutor.Retry;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link RepairRules} for each server, and carries out the repairs that they return. The work is keyed by
 * server, because after a failover the old and the new primary belong to different clusters. Only the leader repairs,
 * and only on committed state. No decision is cached, so a failed repair is repeated when its rule is next due.
 *
 * <p>There is one instance per node. Thread-safe; no method blocks.
 */
public final class Reconciler {

    /** How often to call {@link #tick}. */
    public static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

    /**
     * @param failedPrimaryWaitPeriod {@code AwaitFailedPrimaryHours}
     * @param isObserveOnly {@code ObserveOnly}: the reconciler does nothing
     * @param largeFleetSize from this number of servers on, the probe of an unchanged replica is no {@link
     *     Trigger#CLUSTER_PROBE}
     */
    public record Settings(Duration failedPrimaryWaitPeriod, boolean isObserveOnly, int largeFleetSize) {}

    private final RecoveryServices services;
    private final ReplicatedLog log;
    private final Settings settings;
    private final ClusterLookup clusters;
    private final AwaitedServers awaitedServers;
    private final ForcedReconnects reconnects;
    private final RepairActions actions;
    private final ServerFacts.Activity activity;
    private final Map<InstanceKey, Observation> observations = new ConcurrentHashMap<>();
    private final Map<InstanceKey, RepairSchedule> schedules = new ConcurrentHashMap<>();
    private final AtomicInteger runningRepairs = new AtomicInteger();

    private volatile CompletableFuture<?> statusMigration = CompletableFuture.completedFuture(null);

    /** The monitored servers as of the last cleanup. */
    private volatile Set<InstanceKey> lastMonitoredServers = Set.of();

    /**
     * @param startOperation starts an operation; must not block
     * @param resumeRecovery starts a recovery that continues the given one; must not block
     * @param onAwaitedServersChanged receives the servers that may return writable, whenever that set changes
     * @param probeNow asks for immediate probes
     */
    public Reconciler(
            RecoveryServices services,
            Settings settings,
            ReadModel readModel,
            Function<OperationRequest, CompletionStage<OperationReport>> startOperation,
            Consumer<RecoveryRecord> resumeRecovery,
            Consumer<Set<InstanceKey>> onAwaitedServersChanged,
            Consumer<Set<InstanceKey>> probeNow) {
        this(
                services,
                settings,
                new PublishedClusters(readModel),
                startOperation,
                resumeRecovery,
                onAwaitedServersChanged,
                probeNow);
    }

    Reconciler(
            RecoveryServices services,
            Settings settings,
            ClusterLookup clusters,
            Function<OperationRequest, CompletionStage<OperationReport>> startOperation,
            Consumer<RecoveryRecord> resumeRecovery,
            Consumer<Set<InstanceKey>> onAwaitedServersChanged,
            Consumer<Set<InstanceKey>> probeNow) {
        this.services = services;
        this.log = services.log();
        this.settings = settings;
        this.clusters = clusters;
        this.awaitedServers = new AwaitedServers(onAwaitedServersChanged);
        this.reconnects = new ForcedReconnects(services);
        this.activity = new NodeActivity(reconnects, services.activity());
        this.actions =
                new RepairActions(services, reconnects, startOperation, resumeRecovery, probeNow, this::isUnreachable);
        services.activity().fences().setRetryRule(this::fenceRetry);
    }

    public ForcedReconnects reconnects() {
        return reconnects;
    }

    /** Must be called with each observation, on every node. */
    public void observe(Observation observation) {
        if (settings.isObserveOnly()) {
            return;
        }
        Observation previous = observations.put(observation.key(), observation);
        expectSemiSyncPlugins(observation);
        if (!log.leadership().isLeader()) {
            awaitedServers.update(ServerStatuses.EMPTY);
            Optional.ofNullable(schedules.get(observation.key())).ifPresent(RepairSchedule::resetAsFollower);
            return;
        }
        storeStatusesOnce();
        if (previous == null || !isUnchangedReplicaOfLargeFleet(previous, observation)) {
            schedules.computeIfAbsent(observation.key(), RepairSchedule::new).markDue(Trigger.CLUSTER_PROBE);
        }
        enqueue(observation.key(), Trigger.PROBE);
        statusesOf(log.state())
                .findByPrimary(observation.key())
                .filter(FenceRules::appliesTo)
                .forEach(status -> enqueue(status.key(), Trigger.PRIMARY_PROBE));
    }

    /** A new store, like one of log format 1, holds no statuses before this change. A duplicate has no effect. */
    private void storeStatusesOnce() {
        if (log.state().recoveries().statuses().isEmpty() && statusMigration.isDone()) {
            statusMigration = log.propose(new RecoveryChange.MigrateServerStatuses(services.now()))
                    .toCompletableFuture();
        }
    }

    private ServerStatuses statusesOf(ReplicatedState state) {
        ServerStatuses statuses = state.serverStatuses();
        awaitedServers.update(statuses);
        return statuses;
    }

    private boolean isUnchangedReplicaOfLargeFleet(Observation previous, Observation latest) {
        ReplicatedState state = log.state();
        return state.fleet().known().size() >= settings.largeFleetSize()
                && SemiSyncRules.isUnchangedReplica(state, previous, latest);
    }

    /** Any node may become the leader, so each must notice at once when the leader has loaded the plugins. */
    private void expectSemiSyncPlugins(Observation observation) {
        boolean lacksPlugins = observation.isLastCheckValid()
                && observation
                        .instance()
                        .filter(server -> !server.semiSync().isAvailable())
                        .isPresent();
        if (lacksPlugins
                && services.policies()
                        .of(observation.key().toString())
                        .recovery()
                        .durability()
                        .isLossless()) {
            services.gateways().rereadVariableNames(observation.key());
        }
    }

    /** Must be called at the interval {@link #TICK_INTERVAL}, on every node, by one thread at a time. */
    public void tick() {
        if (settings.isObserveOnly()) {
            return;
        }
        ReplicatedState state = log.state();
        dropForgottenServers(state);
        // Retry even if this node is no longer the leader, because only this node knows which replicas' I/O threads it
        // has stopped.
        reconnects.retryUnfinished(key -> observations.containsKey(key) && !isUnreachable(key));
        if (log.leadership().isLeader()) {
            serversWithUnfinishedWork(state).forEach(key -> enqueue(key, Trigger.TIMER));
        }
    }

    /**
     * Prevents further repairs. Call this at shutdown before interrupting the operations in progress, so that an
     * interrupted operation is not recorded as a final failure.
     */
    public void stop() {
        actions.stop();
    }

    /** Whether no repair is running. Background retries of fencing and of forced reconnects are not counted. */
    public boolean isIdle() {
        return runningRepairs.get() == 0;
    }

    private SortedSet<InstanceKey> serversWithUnfinishedWork(ReplicatedState state) {
        NavigableSet<InstanceKey> keys = new TreeSet<>();
        keys.addAll(state.clusterIntents().unfinishedServers().toList());
        statusesOf(state).all().stream()
                .filter(ServerStatus::isRepointPending)
                .forEach(status -> keys.add(status.key()));
        state.taggedServers().stream()
                .filter(key -> RepairRules.UNFINISHED_WORK.stream().anyMatch(state.recordOf(key)::has))
                .forEach(keys::add);
        return keys;
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged set is the same object, and equals() visits the whole fleet.
    private void dropForgottenServers(ReplicatedState state) {
        services.activity()
                .promotionPoints()
                .keySet()
                .removeIf(uid -> state.recoveries().recovery(uid).isEmpty());
        Set<InstanceKey> monitoredServers = state.fleet().known();
        if (monitoredServers == lastMonitoredServers) {
            return;
        }
        observations.keySet().removeIf(key -> !monitoredServers.contains(key));
        schedules
                .entrySet()
                .removeIf(entry -> !monitoredServers.contains(entry.getKey())
                        && entry.getValue().isIdle());
        // A forgotten server whose repair is still running is dropped by a later call.
        if (monitoredServers.containsAll(schedules.keySet())) {
            lastMonitoredServers = monitoredServers;
        }
    }

    private void enqueue(InstanceKey key, Trigger trigger) {
        RepairSchedule schedule = schedules.computeIfAbsent(key, RepairSchedule::new);
        schedule.markDue(trigger);
        startDueRepairs(schedule);
    }

    private void startDueRepairs(RepairSchedule schedule) {
        // Take the lease before reading the state, so that a repair cannot act on state from before a leader change.
        LeaderLease lease = LeaderLease.acquire(log);
        if (!lease.allows() || actions.isStopped()) {
            return;
        }
        for (RepairSchedule.Claim claim : schedule.claimDueRepairs(() -> facts(schedule))) {
            runningRepairs.incrementAndGet();
            try {
                services.tasks().execute(() -> run(schedule, claim, lease));
            } catch (RejectedExecutionException nodeIsStopping) {
                schedule.release(claim, services.now());
                runningRepairs.decrementAndGet();
            }
        }
    }

    private void run(RepairSchedule schedule, RepairSchedule.Claim claim, LeaderLease lease) {
        Duration retryDelay = Duration.ZERO;
        try {
            retryDelay = actions.run(claim.repair(), schedule.memory(), lease);
        } catch (RuntimeException e) {
            LOG.warn("Background repair {} of {} failed; retrying", claim.rule(), schedule.key(), e);
        }
        schedule.release(claim, services.now().plus(retryDelay));
        try {
            startDueRepairs(schedule);
        } finally {
            runningRepairs.decrementAndGet();
        }
    }

    private ServerFacts facts(RepairSchedule schedule) {
        InstanceKey key = schedule.key();
        ReplicatedState state = log.state();
        ServerStatuses currentStatuses = statusesOf(state);
        Instant now = services.now();
        EarlierObservations earlier = schedule.earlier();
        earlier.update(key, state, currentStatuses, Optional.ofNullable(observations.get(key)), now);
        return new ServerFacts(
                key,
                state,
                currentStatuses,
                observations,
                clusters,
                services.policies(),
                settings.failedPrimaryWaitPeriod(),
                activity,
                earlier.startTimeWhenLastReadOnly(),
                earlier.firstSeenTimes(),
                now);
    }

    private Retry fenceRetry(InstanceKey key) {
        if (actions.isStopped()) {
            return Retry.NEVER;
        }
        return isLeftToProber(key) ? Retry.LATER : Retry.NOW;
    }

    /**
     * The prober of a fenced server tries it as often as the fence is retried, and the server is fenced as soon as it
     * answers. In a large outage, doing both for each dead primary would take the CPU time of the remaining failovers.
     */
    private boolean isLeftToProber(InstanceKey key) {
        ReplicatedState state = log.state();
        Observation observation = observations.get(key);
        return observation != null
                && observation
                        .failure()
                        .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                        .isPresent()
                && log.leadership().isLeader()
                && state.recoveries().isLargeOutage(services.now())
                && statusesOf(state).isFenced(key);
    }

    /** Whether the server's latest probe failed; false for a server that was not probed yet. */
    private boolean isUnreachable(InstanceKey key) {
        Observation observation = observations.get(key);
        return observation != null && !observation.isLastCheckValid();
    }

    private record PublishedClusters(ReadModel readModel) implements ClusterLookup {
        @Override
        public Optional<Topology> topologyOf(InstanceKey server) {
            return readModel.view().clusterOf(server).map(ClusterView::topology);
        }

        @Override
        public String aliasOf(InstanceKey server) {
            return readModel.view().clusterOf(server).map(ClusterView::alias).orElse("");
        }
    }

    private record NodeActivity(ForcedReconnects reconnects, RecoveryActivity recoveries)
            implements ServerFacts.Activity {
        @Override
        public boolean isReconnecting(InstanceKey replica) {
            return reconnects.isUnfinished(replica);
        }

        @Override
        public boolean isBeingMoved(InstanceKey replica) {
            return recoveries.isMoving(replica);
        }

        @Override
        public boolean hasReconnectedReplicaOf(InstanceKey source) {
            return reconnects.hasRecentlyEndedFor(source);
        }
    }
}
