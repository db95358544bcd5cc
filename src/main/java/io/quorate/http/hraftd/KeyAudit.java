package io.quorate.http.hraftd;

import io.quorate.consensus.audit.Audit;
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
 * {@code RECORDS_PER_WINDOW} per caller and minute; the rest are counted in one summary record. Without this limit, a
 * busy client would push every operator action out of the bounded audit history within seconds. Thread-safe.
 */
final class KeyAudit {

    static final Duration WINDOW = Duration.ofMinutes(1);
    static final int RECORDS_PER_WINDOW = 10;

    private static final int MAX_CALLERS = 1_000;
    private static final int MAX_LISTED_KEYS = 10;

    private final Audit audit;
    private final String publicationPrefix;
    private final Executor windowEndExecutor;
    private final Map<String, Long> writesByCaller = new ConcurrentHashMap<>();

    /** @param windowEndExecutor runs a task when {@link #WINDOW} has passed */
    KeyAudit(Audit audit, String publicationPrefix, Executor windowEndExecutor) {
        this.audit = audit;
        this.publicationPrefix = publicationPrefix;
        this.windowEndExecutor = windowEndExecutor;
    }

    void record(String type, Collection<String> keys, String caller, String result) {
        if (keys.stream().anyMatch(this::isPublicationKey) || countWriteAndCheckWithinLimit(caller)) {
            String listedKeys = keys.stream()
                    .sorted(Comparator.comparing(key -> !isPublicationKey(key)))
                    .limit(MAX_LISTED_KEYS)
                    .collect(Collectors.joining(", "));
            String omittedKeysSuffix =
                    keys.size() > MAX_LISTED_KEYS ? " and " + (keys.size() - MAX_LISTED_KEYS) + " more" : "";
            audit.record(type, Optional.empty(), caller, result + "; keys: " + listedKeys + omittedKeysSuffix);
        }
    }

    private boolean isPublicationKey(String key) {
        return key.startsWith(publicationPrefix);
    }

    /** Counts the write, and returns whether it gets its own audit record. */
    private boolean countWriteAndCheckWithinLimit(String caller) {
        if (writesByCaller.size() >= MAX_CALLERS && !writesByCaller.containsKey(caller)) {
            return true;
        }
        long writeCount = writesByCaller.merge(caller, 1L, Long::sum);
        if (writeCount == 1) {
            windowEndExecutor.execute(() -> recordSummary(caller));
        }
        return writeCount <= RECORDS_PER_WINDOW;
    }

    private void recordSummary(String caller) {
        Long writeCount = writesByCaller.remove(caller);
        if (writeCount != null && writeCount > RECORDS_PER_WINDOW) {
            audit.record(
                    "write-keys",
                    Optional.empty(),
                    caller,
                    (writeCount - RECORDS_PER_WINDOW)
                            + " further key writes in the last minute were not audited individually; none was under "
                            + publicationPrefix);
        }
    }
}
