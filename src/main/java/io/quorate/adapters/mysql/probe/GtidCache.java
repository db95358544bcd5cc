package io.quorate.adapters.mysql.probe;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSyntaxException;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Parses one server's GTID sets and caches the last set of each kind. Most sets are unchanged between probes, and a set
 * can be tens of kilobytes long. Used by one thread at a time.
 */
final class GtidCache {

    private record CacheEntry(String text, GtidSet set) {}

    private final Map<String, CacheEntry> entries = new HashMap<>();

    /**
     * @param cacheKey the kind of set, such as {@code executed}
     * @return empty if the text is not a valid GTID set
     */
    Optional<GtidSet> parse(String cacheKey, String text) {
        return parse(cacheKey, text, GtidSet::parse);
    }

    /** Like {@link #parse(String, String)}, but always uses MariaDB's format, even for an empty string. */
    Optional<GtidSet> parseMariaDb(String cacheKey, String text) {
        return parse(cacheKey, text, MariaDbGtidSet::parse);
    }

    private Optional<GtidSet> parse(String cacheKey, String text, Function<String, GtidSet> parser) {
        CacheEntry cachedEntry = entries.get(cacheKey);
        if (cachedEntry != null && cachedEntry.text().equals(text)) {
            return Optional.of(cachedEntry.set());
        }
        try {
            GtidSet set = parser.apply(text);
            entries.put(cacheKey, new CacheEntry(text, set));
            return Optional.of(set);
        } catch (GtidSyntaxException e) {
            return Optional.empty();
        }
    }
}
