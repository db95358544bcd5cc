package io.quorate.control.diagnose.supervision;

import io.quorate.control.observe.probing.Probers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps the latest observation of each monitored server, and sends it to the {@link Supervisor} of the server's
 * cluster. Starts a supervisor for each new cluster. A multi-source replica is sent to each of its clusters ({@link
 * MultiSourceViews}). Not thread-safe.
 */
final class ClusterRouter {

    private final Function<String, SupervisedCluster> supervisorFactory;
    private final Probers probers;
    private final MultiSourceViews multiSourceViews;
    private final ClusterMap clusters = new ClusterMap();
    private final Map<InstanceKey, Observation> observations = new HashMap<>();
    private final Map<String, SupervisedCluster> supervisors = new HashMap<>();

    /**
     * Empty clusters whose supervisor has been asked whether it is idle, and has received no work since. Only these
     * supervisors may be stopped.
     */
    private final Set<String> clustersPendingStop = new HashSet<>();

    /** For each server, the clusters whose supervisors receive its observations. */
    private final Map<InstanceKey, List<String>> clustersByServer = new HashMap<>();

    /**
     * The multi-source replicas. Each of their clusters receives a view: the probe result restricted to that cluster.
     */
    private final Set<InstanceKey> multiSourceReplicas = new HashSet<>();

    private final Set<InstanceKey> pingedSources = new HashSet<>();

    /** @param supervisorFactory starts the supervisor of the named cluster */
    ClusterRouter(
            Function<String, SupervisedCluster> supervisorFactory, Probers probers, MultiSourceViews multiSourceViews) {
        this.supervisorFactory = supervisorFactory;
        this.probers = probers;
        this.multiSourceViews = multiSourceViews;
    }

    /** A live view of the latest observation of each server. */
    Map<InstanceKey, Observation> observations() {
        return Collections.unmodifiableMap(observations);
    }

    /**
     * The latest probe of the multi-source replica {@code key}, restricted to the cluster of the server {@code other}.
     * Empty if {@code key} is not a multi-source replica in that cluster.
     */
    Optional<Observation> viewInClusterOf(InstanceKey key, InstanceKey other) {
        return clusters.clusterOf(other)
                .filter(name -> multiSourceReplicas.contains(key))
                .flatMap(name -> Optional.ofNullable(observations.get(key))
                        .map(latest -> multiSourceViews
                                .viewsByCluster(latest, clusters, observations)
                                .get(name)));
    }

    /** Whether this node has probed the server, successfully or not. */
    boolean hasProbed(InstanceKey key) {
        Observation latest = observations.get(key);
        return latest != null && latest.lastChecked().isPresent();
    }

    /** The supervisor of the server's cluster; empty if the server is unknown. */
    Optional<SupervisedCluster> supervisorOf(InstanceKey key) {
        return clusters.clusterOf(key).map(this::supervisorOf);
    }

    void allMetadataChanged() {
        supervisors.values().forEach(SupervisedCluster::metadataChanged);
    }

    void serverMetadataChanged(Set<InstanceKey> keys) {
        keys.stream()
                .flatMap(key -> clustersByServer.getOrDefault(key, List.of()).stream())
                .distinct()
                .forEach(name -> supervisorOf(name).metadataChanged());
    }

    void clusterMetadataChanged(Set<String> clusterNames) {
        clusterNames.stream()
                .flatMap(name -> Optional.ofNullable(supervisors.get(name)).stream())
                .forEach(SupervisedCluster::metadataChanged);
    }

    /** @param onPublished receives the observation once the read model shows it */
    void route(Observation observation, Optional<Consumer<Observation>> onPublished) {
        InstanceKey key = observation.key();
        observations.put(key, observation);
        Optional<InstanceKey> formerSource = clusters.sourceOf(key);
        Set<InstanceKey> formerOtherSources = clusters.otherSourcesOf(key);
        MultiSourceViews.Sources sources = multiSourceViews.sourcesOf(observation);
        if (sources.hasViewPerCluster()) {
            multiSourceReplicas.add(key);
        } else {
            multiSourceReplicas.remove(key);
        }
        Set<InstanceKey> reassignedServers = clusters.setSource(key, sources.homeSource());
        for (InstanceKey other : clusters.setOtherSources(key, sources.otherSources())) {
            sendToSupervisors(other);
        }
        for (InstanceKey other : reassignedServers) {
            if (!other.equals(key)) {
                sendToSupervisors(other);
            }
        }
        sendToSupervisors(key, onPublished);

        formerSource.ifPresent(this::onReplicaMayHaveLeft);
        for (InstanceKey source : formerOtherSources) {
            onReplicaMayHaveLeft(source);
        }
        sources.homeSource().ifPresent(this::updatePinging);
        for (InstanceKey source : sources.otherSources()) {
            updatePinging(source);
        }
    }

