package io.quorate.base.dns;

import java.security.Security;

/** The JVM's cache of name lookups, which keeps an address for 30 s by default. */
public final class DnsCache {

    private DnsCache() {}

    /**
     * Shortens the cache times, so that address changes of nodes, backends and key-value stores take effect quickly.
     * Call before the first lookup, because the JVM reads these properties only once.
     */
    public static void lowerTtls() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }
}
