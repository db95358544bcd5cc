package io.quorate.model.proxies;

import io.quorate.model.InstanceKey;
import java.util.List;

/**
 * Where a proxy sends a cluster's new connections, as the proxy reports it.
 *
 * @param writers the servers that get writes, or will get them when the hold ends
 * @param isHeld whether new writer connections wait because of a hold by Quorate
 */
public record ProxyState(List<InstanceKey> writers, List<InstanceKey> readers, boolean isHeld) {

    public ProxyState {
        writers = writers.stream().sorted().toList();
        readers = readers.stream().sorted().toList();
    }
}
