package io.quorate.control.route.proxy.control;

import io.quorate.model.proxies.ProxyDefinition;
import java.time.Duration;
import java.util.List;

/** The values of {@link io.quorate.config.keys.ProxyKeys}. */
public record ProxySettings(
        List<ProxyDefinition> proxies,
        Duration checkInterval,
        Duration drainLimit,
        Duration timeout,
        Duration maxReplicaLag) {

    public ProxySettings {
        proxies = List.copyOf(proxies);
    }
}
