package io.quorate.adapters.mysql.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ResolveCacheTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
    private final ResolveCache cache = new ResolveCache(Duration.ofHours(1));

    @Test
    void reportsWhenAnEntryExpires() {
        cache.put("db1", "10.0.0.1", NOW);
        cache.putUnresolved("db2", NOW);
        assertThat(cache.expiresAt("db1")).contains(NOW.plus(Duration.ofHours(1)));
        assertThat(cache.expiresAt("db2")).contains(NOW.plus(Duration.ofMinutes(1)));
        assertThat(cache.expiresAt("db3")).isEmpty();
    }

    @Test
    void neverExceedsItsMaximumSize() {
        for (int i = 0; i < ResolveCache.MAX_ENTRIES / 2; i++) {
            cache.putUnresolved("typo" + i, NOW);
        }
        Instant later = NOW.plus(Duration.ofMinutes(2));
        for (int i = 0; i < ResolveCache.MAX_ENTRIES; i++) {
            cache.put("host" + i, "x", later);
        }
        assertThat(cache.unexpiredEntries(later))
                .as("expired entries are evicted first")
                .hasSize(ResolveCache.MAX_ENTRIES);
        cache.put("one-more", "x", later);
        assertThat(cache.unexpiredEntries(later)).containsOnlyKeys("one-more");
    }
}
