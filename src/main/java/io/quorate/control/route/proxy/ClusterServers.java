package io.quorate.control.route.proxy;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.function.Predicate;

/**
 * The servers that a proxy should know, whatever their current role.
 *
 * @param members the servers that may need to get writes or reads
 * @param hasLeft whether another server has certainly left the cluster
 */
public record ClusterServers(List<InstanceKey> members, Predicate<InstanceKey> hasLeft) {

    public ClusterServers {
        members = List.copyOf(members);
    }
}
