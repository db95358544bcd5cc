package io.quorate.control.observe.readmodel;

import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge.Scope;
import io.quorate.model.DetectionRecord;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The recorded recoveries of one cluster, including those under its former names. Former names matter because a cluster
 * is named after its primary, so every failover is recorded under a name that the cluster no longer has.
 */
public final class ClusterRecoveries {

    private final Set<String> currentNames;
    private final Map<String, RecoveryRecord> lastByFormerName;
    private final List<RecoveryRecord> recoveries;

    private ClusterRecoveries(
            Set<String> currentNames, Map<String, RecoveryRecord> lastByFormerName, List<RecoveryRecord> recoveries) {
        this.currentNames = currentNames;
        this.lastByFormerName = lastByFormerName;
        this.recoveries = recoveries;
    }

    /**
     * Selects the cluster's recoveries, using the history to find its former names.
     *
     * @param recoveries the whole recovery history, of all clusters
     */
    public static ClusterRecoveries of(Topology cluster, String alias, List<RecoveryRecord> recoveries) {
        Map<String, RecoveryRecord> lastByFormerName = new HashMap<>();
        recoveries.stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .filter(recovery -> SuccessorChain.currentSuccessorAfter(recovery, recoveries)
                        .flatMap(cluster::member)
                        .isPresent())
                .sorted(Comparator.comparingLong(RecoveryRecord::id))
                .forEach(recovery -> lastByFormerName.put(recovery.failure().clusterName(), recovery));
        Set<String> currentNames = new TreeSet<>(List.of(cluster.name()));
        if (!alias.isEmpty()) {
            currentNames.add(alias);
        }
        return new ClusterRecoveries(currentNames, lastByFormerName, recoveries);
    }

    public boolean includes(RecoveryRecord recovery) {
        return includes(recovery.failure(), last -> recovery.id() <= last.id());
    }

    public boolean includes(DetectionRecord detection) {
        return includes(
                detection.failure(),
                last -> last.ended().filter(detection.startedAt()::isAfter).isEmpty());
    }

    /** A former name counts only up to the failover that ended it. The old primary may return as another cluster of that name. */
    private boolean includes(FailureSummary failure, Predicate<RecoveryRecord> isNoLaterThan) {
        RecoveryRecord last = lastByFormerName.get(failure.clusterName());
        return hasCurrentName(failure) || (last != null && isNoLaterThan.test(last));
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
                .filter(recovery -> includes(recovery) && !hasCurrentName(recovery.failure()))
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
