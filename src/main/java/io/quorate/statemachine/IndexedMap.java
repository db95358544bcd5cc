package io.quorate.statemachine;

import io.quorate.model.InstanceKey;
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
 * An immutable sorted map that also finds values by the servers that they refer to. Stored and compared as a plain map.
 */
@SuppressWarnings(
        "JdkObsolete") // SortedMap is required, because the stored records declare their components with that type.
final class IndexedMap<K extends Comparable<? super K>, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
    private final TreePMap<K, V> entries;
    private final PMap<InstanceKey, TreePSet<K>> index;
    private final Function<V, Collection<InstanceKey>> serverExtractor;

    private IndexedMap(
            TreePMap<K, V> entries,
            PMap<InstanceKey, TreePSet<K>> index,
            Function<V, Collection<InstanceKey>> serverExtractor) {
        this.entries = entries;
        this.index = index;
        this.serverExtractor = serverExtractor;
    }

    /** Returns the argument if it is indexed already. */
    static <K extends Comparable<? super K>, V> IndexedMap<K, V> of(
            SortedMap<K, V> map, Function<V, Collection<InstanceKey>> serverExtractor) {
        if (map instanceof IndexedMap<K, V> indexed) {
            return indexed;
        }
        IndexedMap<K, V> result = new IndexedMap<>(TreePMap.<K, V>empty(), HashTreePMap.empty(), serverExtractor);
        for (Map.Entry<K, V> entry : map.entrySet()) {
            result = result.plus(entry.getKey(), entry.getValue());
        }
        return result;
    }

    /** The values that refer to the server, in key order. */
    Stream<V> byServer(InstanceKey server) {
        TreePSet<K> keys = index.get(server);
        return keys == null ? Stream.empty() : keys.stream().map(entries::get);
    }

    IndexedMap<K, V> plus(K key, V value) {
        PMap<InstanceKey, TreePSet<K>> updatedIndex = indexWithout(key);
        for (InstanceKey server : serverExtractor.apply(value)) {
            updatedIndex = updatedIndex.plus(
                    server, updatedIndex.getOrDefault(server, TreePSet.empty()).plus(key));
        }
        return new IndexedMap<>(entries.plus(key, value), updatedIndex, serverExtractor);
    }

    IndexedMap<K, V> minus(K key) {
        return containsKey(key) ? new IndexedMap<>(entries.minus(key), indexWithout(key), serverExtractor) : this;
    }

    private PMap<InstanceKey, TreePSet<K>> indexWithout(K key) {
        V value = entries.get(key);
        PMap<InstanceKey, TreePSet<K>> updatedIndex = index;
        for (InstanceKey server : value == null ? List.<InstanceKey>of() : serverExtractor.apply(value)) {
            TreePSet<K> remainingKeys =
                    updatedIndex.getOrDefault(server, TreePSet.empty()).minus(key);
            updatedIndex =
                    remainingKeys.isEmpty() ? updatedIndex.minus(server) : updatedIndex.plus(server, remainingKeys);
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
