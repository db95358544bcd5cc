package io.quorate.control.diagnose.supervision;

import io.quorate.base.concurrent.Mailbox;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.control.InterruptedRecoveries;
import io.quorate.control.observe.probing.Probers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.ServerStatus;
import io.quorate.model.WriteCheckResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors every server in the replicated state that no filter excludes, and passes each observation through the
 * {@link ClusterRouter} to the {@link Supervisor} of its cluster. The leader proposes newly found servers ({@link
 * DiscoveryProposer}).
 *
 * <p>The public methods are thread-safe: each queues a task in the mailbox, and only those tasks access the state. The
 * stages that they return may complete on a supervisor's thread, so dependent actions must not block.
 */
public final class Supervisors {

    /**
     * @param discovery the current filters; a change takes effect with the next {@link #stateChanged}
     * @param isNodeAlive whether this node has heard from the given node recently
     * @param listener receives each observation of a monitored server, on the routing thread
     */
    public record Options(
            Supplier<DiscoverySettings> discovery,
            Supplier<Housekeeping> housekeeping,
            Predicate<String> isNodeAlive,
            Consumer<Observation> listener) {}

    private static final Logger LOG = LoggerFactory.getLogger(Supervisors.class);

    private static final Duration HOUSEKEEPING_INTERVAL = Duration.ofMinutes(1);
    private static final Duration INTERRUPTED_RECOVERY_CHECK_INTERVAL = Duration.ofMillis(500);

    /**
     * In a fleet of at least this size, newly discovered servers are added to the monitored set in batches, because
     * each update of that set takes time proportional to the fleet size.
     */
    public static final int LARGE_FLEET_SIZE = 200;

    private static final Duration DISCOVERY_BATCH_DELAY = Duration.ofMillis(200);
    private static final String MONITORING_UPDATE_TIMER = "watch";

    private final Mailbox mailbox;
    private final ReplicatedLog log;
    private final Probers probers;
    private final InstantSource clock;
    private final Options options;
    private final DiscoveryProposer proposer;
    private final MultiSourceViews views;
    private final ClusterRouter router;
    private final ChangedServers changedServers;
    private final InterruptedRecoveries interruptedRecoveries;
    private final SourceChanges sourceChanges = new SourceChanges();
    private final ErrantCheck errantCheck = new ErrantCheck();
    private Set<InstanceKey> monitoredServers = new HashSet<>();

    /** The servers that {@link #discover} is adding, once for each request. Their probers must keep running. */
    private final List<InstanceKey> requestedServers = new ArrayList<>();

    /** The known servers and the filters from which {@link #monitoredServers} was computed. */
    private Set<InstanceKey> knownServers = Set.of();

    private DiscoverySettings appliedFilters;
    private boolean isMonitoringUpdatePending;
    private boolean hasServersAheadOfUpdate;

    /** The last state of which the supervisors were notified. */
    private ReplicatedState notifiedState = ReplicatedState.EMPTY;

    private OptionalLong caughtUpEpoch = OptionalLong.empty();

    /**
     * @param factory starts a cluster's supervisor, given its name and the action to run after an interrupted recovery
     */
    Supervisors(
            SupervisionServices services,
            Mailbox mailbox,
            Options options,
            BiFunction<String, Runnable, SupervisedCluster> factory) {
        this.mailbox = mailbox;
        this.log = services.recovery().log();
        this.probers = services.probers();
        this.clock = services.recovery().clock();
        this.options = options;
        this.changedServers = new ChangedServers(probers, mailbox);
        this.appliedFilters = options.discovery().get();
        this.proposer = new DiscoveryProposer(log, options.discovery(), clock, mailbox);
        this.views = new MultiSourceViews(() -> log.state().clusters(), this::withErrantGtids);
        this.router = new ClusterRouter(
                name -> factory.apply(name, () -> mailbox.execute(this::checkInterruptedRecoveries)), probers, views);
        this.interruptedRecoveries =
                new InterruptedRecoveries(services.recovery(), services.runner(), this::resume, options.isNodeAlive());
    }

