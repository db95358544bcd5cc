package io.quorate.adapters.mysql.resolve;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a source's own host name by querying that source. This is needed when replicas connect to the source by a name
 * that Quorate does not recognize. Results expire, because names can move to other servers. While a replica is
 * disconnected from its source, the last result is kept. Thread-safe.
 */
public final class SourceIdentifier {

    private static final Logger LOG = LoggerFactory.getLogger(SourceIdentifier.class);
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);
    /** Limits the size of the cache. A real fleet has far fewer aliases than this. */
    private static final int MAX_ENTRIES = 20_000;

    private final OwnKeyReader reader;
    private final InstantSource clock;
    private final Map<InstanceKey, Entry> cache = new ConcurrentHashMap<>();

    /** Connects to an address and returns the key that the server reports for itself. */
    public interface OwnKeyReader {
        InstanceKey readOwnKey(InstanceKey address) throws ServerException;
    }

    private record Entry(InstanceKey ownKey, Instant expiresAt) {}

    public SourceIdentifier(OwnKeyReader reader, InstantSource clock) {
        this.reader = reader;
        this.clock = clock;
    }

    /**
     * The server's own key, or the given key if that cannot be read.
     *
     * @param isConnected whether the replica is connected to the server; if not, the server may be dead and is not
     *     contacted
     */
    InstanceKey identify(InstanceKey sourceKey, boolean isConnected) {
        Instant now = clock.instant();
        Entry cachedEntry = cache.get(sourceKey);
        if (cachedEntry != null && (!isConnected || now.isBefore(cachedEntry.expiresAt()))) {
            return cachedEntry.ownKey();
        }
        return isConnected ? readOwnKey(sourceKey, now) : sourceKey;
    }

    /** Caches a mapping that was found by other means. */
    void remember(InstanceKey sourceKey, InstanceKey ownKey) {
        if (!sourceKey.equals(ownKey)) {
            if (cache.size() >= MAX_ENTRIES) {
                cache.clear();
            }
            cache.put(sourceKey, new Entry(ownKey, clock.instant().plus(TTL)));
        }
    }

    /** Loads a stored mapping as already expired, so that it is checked again once a replica is connected. */
    void restore(InstanceKey sourceKey, InstanceKey ownKey) {
        cache.putIfAbsent(sourceKey, new Entry(ownKey, Instant.MIN));
    }

    private InstanceKey readOwnKey(InstanceKey sourceKey, Instant now) {
        try {
            InstanceKey ownKey = reader.readOwnKey(sourceKey);
            // Also caches a name that maps to itself. Without that entry, every probe of a replica would query the
            // source again, until the source itself is monitored.
            cache.put(sourceKey, new Entry(ownKey, now.plus(TTL)));
            return ownKey;
        } catch (ServerException e) {
            LOG.debug("Cannot read the host name of the replication source {}: {}", sourceKey, e.getMessage());
            return cache.merge(
                            sourceKey,
                            new Entry(sourceKey, now.plus(RETRY_INTERVAL)),
                            (cachedEntry, retryEntry) -> new Entry(cachedEntry.ownKey(), retryEntry.expiresAt()))
                    .ownKey();
        }
    }
}
