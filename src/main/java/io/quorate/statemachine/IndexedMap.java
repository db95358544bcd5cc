package io.quorate.statemachine;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable sorted map that also finds values by other keys, such as the servers that they refer to. Stored and
 * compared as a plain map.
 */
@SuppressWarnings(
        "JdkObsolete") // SortedMap is required, because the stored records declare their components with that type.
final class IndexedMap<K extends Comparable<? super K>, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
    private final TreePMap<K, V> entries;
    private final PMap<Object, TreePSet<K>> index;
    private final Function<V, Collection<?>> indexKeys;

    private IndexedMap(TreePMap<K, V> entries, PMap<Object, TreePSet<K>> index, Function<V, Collection<?>> indexKeys) {
        this.entries = entries;
        this.index = index;
        this.indexKeys = indexKeys;
    }

    /** Returns the argument if it is indexed already. */
    static <K extends Comparable<? super K>, V> IndexedMap<K, V> of(
            SortedMap<K, V> map, Function<V, Collection<?>> indexKeys) {
        if (map instanceof IndexedMap<K, V> indexed) {
            return indexed;
        }
        IndexedMap<K, V> result = new IndexedMap<>(TreePMap.<K, V>empty(), HashTreePMap.empty(), indexKeys);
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
        return findKeys(indexKey).map(entries::get);
    }

    IndexedMap<K, V> plus(K key, V value) {
        PMap<Object, TreePSet<K>> updatedIndex = indexWithout(key);
        for (Object indexKey : indexKeys.apply(value)) {
            updatedIndex = updatedIndex.plus(
                    indexKey,
                    updatedIndex.getOrDefault(indexKey, TreePSet.empty()).plus(key));
        }
        return new IndexedMap<>(entries.plus(key, value), updatedIndex, indexKeys);
    }

    IndexedMap<K, V> minus(K key) {
        return containsKey(key) ? new IndexedMap<>(entries.minus(key), indexWithout(key), indexKeys) : this;
    }

    private PMap<Object, TreePSet<K>> indexWithout(K key) {
        V value = entries.get(key);
        PMap<Object, TreePSet<K>> updatedIndex = index;
        for (Object indexKey : value == null ? List.of() : indexKeys.apply(value)) {
            TreePSet<K> remainingKeys =
                    updatedIndex.getOrDefault(indexKey, TreePSet.empty()).minus(key);
            updatedIndex =
                    remainingKeys.isEmpty() ? updatedIndex.minus(indexKey) : updatedIndex.plus(indexKey, remainingKeys);
        }
        return updatedIndex;
    }

    @Override
    public @Nullable V get(Object key) {
        return entries.get(key);
    }

    @Override
    public boolean containsKey(Object key) {
        return entries.containsKey(key);
    }

    @Override
    public int size() {
        return entries.size();
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return entries.entrySet();
    }

    @Override
    public Comparator<? super K> comparator() {
        return entries.comparator();
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return entries.subMap(from, to);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return entries.headMap(to);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return entries.tailMap(from);
    }

    @Override
    public K firstKey() {
        return entries.firstKey();
    }

    @Override
    public K lastKey() {
        return entries.lastKey();
    }
}
