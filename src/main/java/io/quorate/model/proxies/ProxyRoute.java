package io.quorate.model.proxies;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/**
 * Where a proxy should send new connections.
 *
 * @param primary empty if no server may get writes
 * @param readers the usable replicas, or the primary if no replica is usable
 */
public record ProxyRoute(Optional<InstanceKey> primary, List<InstanceKey> readers) {

    public ProxyRoute {
        readers = readers.stream().distinct().sorted().toList();
    }
}
