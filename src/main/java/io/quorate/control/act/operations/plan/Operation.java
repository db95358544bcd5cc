package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;

/**
 * An operator's request. Each implementation is a small record that holds the arguments and builds the plan. Locking,
 * probing, execution and reporting are shared by all operations.
 */
public interface Operation {

    /** The name in the audit log, such as {@code relocate-below}. */
    String name();

    /** A description such as "relocate db2:3306 below db3:3306". */
    String describe();

    /**
     * The servers named in the request, starting with the subject of the operation. The topology passed to the planner
     * contains the clusters of all these servers.
     */
    List<InstanceKey> namedServers();

    /**
     * The servers to lock and to probe before planning.
     *
     * @param knownTopology the last observed topology, which may be seconds old
     */
    default OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(namedServers());
    }

    /**
     * If this operation attaches the root of one cluster to another cluster, returns that root server.
     */
    default Optional<InstanceKey> joiningServer() {
        return Optional.empty();
    }

    /** If this operation reattaches a server that a recovery left out of its cluster, returns that server. */
    default Optional<InstanceKey> rejoiningServer() {
        return Optional.empty();
    }

    /** Returns the replica, if any, that this operation swaps with its source. */
    default Optional<InstanceKey> promotedReplica() {
        return Optional.empty();
    }

    /**
     * Whether an operator may run this operation on a server that is in maintenance. An operation that returns true
     * must not change any server's source.
     */
    default boolean isAllowedInMaintenance() {
        return false;
    }

    /** Whether the operator has ordered a server to become writable, whatever its state. */
    default boolean isOrderToMakeWritable() {
        return false;
    }

    /** Returns a plan or a refusal. Must be a pure function of the context. */
    PlanningResult plan(PlanContext planContext);
}
