package io.quorate.consensus.statemachine;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that were added, removed or changed between two sorted maps. Recent versions of a
 * {@link TrackedMap} need no scan. Versions of other persistent maps share their unchanged entries, so most entries need
 * only an identity check.
 */
public final class MapDifference {

    private MapDifference() {}

    public static <K extends Comparable<? super K>, V> void collectChangedKeys(
            Set<K> changedKeys, SortedMap<K, V> before, SortedMap<K, V> after) {
        if (isSameObject(before, after)) {
            return;
        }
        Optional<List<K>> editedKeys =
                before instanceof TrackedMap<K, V> earlier && after instanceof TrackedMap<K, V> later
                        ? later.keysEditedSince(earlier)
                        : Optional.empty();
        if (editedKeys.isEmpty()) {
            scan(changedKeys, before, after);
            return;
        }
        for (K key : editedKeys.get()) {
            if (!changedKeys.contains(key) && !Objects.equals(before.get(key), after.get(key))) {
                changedKeys.add(key);
            }
        }
    }

    private static <K extends Comparable<? super K>, V> void scan(
            Set<K> changedKeys, SortedMap<K, V> before, SortedMap<K, V> after) {
        Iterator<Map.Entry<K, V>> oldEntries = before.entrySet().iterator();
        Map.Entry<K, V> oldEntry = nextOrNull(oldEntries);
        for (Map.Entry<K, V> entry : after.entrySet()) {
            if (oldEntry != null
                    && isSameObject(oldEntry.getKey(), entry.getKey())
                    && isSameObject(oldEntry.getValue(), entry.getValue())) {
                oldEntry = nextOrNull(oldEntries);
                continue;
            }
            while (oldEntry != null && oldEntry.getKey().compareTo(entry.getKey()) < 0) {
                changedKeys.add(oldEntry.getKey());
                oldEntry = nextOrNull(oldEntries);
            }
            if (oldEntry == null || oldEntry.getKey().compareTo(entry.getKey()) > 0) {
                changedKeys.add(entry.getKey());
            } else {
                if (!oldEntry.getValue().equals(entry.getValue())) {
                    changedKeys.add(entry.getKey());
                }
                oldEntry = nextOrNull(oldEntries);
            }
        }
        for (; oldEntry != null; oldEntry = nextOrNull(oldEntries)) {
            changedKeys.add(oldEntry.getKey());
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSameObject(Object first, Object second) {
        return first == second;
    }

    private static <E> @Nullable E nextOrNull(Iterator<E> iterator) {
        return iterator.hasNext() ? iterator.next() : null;
    }
}
