package io.quorate.consensus.statemachine;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable sorted map that also finds values by other keys, such as the servers that they refer to. Stored and
 * compared as a plain map.
 */
@SuppressWarnings("JdkObsolete") // The stored records declare their components as SortedMap.
final class IndexedMap<K extends Comparable<? super K>, V> extends TrackedMap<K, V> {

    private final PMap<Object, TreePSet<K>> index;
    private final Function<V, Collection<?>> indexKeys;

    private IndexedMap(
            TrackedMap<K, V> entries, PMap<Object, TreePSet<K>> index, Function<V, Collection<?>> indexKeys) {
        super(entries);
        this.index = index;
        this.indexKeys = indexKeys;
    }

    /** Returns the argument if it is indexed already. */
    static <K extends Comparable<? super K>, V> IndexedMap<K, V> of(
            SortedMap<K, V> map, Function<V, Collection<?>> indexKeys) {
        if (map instanceof IndexedMap<K, V> indexed) {
            return indexed;
        }
        IndexedMap<K, V> result =
                new IndexedMap<>(TrackedMap.of(TreePMap.<K, V>empty()), HashTreePMap.empty(), indexKeys);
        for (Map.Entry<K, V> entry : map.entrySet()) {
            result = result.plus(entry.getKey(), entry.getValue());
        }
        return result;
    }

    /** The keys of the values that have this index key, in order. */
    Stream<K> findKeys(Object indexKey) {
        TreePSet<K> keys = index.get(indexKey);
        return keys == null ? Stream.empty() : keys.stream();
    }

    /** The values that have this index key, in key order. */
    Stream<V> find(Object indexKey) {
        return findKeys(indexKey).map(key -> Objects.requireNonNull(get(key)));
    }

    @Override
    IndexedMap<K, V> plus(K key, V value) {
        V previous = get(key);
        if (previous != null && List.copyOf(indexKeys.apply(previous)).equals(List.copyOf(indexKeys.apply(value)))) {
            return new IndexedMap<>(super.plus(key, value), index, indexKeys);
        }
        PMap<Object, TreePSet<K>> updatedIndex = indexWithout(key);
        for (Object indexKey : indexKeys.apply(value)) {
            updatedIndex = updatedIndex.plus(
                    indexKey,
                    updatedIndex.getOrDefault(indexKey, TreePSet.empty()).plus(key));
        }
        return new IndexedMap<>(super.plus(key, value), updatedIndex, indexKeys);
    }

    @Override
    IndexedMap<K, V> minus(K key) {
        return containsKey(key) ? new IndexedMap<>(super.minus(key), indexWithout(key), indexKeys) : this;
    }

    private PMap<Object, TreePSet<K>> indexWithout(K key) {
        V value = get(key);
        PMap<Object, TreePSet<K>> updatedIndex = index;
        for (Object indexKey : value == null ? List.of() : indexKeys.apply(value)) {
            TreePSet<K> remainingKeys =
                    updatedIndex.getOrDefault(indexKey, TreePSet.empty()).minus(key);
            updatedIndex =
                    remainingKeys.isEmpty() ? updatedIndex.minus(indexKey) : updatedIndex.plus(indexKey, remainingKeys);
        }
        return updatedIndex;
    }
}
