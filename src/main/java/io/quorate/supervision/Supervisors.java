package io.quorate.supervision;

import io.quorate.concurrent.Mailbox;
import io.quorate.log.ReplicatedLog;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.WriteCheckResult;
import io.quorate.probing.Probers;
import io.quorate.recovery.run.RecoveryOutcome;
import io.quorate.recovery.run.control.InterruptedRecoveries;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.FleetChange;
import io.quorate.statemachine.ReplicatedState;
import java.time.Duration;
import java.time.InstantSource;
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
 * Monitors every server that the replicated state knows and no filter ignores, and passes each observation through the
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
    private static final Duration INTERRUPTED_CHECK_INTERVAL = Duration.ofMillis(500);

    /**
     * From this fleet size on, newly discovered servers are collected for a moment before the set of monitored servers
     * is updated, because each update takes time in proportion to the fleet.
     */
    private static final int LARGE_FLEET = 200;

    private static final Duration COLLECT_FOR = Duration.ofMillis(200);
    private static final String WATCH_TIMER = "watch";

    private final Mailbox mailbox;
    private final ReplicatedLog log;
    private final Probers probers;
    private final InstantSource clock;
    private final Options options;
    private final DiscoveryProposer proposer;
    private final MultiSourceViews views;
    private final ClusterRouter router;
    private final InterruptedRecoveries interruptedRecoveries;
    private final SourceChanges sourceChanges = new SourceChanges();
    private final ErrantCheck errantCheck = new ErrantCheck();
    private Set<InstanceKey> watched = Set.of();

    /** The known servers and the filters from which {@link #watched} was computed. */
    private Set<InstanceKey> known = Set.of();

    private DiscoverySettings appliedFilters;
    private boolean isWatchUpdatePending;

    /** The last state of which the supervisors were notified. */
    private ReplicatedState notifiedState = ReplicatedState.EMPTY;

    private OptionalLong caughtUpEpoch = OptionalLong.empty();

    /** @param factory starts a cluster's supervisor, given its name and the action to run after an interrupted recovery */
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
        this.appliedFilters = options.discovery().get();
        this.proposer = new DiscoveryProposer(log, options.discovery(), clock, mailbox);
        this.views = new MultiSourceViews(() -> log.state().clusters(), this::withErrant);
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
        mailbox.repeat(INTERRUPTED_CHECK_INTERVAL, supervisors::checkInterruptedRecoveries);
        return supervisors;
    }

    // ---- observations

    /** Takes the result of a probe or ping. */
    public void observe(Observation observation) {
        mailbox.execute(() -> route(observation, Optional.empty()));
    }

    /** Takes the result of a write probe. */
    public void observeWrite(WriteCheckResult trial) {
        mailbox.execute(() -> router.supervisorOf(trial.key()).ifPresent(supervisor -> supervisor.observeWrite(trial)));
    }

    /** Runs the action after the observations that are queued now. Used to measure the backlog. */
    public void afterBacklog(Runnable action) {
        mailbox.execute(action);
    }

    private void route(Observation observation, Optional<Consumer<Observation>> onPublished) {
        InstanceKey key = observation.key();
        if (!watched.contains(key)) {
            return;
        }
        Optional<InstanceKey> ownName =
                observation.instance().map(Instance::key).filter(own -> !own.equals(key));
        if (ownName.isPresent()) {
            proposer.rename(key, ownName.get());
            return;
        }
        if (proposer.isExcludedByUser(observation)) {
            proposer.forgetExcluded(key);
            onPublished.ifPresent(reply -> reply.accept(Observation.unprobed(key)));
            return;
        }
        followSourceChange(observation);
        List<RecoveryRecord> recoveries = log.state().recoveries().involving(key);
        Observation promoted = Promotions.withoutReplacedSource(sourceChanges.corrected(observation), recoveries);
        Observation inheriting = Promotions.withInheritedSemiSync(promoted, recoveries, router.observations());
        // The errant transactions of a multi-source replica are computed later, separately for each of its clusters.
        boolean isShared = views.links(inheriting).isShared();
        Observation filled = isShared ? inheriting : withErrant(inheriting);
        router.route(filled, onPublished);
        filled.instance().ifPresent(instance -> proposer.proposeRelated(instance, watched));
        // Called last, so that a failing listener cannot keep the observation from its supervisor.
        options.listener().accept(isShared ? recoveredClusterView(observation) : observation);
    }

    /**
     * The observation of a multi-source replica as the listener should see it. If the replica still has an open status
     * from a recovery, the result shows the channel of the recovered cluster; otherwise the observation is unchanged.
     */
    private Observation recoveredClusterView(Observation observation) {
        InstanceKey key = observation.key();
        return log.state()
                .recoveries()
                .servers()
                .of(key)
                .filter(ServerStatus::isOpen)
                .flatMap(status -> router.viewInClusterOf(key, status.primary())
                        .or(() -> router.viewInClusterOf(key, status.failed())))
                .orElse(observation);
    }

    private void followSourceChange(Observation observation) {
        Set<InstanceKey> related = sourceChanges.accept(observation, router.observations(), log.state());
        if (!related.isEmpty()) {
            probers.probeNow(related);
        }
        observation
                .upstream()
                .map(router.observations()::get)
                .filter(sourceChanges::isOutdated)
                .ifPresent(source -> router.route(sourceChanges.corrected(source), Optional.empty()));
    }

    private Observation withErrant(Observation observation) {
        return errantCheck.fill(observation, router.observations(), log.state().recoveries()::involving);
    }

    // ---- requests

    /**
     * Probes the server now, and monitors it from then on if it answers. Completes once the read model shows the
     * observation, which carries the name that the server reports.
     */
    public CompletionStage<Observation> discover(InstanceKey key) {
        CompletableFuture<Observation> reply = new CompletableFuture<>();
        // Go through the mailbox, so that the probe starts after any queued change to the set of monitored servers.
        mailbox.execute(() -> probers.probe(key)
                .whenComplete((observation, failure) -> mailbox.execute(
                        () -> admit(failure == null ? observation : Observation.unprobed(key), reply::complete))));
        return reply;
    }

    private void admit(Observation observation, Consumer<Observation> reply) {
        Optional<InstanceKey> ownName = observation.instance().map(Instance::key);
        if (ownName.isEmpty() || !observation.isLastCheckValid()) {
            // Stops the prober again, unless the server is already monitored.
            probers.watch(watched);
            reply.accept(observation);
            return;
        }
        if (proposer.isExcludedByUser(observation)) {
            probers.watch(watched);
            reply.accept(Observation.unprobed(observation.key()));
            return;
        }
        Observation named = observation.withKey(ownName.get());
        if (watched.contains(named.key())) {
            route(named, Optional.of(reply));
            return;
        }
        log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(named.key()))))
                .whenComplete((outcome, failure) -> mailbox.execute(() -> routeIfAdmitted(named, reply)));
    }

    private void routeIfAdmitted(Observation observation, Consumer<Observation> reply) {
        updateWatched(log.state());
        if (watched.contains(observation.key())) {
            route(observation, Optional.of(reply));
        } else {
            reply.accept(observation);
        }
    }

    /** Recovers a failed server at an operator's request. Completes when the recovery has ended. */
    public CompletionStage<RecoveryOutcome> recover(
            InstanceKey failed, Optional<InstanceKey> candidate, boolean skipsHooks) {
        RecoverCommand command = new RecoverCommand(failed, candidate, skipsHooks, new CompletableFuture<>());
        mailbox.execute(() -> router.supervisorOf(failed)
                .ifPresentOrElse(supervisor -> supervisor.recover(command), command::refuseUnknownServer));
        return command.outcome();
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
        if (known.size() < LARGE_FLEET || state.fleet().known().size() <= known.size()) {
            updateWatched(state);
        } else if (!isWatchUpdatePending) {
            isWatchUpdatePending = true;
            mailbox.schedule(WATCH_TIMER, COLLECT_FOR, () -> {
                isWatchUpdatePending = false;
                updateWatched(log.state());
            });
        }
        if (PseudoGtidClusters.areSame(before, state)) {
            router.serverMetadataChanged(state.notes().changedSince(before.notes()));
            router.clusterMetadataChanged(state.clusters().downtimesChangedSince(before.clusters()));
        } else {
            router.allMetadataChanged();
        }
        Set<InstanceKey> changed = ChangedServers.between(before, state);
        if (!changed.isEmpty()) {
            probers.probeNow(changed);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged filters are the same object.
    private void updateWatched(ReplicatedState state) {
        DiscoverySettings filters = options.discovery().get();
        if (state.fleet().known().equals(known) && filters == appliedFilters) {
            return;
        }
        known = state.fleet().known();
        appliedFilters = filters;
        Set<InstanceKey> wanted = proposer.admitted(known);
        if (!wanted.equals(watched)) {
            Set<InstanceKey> removed = new HashSet<>(watched);
            removed.removeAll(wanted);
            watched = wanted;
            probers.watch(watched);
            removed.forEach(router::remove);
        }
    }

    private void runHousekeeping() {
        router.findIdle(cluster -> mailbox.execute(() -> router.retire(cluster)));
        if (!log.leadership().isLeader()) {
            return;
        }
        for (Change change : options.housekeeping().get().due(log.state(), router.observations(), clock.instant())) {
            LOG.info("Housekeeping: {}", change);
            log.propose(change);
        }
    }

    // ---- interrupted recoveries

    /**
     * Signals that this node was elected in the given epoch and has applied the whole log. Interrupted recoveries are
     * resumed only from then on, because until then the node's state may show a finished recovery as running.
     */
    public void caughtUp(long epoch) {
        mailbox.execute(() -> {
            if (log.leadership().epoch() == epoch) {
                caughtUpEpoch = OptionalLong.of(epoch);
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
    private void resume(RecoveryRecord interrupted) {
        InstanceKey failed = interrupted.failure().key();
        boolean areAllProbed = Stream.concat(Stream.of(failed), interrupted.failure().replicas().stream())
                .filter(watched::contains)
                .allMatch(router::hasProbed);
        if (areAllProbed) {
            router.supervisorOf(failed).ifPresent(supervisor -> supervisor.resume(interrupted));
        }
    }
}
