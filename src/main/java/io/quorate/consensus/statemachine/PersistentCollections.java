package io.quorate.consensus.statemachine;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.pcollections.PSequence;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * Converts collections to persistent ones, which share structure between versions, so that an update copies only one
 * path of a tree. A persistent collection is returned as it is. Any other collection, such as a decoded one, is copied.
 */
final class PersistentCollections {

    private PersistentCollections() {}

    static <K, V> TreePMap<K, V> map(SortedMap<K, V> source) {
        return source instanceof TreePMap<K, V> persistent ? persistent : TreePMap.fromSortedMap(source);
    }

    static <E> TreePSet<E> set(SortedSet<E> source) {
        return source instanceof TreePSet<E> persistent ? persistent : TreePSet.fromSortedSet(source);
    }

    static <E> PSequence<E> list(List<E> source) {
        return source instanceof TreePVector<E> persistent ? persistent : TreePVector.from(source);
    }
}
