package io.quorate.consensus.statemachine;

import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.model.RecordEntry;
import io.quorate.model.gtid.GtidSet;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Builds random changes by reflection on their record components, so that new kinds are covered automatically. */
public final class RandomChanges {

    private static final List<String> EDGE_CASE_STRINGS = List.of(
            "",
            " ",
            "\0",
            "a\0",
            "a b",
            "op",
            "db1:3306",
            "::1",
            "\n\u001b",
            "é€😀",
            "\ud800",
            "x\udc00",
            "x".repeat(599) + "😀",
            "x".repeat(3_995) + "😀",
            "漢".repeat(20_000),
            "n".repeat(50_001));

    private final Random random;

    public RandomChanges(long seed) {
        this.random = new Random(seed);
    }

    /** One change of each kind, in random order. */
    public List<Change> oneOfEachKind() {
        List<Change> changes = new ArrayList<>();
        StateCodec.NAMES.values().forEach(kind -> changes.add((Change) randomValue(kind)));
        Collections.shuffle(changes, random);
        return changes;
    }

    private Object randomValue(Type type) {
        if (type instanceof ParameterizedType parameterizedType) {
            return randomContainer(
                    (Class<?>) parameterizedType.getRawType(), parameterizedType.getActualTypeArguments());
        }
        Class<?> rawClass = (Class<?>) type;
        if (rawClass.isEnum()) {
            return pick(List.of(rawClass.getEnumConstants()));
        }
        if (rawClass == RecordEntry.class) {
            return randomRecord(pick(ReservedTags.rows()).type());
        }
        if (rawClass.isRecord()) {
            return randomRecord(rawClass);
        }
        // Mostly a few ordinary values, so that changes refer to what earlier changes created.
        boolean isEdgeCase = random.nextInt(8) == 0;
        return switch (rawClass.getSimpleName()) {
            case "String" -> pick(isEdgeCase ? EDGE_CASE_STRINGS : List.of("a", "b"));
            case "boolean", "Boolean" -> random.nextBoolean();
            case "int", "Integer" -> pick(isEdgeCase ? List.of(-1, 0, Integer.MAX_VALUE) : List.of(1, 2));
            case "long", "Long" -> pick(isEdgeCase ? List.of(Long.MIN_VALUE, 0L, Long.MAX_VALUE) : List.of(1L, 2L));
            case "Instant" ->
                isEdgeCase
                        ? pick(List.of(Instant.MIN, Instant.EPOCH, Instant.MAX))
                        : Instant.ofEpochSecond(1_800_000_000L + random.nextInt(9_000), random.nextInt(1_000_000_000));
            case "Duration" -> Duration.ofSeconds(isEdgeCase ? random.nextLong() : random.nextInt(3_600));
            case "GtidSet" ->
                GtidSet.parse(pick(
                        isEdgeCase
                                ? List.of("", "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5:7")
                                : List.of("0-1-9", "0-1-11")));
            default -> throw new AssertionError("add a generator for " + type);
        };
    }

    private Object randomContainer(Class<?> containerType, Type[] typeArguments) {
        List<Object> items = Stream.generate(() -> randomValue(typeArguments[0]))
                .limit(random.nextInt(3))
                .toList();
        if (containerType == Optional.class) {
            return items.stream().findFirst();
        }
        if (Map.class.isAssignableFrom(containerType)) {
            Map<Object, Object> map = new TreeMap<>();
            items.forEach(key -> map.put(key, randomValue(typeArguments[1])));
            return map;
        }
        return containerType == List.class ? items : new TreeSet<>(items);
    }

    /** Retries with new random values while the constructor rejects them. */
    private Object randomRecord(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        for (int attempt = 1; ; attempt++) {
            try {
                Constructor<?> constructor = type.getDeclaredConstructor(
                        components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
                return constructor.newInstance(components.stream()
                        .map(component -> randomValue(component.getGenericType()))
                        .toArray());
            } catch (ReflectiveOperationException e) {
                if (!(e instanceof InvocationTargetException) || attempt == 100) {
                    throw new IllegalStateException("cannot build a " + type, e);
                }
            }
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
