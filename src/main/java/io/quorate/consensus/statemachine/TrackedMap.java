package io.quorate.consensus.statemachine;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * An immutable sorted map that remembers the keys of its latest edits, so that {@link MapDifference} need not scan a
 * large fleet after every commit. Stored and compared as a plain map.
 */
@SuppressWarnings("JdkObsolete") // The stored records declare their components as SortedMap.
sealed class TrackedMap<K, V> extends AbstractMap<K, V> implements SortedMap<K, V> permits IndexedMap {

    /** After this many edits, the map forgets them all. */
    static final int MAX_EDITS = 500;

    /** Identifies one version of a map without keeping its entries alive. Compared by identity. */
    private static final class Version<K> {

        final @Nullable Version<K> previous;
        final @Nullable K editedKey;
        final int editCount;

        Version(@Nullable Version<K> previous, @Nullable K editedKey) {
            this.previous = previous;
            this.editedKey = editedKey;
            this.editCount = previous == null ? 0 : previous.editCount + 1;
        }

        Version<K> next(K key) {
            return new Version<>(editCount < MAX_EDITS ? this : null, key);
        }
    }

    private final TreePMap<K, V> entries;
    private final Version<K> version;

    private TrackedMap(TreePMap<K, V> entries, Version<K> version) {
        this.entries = entries;
        this.version = version;
    }

    TrackedMap(TrackedMap<K, V> original) {
        this(original.entries, original.version);
    }

    /** Returns the argument if it is tracked already. */
    static <K, V> TrackedMap<K, V> of(SortedMap<K, V> map) {
        return map instanceof TrackedMap<K, V> tracked
                ? tracked
                : new TrackedMap<>(PersistentCollections.map(map), new Version<>(null, null));
    }

    TrackedMap<K, V> plus(K key, V value) {
        return new TrackedMap<>(entries.plus(key, value), version.next(key));
    }

    TrackedMap<K, V> minus(K key) {
        return containsKey(key) ? new TrackedMap<>(entries.minus(key), version.next(key)) : this;
    }

    /** The keys edited since the other map. Empty if that is not a remembered earlier version of this map. */
    Optional<List<K>> keysEditedSince(TrackedMap<K, V> earlier) {
        List<K> keys = new ArrayList<>();
        for (Version<K> current = version; current != null; current = current.previous) {
            if (current == earlier.version) {
                return Optional.of(keys);
            }
            if (current.editedKey != null) {
                keys.add(current.editedKey);
            }
        }
        return Optional.empty();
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