    /** The server is no longer monitored. It stays in its cluster while other servers replicate from it. */
    void remove(InstanceKey key) {
        observations.remove(key);
        multiSourceReplicas.remove(key);
        Set<InstanceKey> formerOtherSources = clusters.otherSourcesOf(key);
        Optional<InstanceKey> formerSource = clusters.sourceOf(key);
        Set<InstanceKey> reassignedServers = clusters.remove(key);
        if (clusters.clusterOf(key).isPresent()) {
            sendToSupervisors(key);
        } else {
            removeFromClustersExcept(key, Set.of());
        }
        reassignedServers.forEach(this::sendToSupervisors);
        formerSource.ifPresent(this::onReplicaMayHaveLeft);
        formerOtherSources.forEach(this::onReplicaMayHaveLeft);
    }

    /**
     * @param onIdle called on any thread for each empty cluster that has no work left; must arrange for
     *     {@link #stopSupervisorIfIdle} to be called
     */
    void forEachIdleCluster(Consumer<String> onIdle) {
        Set<String> nonEmptyClusters = new HashSet<>();
        clustersByServer.values().forEach(nonEmptyClusters::addAll);
        supervisors.forEach((name, supervisor) -> {
            if (!nonEmptyClusters.contains(name)) {
                clustersPendingStop.add(name);
                supervisor.ifIdle(() -> onIdle.accept(name));
            }
        });
    }

    /** Stops the supervisor, unless it has received a server in the meantime. */
    void stopSupervisorIfIdle(String name) {
        if (clustersPendingStop.remove(name)) {
            Optional.ofNullable(supervisors.remove(name)).ifPresent(SupervisedCluster::stop);
        }
    }

    /**
     * Called when a replica may have left this source. A source that was never probed is removed from its cluster once
     * it has no replicas.
     */
    private void onReplicaMayHaveLeft(InstanceKey source) {
        if (!observations.containsKey(source) && !clusters.isSource(source)) {
            clusters.remove(source);
            removeFromClustersExcept(source, Set.of());
        }
        updatePinging(source);
    }

    private void sendToSupervisors(InstanceKey key) {
        sendToSupervisors(key, Optional.empty());
    }

    private void sendToSupervisors(InstanceKey key, Optional<Consumer<Observation>> onPublished) {
        String homeCluster = clusters.clusterOf(key).orElseThrow();
        Observation latest = observations.getOrDefault(key, Observation.unprobed(key));
        Map<String, Observation> byCluster = multiSourceReplicas.contains(key)
                ? multiSourceViews.viewsByCluster(latest, clusters, observations)
                : Map.of(homeCluster, latest);
        removeFromClustersExcept(key, byCluster.keySet());
        byCluster.forEach((cluster, view) ->
                supervisorOf(cluster).observe(view, cluster.equals(homeCluster) ? onPublished : Optional.empty()));
    }

    private void removeFromClustersExcept(InstanceKey key, Set<String> currentClusters) {
        List<String> formerClusters = clustersByServer.getOrDefault(key, List.of());
        if (formerClusters.size() == currentClusters.size() && currentClusters.containsAll(formerClusters)) {
            return;
        }
        clustersByServer.compute(key, (k, names) -> currentClusters.isEmpty() ? null : List.copyOf(currentClusters));
        formerClusters.stream()
                .filter(name -> !currentClusters.contains(name))
                .forEach(name -> supervisorOf(name).remove(key));
    }

    private SupervisedCluster supervisorOf(String name) {
        clustersPendingStop.remove(name);
        return supervisors.computeIfAbsent(name, supervisorFactory);
    }

    private void updatePinging(InstanceKey key) {
        boolean isSource = clusters.isSource(key);
        if (isSource ? pingedSources.add(key) : pingedSources.remove(key)) {
            probers.setSource(key, isSource);
        }
    }
}
