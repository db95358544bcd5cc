package io.quorate.statemachine;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An immutable list with look-ups by key, indexed at the first look-up. Stored and compared as a plain list. */
final class IndexedList<E> extends AbstractList<E> {
    private final List<E> elements;
    private final Function<E, List<?>> keyExtractor;
    private volatile @Nullable Map<Object, List<E>> index;

    private IndexedList(List<E> elements, Function<E, List<?>> keyExtractor) {
        this.elements = List.copyOf(elements);
        this.keyExtractor = keyExtractor;
    }

    /** @param keyExtractor the distinct keys of an element; unused if the list is indexed already */
    static <E> IndexedList<E> of(List<E> list, Function<E, List<?>> keyExtractor) {
        return list instanceof IndexedList<E> indexed ? indexed : new IndexedList<>(list, keyExtractor);
    }

    /** The elements with this key, in list order. */
    List<E> find(Object key) {
        Map<Object, List<E>> currentIndex = index;
        if (currentIndex == null) {
            currentIndex = new HashMap<>();
            for (E element : elements) {
                for (Object elementKey : keyExtractor.apply(element)) {
                    currentIndex
                            .computeIfAbsent(elementKey, k -> new ArrayList<>(1))
                            .add(element);
                }
            }
            index = currentIndex;
        }
        return Collections.unmodifiableList(currentIndex.getOrDefault(key, List.of()));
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
