package io.quorate.adapters.mysql.resolve;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Caches resolved host names until they expire. The caller supplies the current time. Thread-safe. */
final class ResolveCache {

    /** A failed lookup is retried after this time. */
    private static final Duration FAILURE_EXPIRY = Duration.ofMinutes(1);

    /** At this size, expired entries are removed. If the cache is still full, it is cleared. */
    static final int MAX_ENTRIES = 20_000;

    private volatile Duration expiry;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    private record Entry(String resolvedName, Instant expiresAt) {}

    ResolveCache(Duration expiry) {
        this.expiry = expiry;
    }

    void setExpiryForNewEntries(Duration newExpiry) {
        expiry = newExpiry;
    }

    Optional<String> get(String name, Instant now) {
        Entry entry = entries.get(name);
        if (entry == null) {
            return Optional.empty();
        }
        if (now.isBefore(entry.expiresAt())) {
            return Optional.of(entry.resolvedName());
        }
        entries.remove(name, entry);
        return Optional.empty();
    }

    void put(String name, String resolvedName, Instant now) {
        store(name, new Entry(resolvedName, now.plus(expiry)), now);
    }

    /** Records a failed lookup: the name resolves to itself until the lookup is retried. */
    void putUnresolved(String name, Instant now) {
        store(name, new Entry(name, now.plus(FAILURE_EXPIRY)), now);
    }

    /** Bounds the cache, because API callers can submit any number of names. */
    private void store(String name, Entry entry, Instant now) {
        if (entries.size() >= MAX_ENTRIES && !entries.containsKey(name)) {
            entries.values().removeIf(cachedEntry -> !now.isBefore(cachedEntry.expiresAt()));
            if (entries.size() >= MAX_ENTRIES) {
                entries.clear();
            }
        }
        entries.put(name, entry);
    }

    /** Empty if the name is not cached. */
    Optional<Instant> expiresAt(String name) {
        return Optional.ofNullable(entries.get(name)).map(Entry::expiresAt);
    }

    void clear() {
        entries.clear();
    }

    /** The unexpired entries, sorted by name. */
    SortedMap<String, String> unexpiredEntries(Instant now) {
        SortedMap<String, String> unexpiredEntries = new TreeMap<>();
        entries.forEach((name, entry) -> {
            if (now.isBefore(entry.expiresAt())) {
                unexpiredEntries.put(name, entry.resolvedName());
            }
        });
        return unexpiredEntries;
    }
}
