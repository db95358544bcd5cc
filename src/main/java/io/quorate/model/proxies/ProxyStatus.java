package io.quorate.model.proxies;

import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of this node's latest check of one proxy for one cluster.
 *
 * @param cluster the cluster's alias
 * @param address the proxy's administrative interface
 * @param state empty if the proxy could not be read
 * @param unreachedServers the cluster's servers to which the proxy could not send connections when it was last read
 * @param problem a sentence that says what is wrong; empty if the condition is {@code OK}
 * @param since when the proxy entered this condition
 */
public record ProxyStatus(
        String name,
        String type,
        String cluster,
        String address,
        Optional<String> writerAddress,
        Condition condition,
        Optional<ProxyState> state,
        List<InstanceKey> unreachedServers,
        Optional<String> problem,
        Instant since,
        Instant checkedAt) {

    /** The lower-case names are part of the HTTP API. */
    public enum Condition {
        /** The proxy sends writes to the primary only. */
        OK,
        /** New writer connections wait for a takeover. */
        HELD,
        /** Writes through the proxy do not reach exactly the primary. */
        MISROUTED,
        /** The proxy cannot be controlled, or the path through it cannot be checked. It is not known to misroute writes. */
        FAILING
    }
}
