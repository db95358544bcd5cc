package io.quorate.readmodel;

import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.statemachine.RecoveryChange.Acknowledge.Scope;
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

    private final Set<String> names;
    private final Map<String, Long> formerNames;
    private final List<RecoveryRecord> recoveries;

    private ClusterRecoveries(Set<String> names, Map<String, Long> formerNames, List<RecoveryRecord> recoveries) {
        this.names = names;
        this.formerNames = formerNames;
        this.recoveries = recoveries;
    }

    /**
     * Finds the cluster's former names.
     *
     * @param recoveries the whole recovery history, of all clusters
     */
    public static ClusterRecoveries of(Topology cluster, String alias, List<RecoveryRecord> recoveries) {
        Map<String, Long> formerNames = new HashMap<>();
        recoveries.stream()
                .filter(r -> r.kind().replacesPrimary())
                .filter(r -> SuccessorChain.since(r, recoveries)
                        .flatMap(cluster::member)
                        .isPresent())
                .forEach(r -> formerNames.merge(r.failure().clusterName(), r.id(), Math::max));
        Set<String> names = new TreeSet<>(List.of(cluster.name()));
        if (!alias.isEmpty()) {
            names.add(alias);
        }
        return new ClusterRecoveries(names, formerNames, recoveries);
    }

    /** Whether the recovery or detection with this ID concerned this cluster. */
    public boolean includes(long id, FailureSummary failure) {
        // A former name counts only up to the failover that ended it. Later records under that name belong to another
        // cluster, such as the replaced server on its own.
        return hasCurrentName(failure) || id <= formerNames.getOrDefault(failure.clusterName(), 0L);
    }

    private boolean hasCurrentName(FailureSummary failure) {
        return names.contains(failure.clusterName()) || names.contains(failure.clusterAlias());
    }

    /** The scopes to acknowledge so that no finished recovery of this cluster blocks a new one. */
    private List<Scope> unacknowledgedScopes() {
        List<Scope> scopes = new ArrayList<>();
        names.forEach(name -> scopes.add(new Scope(Scope.Kind.CLUSTER, name)));
        recoveries.stream()
                .filter(r -> !r.isRunning() && r.acknowledgement().isEmpty())
                .filter(r -> includes(r.id(), r.failure()) && !hasCurrentName(r.failure()))
                .forEach(r -> scopes.add(new Scope(Scope.Kind.UID, r.uid())));
        return scopes;
    }

    /**
     * The scopes to acknowledge for the named cluster; empty if the name is unknown. A cluster may no longer exist
     * after its failover, so its name or alias at that time is accepted too.
     *
     * @param current the cluster to which the name resolves now
     */
    public static List<Scope> toAcknowledge(
            String name, Optional<ClusterView> current, List<RecoveryRecord> recoveries) {
        if (current.isPresent()) {
            ClusterView cluster = current.get();
            return of(cluster.topology(), cluster.alias(), recoveries).unacknowledgedScopes();
        }
        boolean isRemembered = recoveries.stream()
                .map(RecoveryRecord::failure)
                .anyMatch(f -> f.clusterName().equals(name) || f.clusterAlias().equals(name));
        return isRemembered ? List.of(new Scope(Scope.Kind.CLUSTER, name)) : List.of();
    }

    /** The scopes to acknowledge for one server: the recoveries from its failures, and those that promoted it. */
    public static List<Scope> toAcknowledge(InstanceKey server, List<RecoveryRecord> recoveries) {
        List<Scope> scopes = new ArrayList<>(List.of(new Scope(Scope.Kind.INSTANCE, server.toString())));
        recoveries.stream()
                .filter(r -> !r.isRunning() && r.acknowledgement().isEmpty())
                .filter(r -> r.kind().replacesPrimary() && r.successor().equals(Optional.of(server)))
                .forEach(r -> scopes.add(new Scope(Scope.Kind.UID, r.uid())));
        return scopes;
    }
}
