package io.quorate.control.observe.readmodel;

import io.quorate.model.proxies.ProxyStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** This node's latest check of each proxy. Thread-safe. */
public final class ProxyStatuses {

    private record Id(String cluster, String proxy) {}

    private final ConcurrentNavigableMap<Id, ProxyStatus> byId =
            new ConcurrentSkipListMap<>(Comparator.comparing(Id::cluster).thenComparing(Id::proxy));

    /** Sorted by cluster alias, and then by name. */
    public List<ProxyStatus> all() {
        return List.copyOf(byId.values());
    }

    /** Sorted by name. */
    public List<ProxyStatus> ofCluster(String alias) {
        return byId.tailMap(new Id(alias, "")).entrySet().stream()
                .takeWhile(entry -> entry.getKey().cluster().equals(alias))
                .map(Map.Entry::getValue)
                .toList();
    }

    public void put(ProxyStatus status) {
        byId.put(new Id(status.cluster(), status.name()), status);
    }

    /** Does nothing if a later check has replaced the status. */
    public void remove(ProxyStatus status) {
        byId.remove(new Id(status.cluster(), status.name()), status);
    }
}
