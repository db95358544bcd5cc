package io.quorate.statemachine;

import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that were added, removed or changed between two sorted maps. Versions of a persistent map share their
 * unchanged entries, so most entries need only an identity check, and identical maps need no scan.
 */
public final class MapDifference {

    private MapDifference() {}

    public static <K extends Comparable<? super K>, V> void collectChangedKeys(
            Set<K> changedKeys, SortedMap<K, V> before, SortedMap<K, V> after) {
        if (isSameObject(before, after)) {
            return;
        }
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

    private static boolean isSameObject(Object first, Object second) {
        return first == second;
    }

    private static <E> @Nullable E nextOrNull(Iterator<E> iterator) {
        return iterator.hasNext() ? iterator.next() : null;
    }
}
