package io.quorate.control.observe.readmodel;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.List;
import java.util.Optional;

/**
 * A former primary or lost replica that is reachable again, but cannot rejoin because it has transactions that the
 * current primary never had. Quarantine is not stored but computed from each view, so it ends automatically once
 * the server no longer has errant transactions.
 *
 * @param currentPrimary the server that replaced this former primary or, for a lost replica, its failed source
 * @param errantGtids the transactions that the current primary lacks, as of the two servers' last probes
 * @param isReadOnly whether the server is read-only, so that it gains no further errant transactions
 */
public record QuarantinedServer(
        InstanceKey key, InstanceKey currentPrimary, GtidSet errantGtids, boolean isReadOnly, String recoveryUid) {

    /** All quarantined servers, sorted by key. */
    public static List<QuarantinedServer> of(FleetView view) {
        return view.state().recoveries().serverStatuses().all().stream()
                .filter(status -> status.isLeftBehind() || status.state() == ServerStatus.State.RELEASED)
                .filter(status -> view.clusterOf(status.key())
                        .filter(cluster ->
                                cluster.topology().isAncestor(status.key(), status.primary()) && !status.isFenced())
                        .isEmpty())
                .flatMap(status -> evaluate(view, status).stream())
                .toList();
    }

    private static Optional<QuarantinedServer> evaluate(FleetView view, ServerStatus status) {
        InstanceKey key = status.key();
        InstanceKey currentPrimary = status.primary();
        Optional<Instance> returnedServer = view.member(key)
                .filter(Member::isLastCheckValid)
                .flatMap(Member::instance)
                .filter(instance -> instance.channel()
                        .filter(ReplicationChannel::isReplicating)
                        .isEmpty());
        Optional<Instance> successor = view.member(currentPrimary).flatMap(Member::instance);
        Optional<GtidSet> successorExecuted = successor.flatMap(Instance::executedGtids);
        Optional<GtidSet> reusedGtids = view.member(key)
                .flatMap(member -> successor.flatMap(successorInstance -> LostTransactions.gtidsReusedByFormerPrimary(
                        member, successorInstance, view.state().recoveries().failoverStart(status))));
        return returnedServer.flatMap(instance -> instance.executedGtids()
                .flatMap(executed ->
                        successorExecuted.map(successorGtids -> UnreplicatedTransactions.of(executed, successorGtids)))
                .map(errantGtids -> reusedGtids.map(errantGtids::union).orElse(errantGtids))
                .filter(errantGtids -> !errantGtids.isEmpty())
                .map(errantGtids -> new QuarantinedServer(
                        key, currentPrimary, errantGtids, instance.isReadOnly(), status.recoveryUid())));
    }
}
