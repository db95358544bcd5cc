package io.quorate.control.observe.readmodel;

import java.util.HashMap;
import java.util.Map;
import org.pcollections.TreePSet;

/** Maps a key, such as an alias or a server, to the names of the clusters that have it. Not thread-safe. */
final class NameIndex<K> {
    private final Map<K, TreePSet<String>> names = new HashMap<>();

    /** The cluster names for the key, in alphabetical order. The returned set is not affected by later changes. */
    TreePSet<String> namesFor(K key) {
        return names.getOrDefault(key, TreePSet.empty());
    }

    void add(K key, String name) {
        names.put(key, namesFor(key).plus(name));
    }

    void remove(K key, String name) {
        TreePSet<String> remainingNames = namesFor(key).minus(name);
        if (remainingNames.isEmpty()) {
            names.remove(key);
        } else {
            names.put(key, remainingNames);
        }
    }
}
