package io.quorate.control.observe.readmodel;

import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge.Scope;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The recorded recoveries of one cluster, including those under its former names. Former names matter because a cluster
 * is named after its primary, so every failover is recorded under a name that the cluster no longer has.
 */
public final class ClusterRecoveries {

    private final Set<String> currentNames;
    private final Map<String, Long> lastRecoveryIdByFormerName;
    private final List<RecoveryRecord> recoveries;

    private ClusterRecoveries(
            Set<String> currentNames, Map<String, Long> lastRecoveryIdByFormerName, List<RecoveryRecord> recoveries) {
        this.currentNames = currentNames;
        this.lastRecoveryIdByFormerName = lastRecoveryIdByFormerName;
        this.recoveries = recoveries;
    }

    /**
     * Selects the cluster's recoveries, using the history to find its former names.
     *
     * @param recoveries the whole recovery history, of all clusters
     */
    public static ClusterRecoveries of(Topology cluster, String alias, List<RecoveryRecord> recoveries) {
        Map<String, Long> lastRecoveryIdByFormerName = new HashMap<>();
        recoveries.stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .filter(recovery -> SuccessorChain.currentSuccessorAfter(recovery, recoveries)
                        .flatMap(cluster::member)
                        .isPresent())
                .forEach(recovery ->
                        lastRecoveryIdByFormerName.merge(recovery.failure().clusterName(), recovery.id(), Math::max));
        Set<String> currentNames = new TreeSet<>(List.of(cluster.name()));
        if (!alias.isEmpty()) {
            currentNames.add(alias);
        }
        return new ClusterRecoveries(currentNames, lastRecoveryIdByFormerName, recoveries);
    }

    /** Whether the recovery or failure detection with this ID belongs to this cluster. */
    public boolean includes(long id, FailureSummary failure) {
        // A former name counts only up to the failover that ended it. Later records under that name belong to another
        // cluster, such as the old primary when it returns as a standalone server.
        return hasCurrentName(failure) || id <= lastRecoveryIdByFormerName.getOrDefault(failure.clusterName(), 0L);
    }

    private boolean hasCurrentName(FailureSummary failure) {
        return currentNames.contains(failure.clusterName()) || currentNames.contains(failure.clusterAlias());
    }

    /** Selects the finished recoveries that must be acknowledged so that they do not block a new recovery. */
    private List<Scope> unacknowledgedScopes() {
        List<Scope> scopes = new ArrayList<>();
        currentNames.forEach(name -> scopes.add(new Scope(Scope.Kind.CLUSTER, name)));
        recoveries.stream()
                .filter(recovery ->
                        !recovery.isRunning() && recovery.acknowledgement().isEmpty())
                .filter(recovery -> includes(recovery.id(), recovery.failure()) && !hasCurrentName(recovery.failure()))
                .forEach(recovery -> scopes.add(new Scope(Scope.Kind.UID, recovery.uid())));
        return scopes;
    }

    /**
     * The scopes (selectors of recoveries) to acknowledge for the named cluster; empty if the name is unknown. A
     * cluster may no longer exist after its failover, so the name or alias that it had at that time is accepted too.
     *
     * @param currentCluster the cluster to which the name resolves now
     */
    public static List<Scope> scopesToAcknowledge(
            String name, Optional<ClusterView> currentCluster, List<RecoveryRecord> recoveries) {
        if (currentCluster.isPresent()) {
            ClusterView cluster = currentCluster.get();
            return of(cluster.topology(), cluster.alias(), recoveries).unacknowledgedScopes();
        }
        boolean isInHistory = recoveries.stream()
                .map(RecoveryRecord::failure)
                .anyMatch(failure -> failure.clusterName().equals(name)
                        || failure.clusterAlias().equals(name));
        return isInHistory ? List.of(new Scope(Scope.Kind.CLUSTER, name)) : List.of();
    }

    /** The scopes to acknowledge for one server: recoveries in which it failed, and those that promoted it. */
    public static List<Scope> scopesToAcknowledge(InstanceKey server, List<RecoveryRecord> recoveries) {
        List<Scope> scopes = new ArrayList<>(List.of(new Scope(Scope.Kind.INSTANCE, server.toString())));
        recoveries.stream()
                .filter(recovery ->
                        !recovery.isRunning() && recovery.acknowledgement().isEmpty())
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().equals(Optional.of(server)))
                .forEach(recovery -> scopes.add(new Scope(Scope.Kind.UID, recovery.uid())));
        return scopes;
    }
}
