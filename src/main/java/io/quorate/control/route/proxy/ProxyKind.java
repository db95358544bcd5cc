package io.quorate.control.route.proxy;

import io.quorate.config.ProxySyntax;
import io.quorate.config.keys.Values;
import io.quorate.model.proxies.ProxyDefinition;
import java.time.Duration;
import java.util.List;

/** One supported proxy program. {@code ProxyKinds} lists the implementations. */
public interface ProxyKind extends ProxySyntax {

    /** The proxies that this kind's own configuration keys describe. */
    default List<ProxyDefinition> fromOwnKeys(Values values) {
        return List.of();
    }

    /**
     * Does not contact the proxy.
     *
     * @param clusterAlias untrusted text
     * @param timeout the limit for connecting and for each command
     */
    Proxy open(ProxyDefinition definition, String clusterAlias, Duration timeout);
}
