package io.quorate.consensus.statemachine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/** Changes to the key-value store. {@link Outcome.Done} carries the store's revision. */
public sealed interface KeyValueChange extends Change {

    /** The key-value pairs that the change sets. */
    SortedMap<String, String> puts();

    /**
     * Sets all pairs atomically, so that a reader never sees a new host with an old port. The whole change is refused
     * if a key or value is too long.
     */
    record PutKeyValues(SortedMap<String, String> pairs) implements KeyValueChange {
        @Override
        public SortedMap<String, String> puts() {
            return pairs;
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            Optional<String> problem = KeyValueChange.findValidationError(pairs);
            if (problem.isPresent()) {
                return Transition.refused(state, problem.get());
            }
            KeyValues updatedStore = state.keyValues().withWrites(pairs, List.of());
            return Transition.done(state.with(updatedStore), updatedStore.revision());
        }
    }

    /**
     * Sets and deletes keys atomically if all conditions hold. Otherwise the refusal names the first failed condition.
     * Deleting an absent key is not an error.
     */
    record WriteKeyValues(List<Condition> conditions, SortedMap<String, String> puts, SortedSet<String> deletes)
            implements KeyValueChange {

        public WriteKeyValues {
            conditions = List.copyOf(conditions);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            KeyValues store = state.keyValues();
            for (Condition condition : conditions) {
                if (!condition.holdsIn(store)) {
                    return Transition.refused(state, condition.describeMismatch(store));
                }
            }
            Optional<String> problem = KeyValueChange.findValidationError(puts);
            if (problem.isPresent()) {
                return Transition.refused(state, problem.get());
            }
            KeyValues updatedStore = store.withWrites(puts, deletes);
            return Transition.done(state.with(updatedStore), updatedStore.revision());
        }
    }

    /**
     * A precondition of a write. An empty component is not checked.
     *
     * @param version the key's required version; 0 if the key must be absent
     * @param value the key's required value
     */
    record Condition(String key, Optional<Long> version, Optional<String> value) {

        public static Condition absent(String key) {
            return version(key, 0);
        }

        public static Condition version(String key, long version) {
            return new Condition(key, Optional.of(version), Optional.empty());
        }

        boolean holdsIn(KeyValues store) {
            return version.map(expected -> expected == store.version(key)).orElse(true)
                    && (value.isEmpty() || value.equals(store.get(key)));
        }

        String describeMismatch(KeyValues store) {
            String actualState = store.entry(key)
                    .map(entry -> "has version " + entry.version())
                    .orElse("is absent");
            return "key '" + key + "' " + actualState + ", expected " + expectation();
        }

        private String expectation() {
            return version.map(expected -> expected == 0 ? "it to be absent" : "version " + expected)
                    .orElse("another value");
        }
    }

    private static Optional<String> findValidationError(SortedMap<String, String> pairs) {
        for (Map.Entry<String, String> pair : pairs.entrySet()) {
            Optional<String> problem = KeyValues.findValidationError(pair.getKey(), pair.getValue());
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }
}
