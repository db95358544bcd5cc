package io.quorate.config.keys;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Declares a key. {@link #doc} completes the key and adds it to its {@link Area}. */
final class KeyBuilder<T> {

    private static final Map<String, ChronoUnit> UNIT_BY_SUFFIX = Map.of(
            "Milliseconds", ChronoUnit.MILLIS,
            "Millis", ChronoUnit.MILLIS,
            "Seconds", ChronoUnit.SECONDS,
            "Minutes", ChronoUnit.MINUTES,
            "Hours", ChronoUnit.HOURS,
            "Days", ChronoUnit.DAYS);

    private final String name;
    private final KeyType type;
    private final T defaultValue;
    private final Consumer<Key<?>> addToArea;
    private Optional<Key.DerivedDefault<T>> derivedDefault = Optional.empty();
    private Optional<String> policyName = Optional.empty();
    private Origin origin = Origin.OPENARK;
    private Status status = new Status.Implemented();
    private Reload reload = Reload.LIVE;
    private Optional<ChronoUnit> unit;
    private int min;
    private int max = Integer.MAX_VALUE;
    private List<String> allowedWords = List.of();
    private Optional<String> fallbackForInvalidValue = Optional.empty();

    KeyBuilder(Consumer<Key<?>> addToArea, String name, KeyType type, T defaultValue) {
        this.name = name;
        this.type = type;
        this.defaultValue = defaultValue;
        this.addToArea = addToArea;
        this.unit = type == KeyType.INTEGER ? unitOf(name) : Optional.empty();
    }

    KeyBuilder<T> from(Origin program) {
        origin = program;
        return this;
    }

    /** Sets the default for a lossless cluster. */
    KeyBuilder<T> ifLossless(T value) {
        return derivedDefault(value, "if lossless", DurabilityKeys::isLossless);
    }

    /** See {@link Key.DerivedDefault}. */
    KeyBuilder<T> derivedDefault(T value, String condition, Predicate<Values> applies) {
        derivedDefault = Optional.of(new Key.DerivedDefault<>(value, condition, applies));
        return this;
    }

    /** A change needs a restart. */
    KeyBuilder<T> requiresRestart() {
        reload = Reload.RESTART;
        return this;
    }

    KeyBuilder<T> unsupported(Status.Unsupported unsupportedStatus) {
        status = unsupportedStatus;
        return this;
    }

    KeyBuilder<T> noEffect(String reason) {
        status = new Status.NoEffect(reason);
        return this;
    }

    KeyBuilder<T> between(int smallest, int largest) {
        min = smallest;
        max = largest;
        return this;
    }

    KeyBuilder<T> atLeast(int smallest) {
        min = smallest;
        return this;
    }

    /** Sets the unit of a duration whose name does not end in its unit. */
    KeyBuilder<T> withUnit(ChronoUnit unitOfValue) {
        unit = Optional.of(unitOfValue);
        return this;
    }

    /** Sets the word that replaces any value that is not allowed, as in orchestrator. A warning is reported. */
    KeyBuilder<T> fallbackForInvalidValue(String word) {
        fallbackForInvalidValue = Optional.of(word);
        return this;
    }

    KeyBuilder<T> oneOf(String... allowed) {
        allowedWords = List.of(allowed);
        return this;
    }

    /**
     * Lets a cluster's policy override this key under the given name. The key must be a flag, an integer or a word. The
     * name is stored in the replicated state, so it must never change.
     */
    KeyBuilder<T> perCluster(String name) {
        policyName = Optional.of(name);
        return this;
    }

    Key<T> aliasOf(String target) {
        status = new Status.Alias(target);
        return doc("Alias of `" + target + "`.");
    }

    /** Declares an alias, with a remark added to its description. */
    Key<T> aliasOf(String target, String remark) {
        status = new Status.Alias(target);
        return doc("Alias of `" + target + "`. " + remark);
    }

    Key<T> doc(String description) {
        Key<T> key = new Key<>(
                name,
                type,
                defaultValue,
                derivedDefault,
                policyName,
                origin,
                status,
                reload,
                unit,
                min,
                max,
                allowedWords,
                fallbackForInvalidValue,
                description);
        addToArea.accept(key);
        return key;
    }

    private static Optional<ChronoUnit> unitOf(String name) {
        return UNIT_BY_SUFFIX.entrySet().stream()
                .filter(suffix -> name.endsWith(suffix.getKey()))
                // At most one suffix matches, because the comparison is case-sensitive: "Milliseconds" does not end in
                // "Seconds".
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