    /** Starts the supervisors. No server is monitored until the first call of {@link #stateChanged}. */
    public static Supervisors start(SupervisionServices services, Mailbox mailbox, Options options) {
        Supervisors supervisors = new Supervisors(
                services,
                mailbox,
                options,
                (name, onInterrupted) ->
                        Supervisor.start(name, services, mailbox.child("supervisor-" + name), onInterrupted));
        mailbox.repeat(HOUSEKEEPING_INTERVAL, supervisors::runHousekeeping);
        mailbox.repeat(INTERRUPTED_RECOVERY_CHECK_INTERVAL, supervisors::checkInterruptedRecoveries);
        return supervisors;
    }

    // ---- observations

    /** Takes the result of a probe or ping. */
    public void observe(Observation observation) {
        mailbox.execute(() -> route(observation, Optional.empty()));
    }

    /** Takes the result of a write probe. */
    public void observeWrite(WriteCheckResult result) {
        mailbox.execute(
                () -> router.supervisorOf(result.key()).ifPresent(supervisor -> supervisor.observeWrite(result)));
    }

    /** Runs the action after the observations that are queued now. Used to measure the backlog. */
    public void runAfterQueuedObservations(Runnable action) {
        mailbox.execute(action);
    }

    private void route(Observation observation, Optional<Consumer<Observation>> onPublished) {
        InstanceKey key = observation.key();
        if (!monitoredServers.contains(key)) {
            return;
        }
        Optional<InstanceKey> reportedKey =
                observation.instance().map(Instance::key).filter(instanceKey -> !instanceKey.equals(key));
        if (reportedKey.isPresent()) {
            proposer.rename(key, reportedKey.get());
            return;
        }
        if (proposer.hasIgnoredReplicationUser(observation)) {
            proposer.forgetExcluded(key);
            onPublished.ifPresent(reply -> reply.accept(Observation.unprobed(key)));
            return;
        }
        handleSourceChange(observation);
        probeSourceAfterRestart(observation);
        List<RecoveryRecord> recoveries = log.state().recoveries().involving(key);
        Observation observationWithCurrentSource =
                Promotions.withoutReplacedSource(sourceChanges.withoutOutdatedSource(observation), recoveries);
        Observation observationWithSemiSync =
                Promotions.withInheritedSemiSync(observationWithCurrentSource, recoveries, router.observations());
        // The errant transactions of a multi-source replica are computed later, separately for each of its clusters.
        boolean hasViewPerCluster = views.sourcesOf(observationWithSemiSync).hasViewPerCluster();
        Observation completeObservation =
                hasViewPerCluster ? observationWithSemiSync : withErrantGtids(observationWithSemiSync);
        router.route(completeObservation, onPublished);
        completeObservation.instance().ifPresent(instance -> proposer.proposeRelated(instance, monitoredServers));
        // Called last, so that a failing listener cannot keep the observation from its supervisor.
        options.listener().accept(hasViewPerCluster ? recoveredClusterView(observation) : observation);
    }

    /**
     * The observation of a multi-source replica as the listener should see it. If a recovery left the replica behind
     * and it has neither rejoined nor been released, the result shows the channel of the recovered cluster. Otherwise
     * the observation is unchanged.
     */
    private Observation recoveredClusterView(Observation observation) {
        InstanceKey key = observation.key();
        return log.state()
                .serverStatuses()
                .of(key)
                .filter(ServerStatus::isUnresolved)
                .flatMap(status -> router.viewInClusterOf(key, status.primary())
                        .or(() -> router.viewInClusterOf(key, status.failed())))
                .orElse(observation);
    }

    private void handleSourceChange(Observation observation) {
        Set<InstanceKey> relatedServers =
                sourceChanges.recordObservation(observation, router.observations(), log.state());
        if (!relatedServers.isEmpty()) {
            probers.probeNow(relatedServers);
        }
        observation
                .upstream()
                .map(router.observations()::get)
                .filter(sourceChanges::hasOutdatedSource)
                .ifPresent(source -> router.route(sourceChanges.withoutOutdatedSource(source), Optional.empty()));
    }

