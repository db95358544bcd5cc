package io.quorate.control.act.reconcile.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.Optional;

/** Finds a server's cluster as this node last analysed it. */
public interface ClusterLookup {

    Optional<Topology> topologyOf(InstanceKey server);

    /** The alias of the server's cluster; an empty string if the cluster is unknown. */
    default String aliasOf(InstanceKey server) {
        return "";
    }
}
