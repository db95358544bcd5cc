package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;

/**
 * Chooses how to move a replica. Each operation calls this class twice: with the last known topology, to decide which
 * servers to lock and probe, and again after those probes, to build the plan.
 */
final class MoveMethods {

    private MoveMethods() {}

    static boolean isByGtid(Topology topology, InstanceKey replica, InstanceKey source) {
        Optional<Replica> knownReplica =
                topology.instance(replica).flatMap(i -> Replica.of(i).value());
        Optional<Instance> newSource = topology.instance(source);
        return knownReplica.isPresent()
                && newSource.isPresent()
                && GtidMove.isPossible(knownReplica.get(), newSource.get());
    }

    /** Whether the replica can continue on the target at the same coordinates. */
    static boolean canRepoint(Topology topology, InstanceKey replica, InstanceKey target) {
        return topology.sourceOf(replica).map(Member::key).equals(Optional.of(target))
                || sharesCoordinatesViaBinlogServer(topology, replica, target);
    }

    /** Whether the replica uses binlog coordinates and both servers have Pseudo-GTID entries in their logs. */
    private static boolean isByPseudoGtid(Topology topology, InstanceKey replica, InstanceKey target) {
        Optional<Replica> knownReplica =
                topology.instance(replica).flatMap(i -> Replica.of(i).value());
        Optional<Instance> newSource = topology.instance(target);
        return knownReplica.isPresent()
                && newSource.isPresent()
                && !newSource.get().isBinlogServer()
                && PseudoGtidMove.isPossible(knownReplica.get(), newSource.get());
    }

    /**
     * Returns the operation that performs the move; empty if no safe method is known. The order of preference is a
     * plain repoint, GTID, Pseudo-GTID, and then binlog coordinates if the target is the replica's sibling or
     * grandparent.
     */
    static Optional<Operation> choose(Topology topology, InstanceKey replica, InstanceKey target) {
        if (canRepoint(topology, replica, target)) {
            return Optional.of(new Repoint(replica, Optional.of(target)));
        }
        if (isByGtid(topology, replica, target)) {
            return Optional.of(new MoveByGtid(replica, target));
        }
        if (isByPseudoGtid(topology, replica, target)) {
            return Optional.of(new Match(replica, target));
        }
        Optional<InstanceKey> source = topology.sourceOf(replica).map(Member::key);
        Optional<InstanceKey> sourceOfTarget = topology.sourceOf(target).map(Member::key);
        if (source.isPresent() && source.equals(sourceOfTarget) && !isWritableCoPrimary(topology, target)) {
            return Optional.of(new MoveBelow(replica, target));
        }
        Optional<InstanceKey> grandparent = source.flatMap(topology::sourceOf).map(Member::key);
        return grandparent.equals(Optional.of(target)) ? Optional.of(new MoveUp(replica)) : Optional.empty();
    }

    static OperationScope scope(Topology topology, InstanceKey replica, InstanceKey target) {
        return choose(topology, replica, target)
                .map(operation -> operation.scope(topology))
                .orElseGet(() -> OperationScope.changing(List.of(replica)))
                .alsoProbing(List.of(target));
    }

    /**
     * Whether the replica's source and the target have the same binlog coordinates because one or both are binlog
     * servers. A binlog server relays its source's binary log unchanged.
     */
    private static boolean sharesCoordinatesViaBinlogServer(
            Topology topology, InstanceKey replica, InstanceKey target) {
        Optional<InstanceKey> source = topology.sourceOf(replica).map(Member::key);
        if (source.isEmpty()) {
            return false;
        }
        Optional<InstanceKey> grandparent = topology.sourceOf(source.get()).map(Member::key);
        Optional<InstanceKey> sourceOfTarget = topology.sourceOf(target).map(Member::key);
        boolean isBelowBinlogServer = isBinlogServer(topology, source.get());
        boolean isToBinlogServer = isBinlogServer(topology, target);
        return (isToBinlogServer && source.equals(sourceOfTarget))
                || (isBelowBinlogServer && grandparent.equals(Optional.of(target)))
                || (isBelowBinlogServer
                        && isToBinlogServer
                        && grandparent.isPresent()
                        && grandparent.equals(sourceOfTarget));
    }

    private static boolean isBinlogServer(Topology topology, InstanceKey key) {
        return topology.instance(key).map(Instance::isBinlogServer).orElse(false);
    }

    /** Returns the group's primary if the server is a Group Replication secondary. */
    static Optional<InstanceKey> groupPrimary(PlanContext planContext, InstanceKey key) {
        return planContext
                .topology()
                .instance(key)
                .filter(Instance::isGroupSecondary)
                .flatMap(Instance::upstream);
    }

    private static boolean isWritableCoPrimary(Topology topology, InstanceKey key) {
        return topology.member(key)
                .filter(Member::isCoPrimary)
                .flatMap(Member::instance)
                .map(i -> !i.isReadOnly())
                .orElse(false);
    }
}
