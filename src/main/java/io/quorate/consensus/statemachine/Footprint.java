package io.quorate.consensus.statemachine;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Estimates the size in bytes of a change or a part of the state: the larger of its heap size and encoded size. */
public final class Footprint {

    /** The estimated size in bytes of a small object, or of a node of a collection. */
    private static final int OBJECT_BYTES = 32;

    /** The overhead of one key in the key-value store: its tree node, its entry and the string headers. */
    private static final int KEY_OVERHEAD_BYTES = 160;

    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            List<Method> accessors = Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getAccessor)
                    .toList();
            accessors.forEach(accessor -> accessor.setAccessible(true));
            return accessors;
        }
    };

    private Footprint() {}

    /** Returns the bytes that one key-value pair counts towards the store quota. */
    public static long ofPair(String key, String value) {
        return KEY_OVERHEAD_BYTES + ofText(key) + ofText(value);
    }

    /** Walks records and collections, so the cost grows with the size of the value. */
    public static long of(@Nullable Object value) {
        if (value instanceof String text) {
            return OBJECT_BYTES + ofText(text);
        }
        if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        }
        if (value instanceof Collection<?> items) {
            return items.stream().mapToLong(item -> OBJECT_BYTES + of(item)).sum();
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .mapToLong(entry -> OBJECT_BYTES + of(entry.getKey()) + of(entry.getValue()))
                    .sum();
        }
        if (value instanceof Record recordValue) {
            return ofRecord(recordValue);
        }
        return value == null || value instanceof Number || value instanceof Boolean ? Long.BYTES : OBJECT_BYTES;
    }

    /**
     * The same as {@code of(after) - of(before)}, but skips the parts that two versions of the state share. Walking all
     * of a large fleet would hold up every write for a large part of a second.
     */
    @SuppressWarnings("ReferenceEquality")
    public static long growth(@Nullable Object before, @Nullable Object after) {
        if (before == after) {
            return 0;
        }
        if (before instanceof Record first && after instanceof Record second && first.getClass() == second.getClass()) {
            return ACCESSORS.get(first.getClass()).stream()
                    .mapToLong(accessor -> growth(read(accessor, first), read(accessor, second)))
                    .sum();
        }
        if (before instanceof SortedMap<?, ?> first && after instanceof SortedMap<?, ?> second) {
            return growthOfMap(first, second);
        }
        return of(after) - of(before);
    }

    @SuppressWarnings("unchecked") // The sorted maps of the state have their keys in natural order.
    private static <K extends Comparable<K>> long growthOfMap(SortedMap<?, ?> before, SortedMap<?, ?> after) {
        Set<K> changedKeys = new HashSet<>();
        MapDifference.collectChangedKeys(changedKeys, (SortedMap<K, Object>) before, (SortedMap<K, Object>) after);
        return changedKeys.stream()
                .mapToLong(key -> ofEntry(after, key) - ofEntry(before, key))
                .sum();
    }

    private static long ofEntry(Map<?, ?> map, Object key) {
        return map.containsKey(key) ? OBJECT_BYTES + of(key) + of(map.get(key)) : 0;
    }

    private static long ofRecord(Record recordValue) {
        long bytes = OBJECT_BYTES;
        for (Method accessor : ACCESSORS.get(recordValue.getClass())) {
            bytes += of(read(accessor, recordValue));
        }
        return bytes;
    }

    private static @Nullable Object read(Method accessor, Record recordValue) {
        try {
            return accessor.invoke(recordValue);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + accessor, e);
        }
    }

    /** A single character beyond Latin-1 makes the JVM store two bytes for every character of a string. */
    private static long ofText(String text) {
        long utf8Bytes = text.length();
        boolean hasNonLatin1 = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                utf8Bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
                hasNonLatin1 |= c > 0xFF;
            }
        }
        return hasNonLatin1 ? Math.max(utf8Bytes, 2L * text.length()) : utf8Bytes;
    }
}
