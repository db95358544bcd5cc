package io.quorate.control.act.operations.run;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.move.Compatibility;
import io.quorate.model.ChannelSetup;
import io.quorate.model.ClusterScope;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Gives the planner of one operation what the replicated state knows about its servers.
 *
 * @param leavingServers see {@link PlanContext#leavingServers}
 */
record PlanContexts(Operation operation, Set<InstanceKey> leavingServers, OperationServices services) {

    /** The clusters of the servers that the operation names, as last probed. */
    Topology knownTopology() {
        return Compatibility.merge(ClusterScope.clustersOf(operation.namedServers(), services.view()::clusterOf));
    }

    PlanContext of(Topology topology, Optional<ChannelSetup> ownChannel) {
        RecoveryHistory history = services.log().state().recoveries();
        Optional<ServerStatus> status = operation.rejoiningServer().flatMap(history.serverStatuses()::of);
        return new PlanContext(
                topology,
                services.policy(),
                services.tasks().instant(),
                services.equivalences(),
                status.filter(found -> found.has(ServerStatus.Flag.OFFLINE_MODE)).map(ServerStatus::key).stream()
                        .collect(Collectors.toSet()),
                status.flatMap(history::failoverStart),
                ownChannel,
                leavingServers);
    }
}
