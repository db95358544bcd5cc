package io.quorate.service.declaration;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** A value in a YAML or JSON file. Scalars stay text, so {@code no}, {@code 010} and {@code 1.10} are never converted. */
sealed interface Node {

    /** Starts at 1. */
    int line();

    /** Completes the words "expected …, but found". */
    String description();

    default boolean isNull() {
        return false;
    }

    /** @param isPlain whether the value was written without quotes */
    record Scalar(int line, String text, boolean isPlain) implements Node {

        private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

        @Override
        public boolean isNull() {
            return isPlain && NULLS.contains(text);
        }

        @Override
        public String description() {
            return isNull() ? "nothing" : "a single value";
        }
    }

    record Sequence(int line, List<Node> items) implements Node {
        @Override
        public String description() {
            return "a list";
        }
    }

    /** @param entries by key, in the order of the file */
    record Mapping(int line, Map<String, Entry> entries) implements Node {
        @Override
        public String description() {
            return "a map";
        }
    }

    /** @param line the line of the key */
    record Entry(int line, String key, Node value) {}
}
