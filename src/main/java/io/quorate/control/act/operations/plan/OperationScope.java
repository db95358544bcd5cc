package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The servers that an operation involves. A plan may change only the servers that were locked for it.
 *
 * @param serversToChange the servers to lock and probe before planning
 * @param serversToProbe the servers to probe before planning; always includes the changed servers
 */
public record OperationScope(NavigableSet<InstanceKey> serversToChange, NavigableSet<InstanceKey> serversToProbe) {

    public OperationScope {
        serversToChange = Collections.unmodifiableNavigableSet(new TreeSet<>(serversToChange));
        NavigableSet<InstanceKey> allServers = new TreeSet<>(serversToProbe);
        allServers.addAll(serversToChange);
        serversToProbe = Collections.unmodifiableNavigableSet(allServers);
    }

    public static OperationScope changing(Collection<InstanceKey> keys) {
        return new OperationScope(new TreeSet<>(keys), new TreeSet<>());
    }

    /** Returns a copy that also probes the given servers. Invalid keys are ignored. */
    public OperationScope alsoProbing(Collection<InstanceKey> keys) {
        NavigableSet<InstanceKey> allServers = new TreeSet<>(serversToProbe);
        keys.stream().filter(InstanceKey::isValid).forEach(allServers::add);
        return new OperationScope(serversToChange, allServers);
    }
}
