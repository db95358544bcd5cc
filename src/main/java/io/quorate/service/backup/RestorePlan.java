package io.quorate.service.backup;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Footprint;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.service.api.v2.RestoreDocument;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;

/** Collects the changes that restore a backup into the current state, and the counts and warnings for the report. */
final class RestorePlan {

    /**
     * A new batch begins once the current batch has reached this size. Even if its last value has the maximum size, a
     * batch then stays within the size limit of a change.
     */
    private static final long BATCH_BYTES = 256 * 1024;

    final ReplicatedState savedState;
    final ReplicatedState currentState;
    final Instant now;
    private final Instant takenAt;
    private final boolean isReplaceMode;
    private final List<Change> changes = new ArrayList<>();
    private final Map<String, Integer> restoredCounts = new TreeMap<>();
    private final Map<String, Integer> removedCounts = new TreeMap<>();
    private final Map<String, Integer> unchangedCounts = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean isComplete = true;

    RestorePlan(Backup backup, ReplicatedState currentState, boolean isReplaceMode, Instant now) {
        this.savedState = backup.state();
        this.takenAt = backup.takenAt();
        this.currentState = currentState;
        this.isReplaceMode = isReplaceMode;
        this.now = now;
    }

    void add(Change change) {
        changes.add(change);
    }

    void countRestored(String kind, int entries) {
        if (entries > 0) {
            restoredCounts.merge(kind, entries, Integer::sum);
        }
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    /** Reports an entry that a restore normally writes, and that this one cannot. */
    void omit(String warning) {
        isComplete = false;
        warn(warning);
    }

    /** Adds a change for each entry to write and to remove. */
    <K, V> void reconcile(
            String kind,
            Map<K, V> savedEntries,
            Map<K, V> currentEntries,
            BiFunction<K, V, Change> put,
            Function<K, Change> remove) {
        keysToRemove(kind, savedEntries, currentEntries).forEach(key -> add(remove.apply(key)));
        entriesToWrite(kind, savedEntries, currentEntries)
                .forEach(entry -> add(put.apply(entry.getKey(), entry.getValue())));
    }

    /**
     * Returns the entries to write, and counts them for the report: those that the current state lacks and, in replace
     * mode, those whose value differs.
     */
    <K, V> List<Map.Entry<K, V>> entriesToWrite(String kind, Map<K, V> savedEntries, Map<K, V> currentEntries) {
        List<Map.Entry<K, V>> writes = new ArrayList<>();
        savedEntries.forEach((key, value) -> {
            V existing = currentEntries.get(key);
            if (existing == null || (isReplaceMode && !existing.equals(value))) {
                writes.add(Map.entry(key, value));
            } else if (!existing.equals(value)) {
                unchangedCounts.merge(kind, 1, Integer::sum);
            }
        });
        countRestored(kind, writes.size());
        return writes;
    }

    /**
     * Returns the keys to remove, and counts them for the report. These are the keys that the backup lacks; they are
     * removed only in replace mode.
     */
    <K, V> List<K> keysToRemove(String kind, Map<K, V> savedEntries, Map<K, V> currentEntries) {
        List<K> extraKeys = currentEntries.keySet().stream()
                .filter(key -> !savedEntries.containsKey(key))
                .toList();
        if (!extraKeys.isEmpty()) {
            (isReplaceMode ? removedCounts : unchangedCounts).merge(kind, extraKeys.size(), Integer::sum);
        }
        return isReplaceMode ? extraKeys : List.of();
    }

    /** Splits the items into changes that stay below the size limit. */
    <T> void addBatches(Collection<T> items, Function<List<T>, Change> changeFactory) {
        List<T> batch = new ArrayList<>();
        long bytes = 0;
        for (T item : items) {
            if (bytes >= BATCH_BYTES) {
                add(changeFactory.apply(batch));
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(item);
            bytes +=
                    Footprint.of(item instanceof Map.Entry<?, ?> pair ? List.of(pair.getKey(), pair.getValue()) : item);
        }
        if (!batch.isEmpty()) {
            add(changeFactory.apply(batch));
        }
    }

    static <K, V> Map<K, V> filterEntries(Map<K, V> map, BiPredicate<K, V> keep) {
        Map<K, V> filtered = new LinkedHashMap<>(map);
        filtered.entrySet().removeIf(entry -> !keep.test(entry.getKey(), entry.getValue()));
        return filtered;
    }

    List<Change> changes() {
        return changes;
    }

    RestoreDocument report() {
        return new RestoreDocument(takenAt, restoredCounts, removedCounts, unchangedCounts, warnings, isComplete);
    }
}
