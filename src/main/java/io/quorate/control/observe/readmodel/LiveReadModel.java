package io.quorate.control.observe.readmodel;

import io.quorate.consensus.log.GuardedListener;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow.Subscription;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The read model in memory. Published topologies are merged into a new view by the next read, or at once if there is a
 * subscriber. A running node always has a subscriber, so every publication causes a merge. The cost of a merge must
 * therefore depend only on the size of the published cluster, not on the size of the fleet.
 */
public final class LiveReadModel implements ReadModel, ViewPublisher {

    /** A topology and its analysis, as published by a supervisor. */
    record Update(Topology topology, ClusterView.Analysis analysis) {}

    private final ReplicatedLog log;
    private final Supplier<NodeFacts> node;
    private final InstantSource clock;
    private final ProbeSamples probes;
    private final ViewBuilder builder;
    private final CopyOnWriteArrayList<Consumer<FleetEvent>> listeners = new CopyOnWriteArrayList<>();
    private final HistoryEvents historyEvents;
    private final LagHistory lagHistory = new LagHistory();
    private final ProxyStatuses proxies = new ProxyStatuses();
    private final RecentPrimaryFailures primaryFailures =
            new RecentPrimaryFailures(RecoveryHistory.LARGE_OUTAGE_SERVERS);

    /** Guarded by {@code this}. Maps a cluster name to its update, or to empty if the cluster was withdrawn. */
    private final Map<String, Optional<Update>> pendingUpdates = new LinkedHashMap<>();

    private volatile boolean hasPendingUpdates;
    private volatile FleetView currentView;
    private volatile Instant nextLagCleanup = Instant.MIN;

    /**
     * Starts with an empty view.
     *
     * @param node supplies the current value for {@link #node()}
     * @param clock used to determine which downtimes have expired
     */
    public LiveReadModel(
            ReplicatedLog log,
            ClusterNaming naming,
            Supplier<NodeFacts> node,
            ProbeSamples probes,
            InstantSource clock) {
        this.log = log;
        this.node = node;
        this.clock = clock;
        this.probes = probes;
        this.builder = new ViewBuilder(naming);
        this.currentView = ViewBuilder.empty(log.state());
        this.historyEvents = new HistoryEvents(log.state(), this::emit);
        log.onApplied(historyEvents::onStateApplied);
        log.onLeadership(leadership -> emit(new FleetEvent.LeadershipChanged(leadership)));
    }

    @Override
    public ProxyStatuses proxies() {
        return proxies;
    }

    @Override
    public FleetView view() {
        FleetView view = currentView;
        return !hasPendingUpdates && Identity.isSameObject(view.state(), log.state()) ? view : refresh();
    }

    @Override
    public FleetView lookupView() {
        return hasPendingUpdates ? view() : currentView;
    }

    private synchronized FleetView refresh() {
        ReplicatedState state = log.state();
        FleetView nextView = builder.buildNext(currentView, pendingUpdates, state, clock.instant());
        pendingUpdates.clear();
        hasPendingUpdates = false;
        currentView = nextView;
        return nextView;
    }

    @Override
    public void publish(
            Topology topology,
            List<Diagnosis> diagnoses,
            AnalysisChangelog changelog,
            Map<InstanceKey, String> refusals) {
        ClusterView.Analysis analysis = new ClusterView.Analysis(diagnoses, changelog, refusals);
        enqueue(topology.name(), Optional.of(new Update(topology, analysis)));
        lagHistory.record(topology);
        primaryFailures.record(topology);
        if (clock.instant().isAfter(nextLagCleanup)) {
            dropLagOfForgottenServers();
        }
        if (!listeners.isEmpty()) {
            view().cluster(topology.name()).ifPresent(cluster -> emit(new FleetEvent.ClusterChanged(cluster)));
        }
    }

    @Override
    public void removeCluster(String clusterName) {
        enqueue(clusterName, Optional.empty());
        primaryFailures.remove(clusterName);
        dropLagOfForgottenServers();
        emit(new FleetEvent.ClusterRemoved(clusterName));
    }

    /** A server that is moving between two topologies is briefly in neither, but remains known. */
    private void dropLagOfForgottenServers() {
        nextLagCleanup = clock.instant().plusSeconds(LagHistory.STEP_SECONDS);
        FleetView view = view();
        lagHistory.retain(server -> view.serverKeys().contains(server)
                || view.state().fleet().known().contains(server));
    }

    private synchronized void enqueue(String name, Optional<Update> update) {
        pendingUpdates.put(name, update);
        hasPendingUpdates = true;
    }

    @Override
    public synchronized void recoveryBlocked(BlockedRecovery blockedRecovery) {
        currentView = currentView.withBlockedRecovery(blockedRecovery);
    }

    @Override
    public ReplicatedState state() {
        return log.state();
    }

    @Override
    public Leadership leadership() {
        return log.leadership();
    }

    @Override
    public boolean isLargeOutage(Instant now) {
        return primaryFailures.areMany(now) || log.state().recoveries().isLargeOutage(now);
    }

    @Override
    public NodeFacts node() {
        return node.get();
    }

    @Override
    public ProbeSamples probes() {
        return probes;
    }

    @Override
    public LagHistory lagHistory() {
        return lagHistory;
    }

    @Override
    public Subscription subscribe(Consumer<FleetEvent> listener) {
        Consumer<FleetEvent> guardedListener = new GuardedListener<>(listener);
        listeners.add(guardedListener);
        return () -> listeners.remove(guardedListener);
    }

    private void emit(FleetEvent event) {
        listeners.forEach(listener -> listener.accept(event));
    }
}
