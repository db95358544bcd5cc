package io.quorate.config.keys;

import io.quorate.model.proxies.ProxyDefinition;
import java.util.Map;

/** Keys for the proxies that Quorate controls. */
public final class ProxyKeys {

    static final Area AREA = new Area("Proxies");

    public static final Key<Map<String, ProxyDefinition>> PROXIES = AREA.proxies("Proxies")
            .from(Origin.QUORATE)
            .doc("The [proxies](recovery/proxies.md) that Quorate points at each cluster's primary and replicas, by"
                    + " name.");
    public static final Key<Integer> CHECK_MILLISECONDS = AREA.nonNegativeInteger("ProxyCheckMilliseconds", 1000)
            .between(100, 60_000)
            .from(Origin.QUORATE)
            .doc("How often each proxy is checked and, if necessary, corrected. Takeovers and failovers do not wait"
                    + " for a check.");
    public static final Key<Integer> DRAIN_MILLISECONDS = AREA.nonNegativeInteger("ProxyDrainMilliseconds", 1000)
            .between(0, 20_000)
            .from(Origin.QUORATE)
            .doc("How long a takeover lets open connections through a proxy finish before it closes them. New"
                    + " connections wait meanwhile.");
    public static final Key<Integer> TIMEOUT_MILLISECONDS = AREA.nonNegativeInteger("ProxyTimeoutMilliseconds", 2000)
            .between(100, 60_000)
            .from(Origin.QUORATE)
            .doc("How long a proxy may take to answer a command.");
    public static final Key<Integer> REPLICA_LAG_SECONDS = AREA.nonNegativeInteger("ProxyReplicaLagSeconds", 10)
            .from(Origin.QUORATE)
            .doc("A replica that lags by more than this gets no new connections from a proxy.");

    private ProxyKeys() {}
}
