package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Decides which clusters a server appears in, and builds for each cluster a "view": the server's probe restricted to
 * that cluster's channel. A multi-source replica and its own replicas belong to the cluster of its first channel, the
 * "home" cluster. In the clusters of its other channels it appears without replicas. Use only on the supervisors'
 * thread.
 */
final class MultiSourceViews {

    /**
     * A server's sources, which determine its clusters.
     *
     * @param homeSource the source in the server's home cluster
     * @param otherSources the sources of the server's other channels
     * @param hasViewPerCluster whether each cluster gets its own view of the probe instead of the whole probe
     */
    record Sources(Optional<InstanceKey> homeSource, Set<InstanceKey> otherSources, boolean hasViewPerCluster) {}

    private final Supplier<ClusterRegistry> registry;
    private final UnaryOperator<Observation> addErrantGtids;

    /** @param addErrantGtids fills in the errant transactions of a view */
    MultiSourceViews(Supplier<ClusterRegistry> registry, UnaryOperator<Observation> addErrantGtids) {
        this.registry = registry;
        this.addErrantGtids = addErrantGtids;
    }

    Sources sourcesOf(Observation observation) {
        Instance server = observation.instance().orElse(null);
        boolean isPrimary = server != null && isPromotedMultiSourceReplica(server);
        if (server == null || !(isPrimary || ClusterScope.isMultiSource(server))) {
            return new Sources(observation.upstream(), Set.of(), false);
        }
        Optional<InstanceKey> homeSource = isPrimary ? Optional.empty() : observation.upstream();
        Set<InstanceKey> otherSources = ClusterScope.channelsWithSource(server.channels()).stream()
                .map(ReplicationChannel::source)
                .filter(source -> source.isValid() && !homeSource.equals(Optional.of(source)))
                .collect(Collectors.toSet());
        return new Sources(homeSource, otherSources, true);
    }

    /**
     * Whether the server is the recorded primary of one cluster and a recorded replica in other clusters. This is the
     * state of a multi-source replica after its promotion, which leaves its other channels running. Its cluster must
     * not be merged into the clusters of those channels.
     */
    private boolean isPromotedMultiSourceReplica(Instance server) {
        if (server.channels().isEmpty() || server.isGroupSecondary()) {
            return false;
        }
        ClusterRegistry clusters = registry.get();
        ClusterRegistry.Entry ownCluster =
                clusters.findByName(server.key().toString()).orElse(null);
        if (ownCluster == null) {
            return false;
        }
        List<InstanceKey> sources = ClusterScope.channelsWithSource(server.channels()).stream()
                .map(channel -> channel.source().reattached())
                .toList();
        return sources.stream().noneMatch(source -> ownCluster.members().contains(source))
                && sources.stream()
                        .flatMap(source -> clusters.findByMember(source).stream())
                        .anyMatch(otherCluster -> otherCluster.members().contains(server.key()));
    }

    /**
     * The server's views by cluster name, the home cluster first. If several channels lead into the same cluster, the
     * first of them determines the server's source there.
     *
     * @param latestObservations the latest probe of each server
     */
    Map<String, Observation> viewsByCluster(
            Observation observation, ClusterMap clusters, Map<InstanceKey, Observation> latestObservations) {
        Instance fullInstance = observation.instance().orElseThrow();
        String homeCluster = clusters.clusterOf(observation.key()).orElseThrow();
        Map<String, Observation> views = new LinkedHashMap<>();
        if (clusters.sourceOf(observation.key()).isPresent()) {
            views.put(
                    homeCluster,
                    view(
                            observation,
                            fullInstance.channel().orElseThrow(),
                            /* isHome= */ true,
                            clusters,
                            latestObservations));
        } else if (isPromotedMultiSourceReplica(fullInstance)) {
            views.put(
                    homeCluster,
                    observation.withClusterView(
                            ClusterScope.of(List.of(), List.of()).view(fullInstance), true));
        } else {
            views.put(homeCluster, observation.withClusterView(fullInstance, true));
        }
        for (ReplicationChannel channel : ClusterScope.channelsWithSource(fullInstance.channels())) {
            clusters.clusterOf(channel.source())
                    .ifPresent(name -> views.computeIfAbsent(
                            name, n -> view(observation, channel, /* isHome= */ false, clusters, latestObservations)));
        }
        return views;
    }

    private Observation view(
            Observation observation,
            ReplicationChannel channel,
            boolean isHome,
            ClusterMap clusters,
            Map<InstanceKey, Observation> latestObservations) {
        List<Instance> writers = clusters.membersExceptMultiSource(channel.source()).stream()
                .flatMap(
                        key -> Optional.ofNullable(latestObservations.get(key)).flatMap(Observation::instance).stream())
                .toList();
        Instance view =
                ClusterScope.of(List.of(), writers).view(observation.instance().orElseThrow(), channel);
        return addErrantGtids.apply(observation.withClusterView(view, isHome));
    }
}
