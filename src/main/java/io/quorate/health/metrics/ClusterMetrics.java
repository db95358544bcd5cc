package io.quorate.health.metrics;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Values of one cluster that both Prometheus and JMX show. */
public record ClusterMetrics(ClusterView cluster) {

    /**
     * Returns the clusters for which metrics are reported. The view also lists former primaries and lost replicas as
     * clusters of their own; those entries are left out.
     */
    public static List<ClusterView> clusters(FleetView view) {
        return LeftBehindServers.clusters(view);
    }

    /** Former primaries, lost replicas and the servers below them, by the name of the cluster that they belong to. */
    public static Map<String, List<Member>> leftBehindServersByCluster(FleetView view) {
        Map<String, List<Member>> servers = new HashMap<>();
        for (ClusterView listedCluster : view.clusters()) {
            LeftBehindServers.owningCluster(view, listedCluster)
                    .ifPresent(owningCluster -> listedCluster.topology().members().stream()
                            .filter(member -> owningCluster.member(member.key()).isEmpty())
                            .forEach(servers.computeIfAbsent(owningCluster.name(), name -> new ArrayList<>())::add));
        }
        return servers;
    }

    /** Empty for an unreachable server, whose last known lag is out of date. */
    public static Optional<Long> lagSeconds(Member member) {
        return (member.isLastCheckValid() && member.isReplica()) ? member.lag().seconds() : Optional.empty();
    }

    /** The highest lag of any replica that is not downtimed, after subtracting the replica's configured delay. */
    public Optional<Long> maxLagSeconds(Instant now) {
        return cluster.topology().members().stream()
                .filter(member -> !member.isDowntimedAt(now))
                .flatMap(member -> lagSeconds(member)
                        .map(lag -> Math.max(
                                0,
                                lag
                                        - member.instance()
                                                .orElseThrow()
                                                .configuredDelay()
                                                .toSeconds()))
                        .stream())
                .max(Long::compare);
    }

    /** The recoveries grouped by cluster name, oldest first. */
    public static Map<String, List<RecoveryRecord>> recoveriesByCluster(FleetView view) {
        return view.state().recoveries().recoveries().stream()
                .collect(Collectors.groupingBy(recovery -> view.clusterByAlias(
                                recovery.failure().clusterAlias())
                        .or(() -> view.clusterOf(
                                recovery.successor().orElse(recovery.failure().key())))
                        .map(ClusterView::name)
                        .orElse("")));
    }

    public static boolean hasSucceeded(RecoveryRecord recovery) {
        return recovery.result().filter(RecoveryRecord.Result::isSuccessful).isPresent();
    }
}
