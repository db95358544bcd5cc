package io.quorate.health.timeline;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.SuccessorChain;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the current cluster to which a past event belongs. A cluster is named after its primary, so the recovery
 * history has to be followed from a former primary to the current one. Not thread-safe.
 */
final class ClusterLocator {

    private final FleetView view;
    private final RecoveryHistory history;

    /** Caches lookups, which may search all clusters or all recoveries. */
    private final Map<String, Optional<ClusterView>> clustersByAlias = new HashMap<>();

    private final Map<InstanceKey, Optional<ClusterView>> currentClusters = new HashMap<>();

    private boolean dependsOnProbes;

    ClusterLocator(FleetView view) {
        this.view = view;
        this.history = view.state().recoveries();
    }

    /** Whether a probe could change an answer so far, even if no server changes its topology. */
    boolean dependsOnProbes() {
        return dependsOnProbes;
    }

    Optional<ClusterView> ofFailure(FailureSummary failure, Instant at) {
        boolean hasAlias = !failure.clusterAlias().equals(failure.clusterName());
        return (hasAlias ? byAlias(failure.clusterAlias()) : Optional.<ClusterView>empty())
                .or(() -> InstanceKey.parse(failure.clusterName()).flatMap(primary -> ofServer(primary, at)));
    }

    /** Returns the cluster with this alias or ID. */
    Optional<ClusterView> byAlias(String alias) {
        return clustersByAlias.computeIfAbsent(
                alias,
                name -> view.clusterByAlias(name)
                        .or(() -> view.clusterById(name))
                        .map(this::owner));
    }

    /** The cluster that the server belonged to at that time. A replaced primary may be in another cluster by now. */
    Optional<ClusterView> ofServer(InstanceKey server, Instant at) {
        InstanceKey current = server;
        Optional<RecoveryRecord> replacement = nextReplacement(server, at, 0);
        while (replacement.isPresent()) {
            current = replacement.get().successor().orElseThrow();
            replacement = nextReplacement(current, at, replacement.get().id());
        }
        return currentClusters.computeIfAbsent(current, this::currentCluster);
    }

    private Optional<RecoveryRecord> nextReplacement(InstanceKey primary, Instant after, long afterRecoveryId) {
        return history.involving(primary).stream()
                .filter(recovery -> recovery.id() > afterRecoveryId
                        && recovery.kind().replacesPrimary()
                        && recovery.failure().key().equals(primary)
                        && recovery.successor().isPresent()
                        && recovery.ended().filter(end -> !end.isBefore(after)).isPresent())
                .findFirst();
    }

    /** A former primary or a lost replica forms a topology of its own, but still counts as part of its cluster. */
    private ClusterView owner(ClusterView topology) {
        dependsOnProbes |= LeftBehindServers.mayBeDeadGroupMember(topology);
        return LeftBehindServers.owningCluster(view, topology).orElse(topology);
    }

    /** A former primary that was forgotten counts as part of its successor's cluster. */
    private Optional<ClusterView> currentCluster(InstanceKey server) {
        return view.clusterOf(server)
                .map(this::owner)
                .or(() -> history.involving(server).isEmpty()
                        ? Optional.empty()
                        : SuccessorChain.currentSuccessorOf(server, history.recoveries())
                                .flatMap(view::clusterOf));
    }
}
