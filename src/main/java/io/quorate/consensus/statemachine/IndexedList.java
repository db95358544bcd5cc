package io.quorate.consensus.statemachine;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * An immutable list with look-ups by key. It is indexed at the first look-up, and a changed copy inherits the index.
 * Stored and compared as a plain list. No object may occur twice.
 */
@SuppressWarnings("ReferenceEquality") // Elements are found by identity, because comparing them is costly.
final class IndexedList<E> extends AbstractList<E> {
    private final List<E> elements;
    private final Function<E, Collection<?>> keyExtractor;
    private volatile @Nullable PMap<Object, List<E>> index;

    private IndexedList(List<E> elements, Function<E, Collection<?>> keyExtractor) {
        this.elements = elements;
        this.keyExtractor = keyExtractor;
    }

    /** @param keyExtractor the distinct keys of an element; unused if the list is indexed already */
    static <E> IndexedList<E> of(List<E> list, Function<E, Collection<?>> keyExtractor) {
        return list instanceof IndexedList<E> indexed ? indexed : new IndexedList<>(List.copyOf(list), keyExtractor);
    }

    /** The elements with this key, in list order. */
    List<E> find(Object key) {
        PMap<Object, List<E>> currentIndex = index;
        if (currentIndex == null) {
            currentIndex = buildIndex();
            index = currentIndex;
        }
        List<E> found = currentIndex.get(key);
        return found == null ? List.of() : found;
    }

    private PMap<Object, List<E>> buildIndex() {
        Map<Object, List<E>> byKey = new HashMap<>();
        for (E element : elements) {
            for (Object key : keyExtractor.apply(element)) {
                byKey.computeIfAbsent(key, k -> new ArrayList<>(1)).add(element);
            }
        }
        byKey.replaceAll((key, found) -> List.copyOf(found));
        return HashTreePMap.from(byKey);
    }

    IndexedList<E> plus(E added) {
        IndexedList<E> copy = copy();
        copy.elements.add(added);
        keyExtractor.apply(added).forEach(key -> copy.updateIndex(key, found -> found.add(added)));
        return copy;
    }

    IndexedList<E> minus(int position) {
        IndexedList<E> copy = copy();
        E removed = copy.elements.remove(position);
        keyExtractor.apply(removed).forEach(key -> copy.removeFromIndex(key, removed));
        return copy;
    }

    /** Returns this list if no element matches. */
    IndexedList<E> withChanged(Predicate<E> filter, UnaryOperator<E> change) {
        IndexedList<E> result = this;
        for (int i = 0; i < elements.size(); i++) {
            if (filter.test(elements.get(i))) {
                result = result == this ? copy() : result;
                result.replace(i, change.apply(elements.get(i)));
            }
        }
        return result;
    }

    // The following methods change a copy that is not shared yet.

    private IndexedList<E> copy() {
        IndexedList<E> copy = new IndexedList<>(new ArrayList<>(elements), keyExtractor);
        copy.index = index;
        return copy;
    }

    private void replace(int position, E next) {
        E previous = elements.set(position, next);
        Collection<?> previousKeys = keyExtractor.apply(previous);
        Collection<?> nextKeys = keyExtractor.apply(next);
        previousKeys.stream().filter(key -> !nextKeys.contains(key)).forEach(key -> removeFromIndex(key, previous));
        for (Object key : nextKeys) {
            updateIndex(key, found -> {
                if (previousKeys.contains(key)) {
                    found.set(positionIn(found, previous), next);
                } else {
                    found.add(next);
                    found.sort(Comparator.comparingInt(element -> positionIn(elements, element)));
                }
            });
        }
    }

    private void removeFromIndex(Object key, E removed) {
        updateIndex(key, found -> found.remove(positionIn(found, removed)));
    }

    private void updateIndex(Object key, Consumer<List<E>> update) {
        PMap<Object, List<E>> currentIndex = index;
        if (currentIndex != null) {
            List<E> found = new ArrayList<>(find(key));
            update.accept(found);
            index = found.isEmpty() ? currentIndex.minus(key) : currentIndex.plus(key, List.copyOf(found));
        }
    }

    private static <E> int positionIn(List<E> list, E element) {
        int position = 0;
        while (list.get(position) != element) {
            position++;
        }
        return position;
    }

    @Override
    public E get(int position) {
        return elements.get(position);
    }

    @Override
    public int size() {
        return elements.size();
    }
}
