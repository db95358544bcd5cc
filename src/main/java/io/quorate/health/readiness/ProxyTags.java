package io.quorate.health.readiness;

import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ProxyStatuses;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.UnreachedByProxy;
import io.quorate.model.proxies.ProxyStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Tags the servers that a proxy cannot reach, so that every node's plans know of them. Not thread-safe. */
final class ProxyTags {

    /** A proxy without a status has been removed, unless this node has just started. */
    private static final int CHECKS_WITHOUT_STATUS = 10;

    private Map<InstanceKey, Integer> checksWithoutStatus = Map.of();

    List<RecordChange> changes(Collection<ClusterView> clusters, ProxyStatuses statuses) {
        List<RecordChange> changes = new ArrayList<>();
        Map<InstanceKey, Integer> counts = new HashMap<>();
        for (ClusterView cluster : clusters) {
            List<ProxyStatus> proxies = statuses.ofCluster(cluster.alias());
            for (Member member : cluster.topology().members()) {
                SortedSet<String> stored = member.record()
                        .get(UnreachedByProxy.class)
                        .map(UnreachedByProxy::proxies)
                        .orElseGet(Collections::emptySortedSet);
                if (stored.isEmpty() && proxies.isEmpty()) {
                    continue;
                }
                SortedSet<String> wanted = proxiesThatLack(member.key(), stored, proxies, counts);
                if (!wanted.equals(stored)) {
                    changes.add(
                            wanted.isEmpty()
                                    ? new RemoveEntry(member.key(), new UnreachedByProxy(stored))
                                    : RecordChange.put(member, new UnreachedByProxy(wanted)));
                }
            }
        }
        checksWithoutStatus = counts;
        return changes;
    }

    /** A proxy that does not answer keeps its last result. */
    private SortedSet<String> proxiesThatLack(
            InstanceKey server, SortedSet<String> stored, List<ProxyStatus> proxies, Map<InstanceKey, Integer> counts) {
        SortedSet<String> names = new TreeSet<>(stored);
        List<String> known = proxies.stream().map(ProxyStatus::name).toList();
        if (!known.containsAll(names)) {
            int count = checksWithoutStatus.getOrDefault(server, 0) + 1;
            counts.put(server, count);
            if (count > CHECKS_WITHOUT_STATUS) {
                names.retainAll(known);
            }
        }
        for (ProxyStatus proxy : proxies) {
            if (proxy.unreachedServers().contains(server)) {
                names.add(proxy.name());
            } else if (proxy.state().isPresent()) {
                names.remove(proxy.name());
            }
        }
        return names;
    }
}
