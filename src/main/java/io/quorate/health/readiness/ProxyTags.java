package io.quorate.health.readiness;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ProxyStatuses;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReservedTags;
import io.quorate.model.proxies.ProxyStatus;
import java.util.ArrayList;
import java.util.Collection;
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

    List<MetadataChange> changes(Collection<ClusterView> clusters, ProxyStatuses statuses) {
        List<MetadataChange> changes = new ArrayList<>();
        Map<InstanceKey, Integer> counts = new HashMap<>();
        for (ClusterView cluster : clusters) {
            List<ProxyStatus> proxies = statuses.ofCluster(cluster.alias());
            for (Member member : cluster.topology().members()) {
                String stored = member.annotations().tags().getOrDefault(ReservedTags.UNREACHED_BY_PROXY_TAG, "");
                if (stored.isEmpty() && proxies.isEmpty()) {
                    continue;
                }
                String wanted = String.join(",", proxiesThatLack(member.key(), stored, proxies, counts));
                if (!wanted.equals(stored)) {
                    changes.add(
                            wanted.isEmpty()
                                    ? new MetadataChange.DeleteTag(member.key(), ReservedTags.UNREACHED_BY_PROXY_TAG)
                                    : new MetadataChange.PutTag(
                                            member.key(), ReservedTags.UNREACHED_BY_PROXY_TAG, wanted));
                }
            }
        }
        checksWithoutStatus = counts;
        return changes;
    }

    /** A proxy that does not answer keeps its last result. */
    private SortedSet<String> proxiesThatLack(
            InstanceKey server, String stored, List<ProxyStatus> proxies, Map<InstanceKey, Integer> counts) {
        SortedSet<String> names = new TreeSet<>(stored.isEmpty() ? List.of() : List.of(stored.split(",", -1)));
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
