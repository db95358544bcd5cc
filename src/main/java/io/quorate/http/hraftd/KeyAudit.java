package io.quorate.http.hraftd;

import io.quorate.audit.Audit;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Audits key writes, without their values. A write under the prefix where primaries are published
 * ({@code KVClusterMasterPrefix}) always gets its own audit record. Other writes get their own records up to
 * {@code RECORDS_PER_WINDOW} per caller; the rest are counted in one summary record. A busy client would otherwise push
 * every operator action out of the bounded audit history within seconds. Thread-safe.
 */
final class KeyAudit {

    static final Duration WINDOW = Duration.ofMinutes(1);
    static final int RECORDS_PER_WINDOW = 10;

    private static final int MAX_CALLERS = 1_000;
    private static final int MAX_LISTED_KEYS = 10;

    private final Audit audit;
    private final String publicationPrefix;
    private final Executor afterWindow;
    private final Map<String, Long> writesByCaller = new ConcurrentHashMap<>();

    /** @param afterWindow runs a task when {@link #WINDOW} has passed */
    KeyAudit(Audit audit, String publicationPrefix, Executor afterWindow) {
        this.audit = audit;
        this.publicationPrefix = publicationPrefix;
        this.afterWindow = afterWindow;
    }

    void record(String type, Collection<String> keys, String caller, String result) {
        if (keys.stream().anyMatch(this::isPublished) || isWithinRate(caller)) {
            String named = keys.stream()
                    .sorted(Comparator.comparing(key -> !isPublished(key)))
                    .limit(MAX_LISTED_KEYS)
                    .collect(Collectors.joining(", "));
            String more = keys.size() > MAX_LISTED_KEYS ? " and " + (keys.size() - MAX_LISTED_KEYS) + " more" : "";
            audit.record(type, Optional.empty(), caller, result + "; keys: " + named + more);
        }
    }

    private boolean isPublished(String key) {
        return key.startsWith(publicationPrefix);
    }

    private boolean isWithinRate(String caller) {
        if (writesByCaller.size() >= MAX_CALLERS && !writesByCaller.containsKey(caller)) {
            return true;
        }
        long writes = writesByCaller.merge(caller, 1L, Long::sum);
        if (writes == 1) {
            afterWindow.execute(() -> summarise(caller));
        }
        return writes <= RECORDS_PER_WINDOW;
    }

    private void summarise(String caller) {
        Long writes = writesByCaller.remove(caller);
        if (writes != null && writes > RECORDS_PER_WINDOW) {
            audit.record(
                    "write-keys",
                    Optional.empty(),
                    caller,
                    (writes - RECORDS_PER_WINDOW) + " further key writes in the last minute were not audited individually; none was under " + publicationPrefix);
        }
    }
}