    /** A failover doubts a semi-sync replica that has restarted since the last probe of its source. */
    private void probeSourceAfterRestart(Observation replica) {
        Observation source = replica.upstream().map(router.observations()::get).orElse(null);
        if (source == null) {
            return;
        }
        boolean isInDoubt = source.isLastCheckValid()
                && replica.isLastCheckValid()
                && !replica.isProbeRunning()
                && replica.instance().orElseThrow().semiSync().isAvailable()
                && source.instance().orElseThrow().semiSync().sourceEnabled()
                && source.lastSeen()
                        .filter(probedAt -> Restarts.mayHaveStartedAfter(replica, probedAt)
                                && !Restarts.wasRunningAt(replica, probedAt))
                        .isPresent();
        if (isInDoubt) {
            probers.probeNow(Set.of(source.key()));
        }
    }

    private Observation withErrantGtids(Observation observation) {
        return errantCheck.withErrantGtids(
                observation, router.observations(), log.state().recoveries()::involving);
    }

    // ---- requests

    /**
     * Probes the server now, and monitors it from then on if it answers. Completes once the read model shows the
     * observation, which carries the name that the server reports.
     */
    public CompletionStage<Observation> discover(InstanceKey key) {
        CompletableFuture<Observation> reply = new CompletableFuture<>();
        // Go through the mailbox, so that the probe starts after any queued change to the set of monitored servers.
        mailbox.execute(() -> {
            if (!monitoredServers.contains(key)) {
                requestedServers.add(key);
                var _ = reply.whenComplete((observation, failure) -> mailbox.execute(() -> endRequest(key)));
            }
            probers.probe(key)
                    .whenComplete((observation, failure) -> mailbox.execute(() -> startMonitoring(
                            failure == null ? observation : Observation.unprobed(key), reply::complete)));
        });
        return reply;
    }

    /** Stops the prober that was started for the request, unless its server is monitored now. */
    private void endRequest(InstanceKey key) {
        requestedServers.remove(key);
        if (!monitoredServers.contains(key)) {
            updateProbers();
        }
    }

    private void updateProbers() {
        Set<InstanceKey> servers = new HashSet<>(monitoredServers);
        servers.addAll(requestedServers);
        probers.watch(servers);
    }

