package io.quorate.adapters.mysql.resolve;

import io.quorate.adapters.mysql.MySqlSettings;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Maps each host name to one canonical name, so that a server reported under several names appears only once. Names are
 * resolved according to {@code HostnameResolveMethod}. In addition, if a server reports a different name than
 * the one used to connect to it, the reported name becomes the canonical name. Results are cached for
 * {@code ExpiryHostnameResolvesMinutes}.
 *
 * <p>A cache miss blocks for up to the DNS timeout. Thread-safe.
 */
public final class HostnameResolver {

    private static final String DETACHED_PREFIX = "//";
    /** How long lookups are skipped after a DNS timeout. */
    private static final Duration TIMEOUT_BACKOFF = Duration.ofSeconds(10);

    private volatile MySqlSettings.NameResolution settings;
    private final NameService nameService;
    private final InstantSource clock;
    private final ResolveCache cache;
    private volatile Instant backoffUntil = Instant.MIN;

    public HostnameResolver(MySqlSettings.NameResolution settings, NameService nameService, InstantSource clock) {
        this.settings = settings;
        this.nameService = nameService;
        this.clock = clock;
        this.cache = new ResolveCache(settings.expiry());
    }

    /** Applies to later lookups; cached names stay until they expire. */
    public void configure(MySqlSettings.NameResolution newSettings) {
        settings = newSettings;
        cache.setExpiryForNewEntries(newSettings.expiry());
    }

    /**
     * Returns the canonical name, or the given name if it cannot be resolved. Detached names ({@code //host}) are
     * returned unchanged.
     */
    public String resolve(String host) {
        return resolveWithoutBlocking(host).orElseGet(() -> lookUp(host.trim(), clock.instant()));
    }

    /** Whether the two names are equal or have an address in common. Blocks for the DNS lookups. */
    boolean isSameHost(String first, String second) {
        try {
            return first.equalsIgnoreCase(second)
                    || !Collections.disjoint(
                            nameService.addresses(first, settings.dnsTimeout()),
                            nameService.addresses(second, settings.dnsTimeout()));
        } catch (IOException unresolved) {
            return false;
        }
    }

    /** Like {@link #resolve}, but returns empty if a DNS lookup would be needed. */
    public Optional<String> resolveWithoutBlocking(String host) {
        String name = host.trim();
        if (name.isEmpty() || name.indexOf(',') >= 0 || name.equals("_") || name.startsWith(DETACHED_PREFIX)) {
            return Optional.of(name);
        }
        Instant now = clock.instant();
        Optional<String> cached = cache.get(name, now);
        return switch (settings.resolve()) {
            case NONE, DEFAULT -> cached.or(() -> Optional.of(lookUp(name, now)));
            case CNAME, ADDR, IP -> cached;
        };
    }

    private String lookUp(String name, Instant now) {
        if (now.isBefore(backoffUntil)) {
            return name;
        }
        try {
            String resolvedName = switch (settings.resolve()) {
                case NONE, DEFAULT -> name;
                case CNAME -> SystemNameService.isLiteral(name) ? name : canonicalName(name);
                case ADDR -> canonicalName(name);
                case IP -> nameService.preferredAddress(name, settings.dnsTimeout());
            };
            if (isRejected(resolvedName)) {
                return name;
            }
            cache.put(name, resolvedName, now);
            return resolvedName;
        } catch (SocketTimeoutException e) {
            // Skip lookups for a while. One probe may resolve many names, and should wait for at most one timeout.
            backoffUntil = clock.instant().plus(TIMEOUT_BACKOFF);
            return name;
        } catch (IOException e) {
            cache.putUnresolved(name, now);
            return name;
        }
    }

    /**
     * The canonical name in DNS. Without a PTR record the system's resolver returns the IP address; the given name is
     * kept in that case.
     */
    private String canonicalName(String name) throws IOException {
        String canonical = nameService.canonicalName(name, settings.dnsTimeout());
        return SystemNameService.isLiteral(canonical) ? name : canonical;
    }

    /** Records that the server reached by one name reports another name for itself. */
    public void recordOwnName(String connectedName, String ownName) {
        if (!connectedName.equals(ownName) && !connectedName.isEmpty() && !ownName.isEmpty()) {
            cache.put(connectedName, ownName, clock.instant());
        }
    }

    /** Clears the cache. */
    public void reset() {
        cache.clear();
    }

    /** When the name's cache entry expires; empty if it has none. */
    public Optional<Instant> expiry(String name) {
        return cache.expiresAt(name);
    }

    /** The unexpired cache entries. */
    public SortedMap<String, String> cachedNames() {
        return cache.unexpiredEntries(clock.instant());
    }

    private boolean isRejected(String resolvedName) {
        return settings.rejectPattern()
                .map(pattern -> pattern.isFoundIn(resolvedName))
                .orElse(false);
    }
}
