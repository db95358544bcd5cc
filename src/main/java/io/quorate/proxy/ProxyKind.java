package io.quorate.proxy;

import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.settings.Values;
import java.time.Duration;
import java.util.List;

/** One supported proxy program. {@code ProxyKinds} lists the implementations. */
public interface ProxyKind {

    /** The value of {@code type} in the configuration key {@code Proxies}. */
    String type();

    /** The fields that this kind accepts besides the common ones. Include {@code password} if it takes one. */
    List<String> optionNames();

    /** Describes each mistake in the definition's address and options, with the remedy. Contacts nothing. */
    List<String> check(ProxyDefinition definition);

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