    private void startMonitoring(Observation observation, Consumer<Observation> reply) {
        Optional<InstanceKey> reportedKey = observation.instance().map(Instance::key);
        if (reportedKey.isEmpty() || !observation.isLastCheckValid()) {
            reply.accept(observation);
            return;
        }
        if (proposer.hasIgnoredReplicationUser(observation)) {
            reply.accept(Observation.unprobed(observation.key()));
            return;
        }
        Observation renamedObservation = observation.withKey(reportedKey.get());
        if (monitoredServers.contains(renamedObservation.key())) {
            route(renamedObservation, Optional.of(reply));
            return;
        }
        log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(renamedObservation.key()))))
                .whenComplete((outcome, failure) -> mailbox.execute(() -> routeIfMonitored(renamedObservation, reply)));
    }

    private void routeIfMonitored(Observation observation, Consumer<Observation> reply) {
        InstanceKey key = observation.key();
        ReplicatedState state = log.state();
        requestMonitoringUpdate(state);
        // In a large fleet, the reply does not wait for that update.
        if (state.fleet().known().contains(key) && !options.discovery().get().ignores(key)) {
            hasServersAheadOfUpdate |= monitoredServers.add(key);
            route(observation, Optional.of(reply));
        } else {
            reply.accept(observation);
        }
    }

    /** Recovers a failed server at an operator's request. Completes when the recovery has ended. */
    public CompletionStage<RecoveryOutcome> recover(
            InstanceKey failedServer, Optional<InstanceKey> candidate, boolean skipsHooks) {
        RecoverCommand command = new RecoverCommand(failedServer, candidate, skipsHooks, new CompletableFuture<>());
        mailbox.execute(() -> router.supervisorOf(failedServer)
                .ifPresentOrElse(supervisor -> supervisor.recover(command), command::refuseUnknownServer));
        return command.outcome();
    }

    /** Continues a recovery that has ended with work left to do. */
    public void resumeEnded(RecoveryRecord recovery) {
        mailbox.execute(() -> resume(recovery));
    }

    // ---- the replicated state

    /**
     * Signals that the replicated state or the filters have changed. If several calls are queued, the first handles all
     * changes.
     */
    public void stateChanged() {
        mailbox.execute(this::applyState);
    }

    private void applyState() {
        ReplicatedState before = notifiedState;
        ReplicatedState state = log.state();
        notifiedState = state;
        requestMonitoringUpdate(state);
        if (PseudoGtidClusters.areSame(before, state)) {
            router.serverMetadataChanged(state.annotationsChangedSince(before));
            router.clusterMetadataChanged(state.clusters().downtimesChangedSince(before.clusters()));
        } else {
            router.allMetadataChanged();
        }
        changedServers.probe(before, state, clock.instant());
    }

    private void requestMonitoringUpdate(ReplicatedState state) {
        if (knownServers.size() < LARGE_FLEET_SIZE || state.fleet().known().size() <= knownServers.size()) {
            updateMonitoredServers(state);
        } else if (!isMonitoringUpdatePending) {
            isMonitoringUpdatePending = true;
            mailbox.schedule(MONITORING_UPDATE_TIMER, DISCOVERY_BATCH_DELAY, () -> {
                isMonitoringUpdatePending = false;
                updateMonitoredServers(log.state());
            });
        }
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged filters are the same object.
    private void updateMonitoredServers(ReplicatedState state) {
        DiscoverySettings filters = options.discovery().get();
        if (!hasServersAheadOfUpdate && state.fleet().known().equals(knownServers) && filters == appliedFilters) {
            return;
        }
        knownServers = state.fleet().known();
        appliedFilters = filters;
        Set<InstanceKey> previousServers = monitoredServers;
        monitoredServers = new HashSet<>(proposer.withoutIgnored(knownServers));
        if (hasServersAheadOfUpdate || !monitoredServers.equals(previousServers)) {
            updateProbers();
        }
        hasServersAheadOfUpdate = false;
        previousServers.stream().filter(key -> !monitoredServers.contains(key)).forEach(router::remove);
    }

    private void runHousekeeping() {
        router.forEachIdleCluster(cluster -> mailbox.execute(() -> router.stopSupervisorIfIdle(cluster)));
        if (!log.leadership().isLeader()) {
            return;
        }
        for (Change change :
                options.housekeeping().get().dueChanges(log.state(), router.observations(), clock.instant())) {
            LOG.info("Housekeeping: {}", change);
            log.propose(change);
        }
    }

    // ---- interrupted recoveries

    /**
     * Signals that this node was elected in the given epoch and has applied the whole log. Interrupted recoveries are
     * resumed only from then on, because until then the node's state may show a finished recovery as running.
     */
    public void onLeaderCaughtUp(long epoch) {
        mailbox.execute(() -> {
            if (log.leadership().epoch() == epoch) {
                caughtUpEpoch = OptionalLong.of(epoch);
                changedServers.probeLocked(log.state(), clock.instant());
                checkInterruptedRecoveries();
            }
        });
    }

    private void checkInterruptedRecoveries() {
        if (caughtUpEpoch.equals(OptionalLong.of(log.leadership().epoch()))) {
            interruptedRecoveries.check(router.observations());
        }
    }

    /**
     * Passes the recovery to its supervisor, but only once this node has probed the failed server and its replicas,
     * successfully or not. The caller repeats the call until then.
     */
    private void resume(RecoveryRecord interruptedRecovery) {
        InstanceKey failedServer = interruptedRecovery.failure().key();
        boolean areAllProbed = Stream.concat(Stream.of(failedServer), interruptedRecovery.failure().replicas().stream())
                .filter(monitoredServers::contains)
                .allMatch(router::hasProbed);
        if (areAllProbed) {
            router.supervisorOf(failedServer).ifPresent(supervisor -> supervisor.resume(interruptedRecovery));
        }
    }
}
