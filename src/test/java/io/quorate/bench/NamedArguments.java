package io.quorate.bench;

import java.util.Map;
import java.util.TreeMap;

/** A benchmark's arguments, each in the form {@code name=value}. */
final class NamedArguments {

    private final Map<String, String> values = new TreeMap<>();

    NamedArguments(String[] arguments, String... defaults) {
        for (String entry : defaults) {
            String[] pair = entry.split("=", 2);
            values.put(pair[0], pair[1]);
        }
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            if (pair.length < 2 || values.replace(pair[0], pair[1]) == null) {
                throw new IllegalArgumentException(
                        "Unknown argument " + argument + "; use name=value with " + values.keySet());
            }
        }
    }

    String text(String name) {
        return values.getOrDefault(name, "");
    }

    int number(String name) {
        return Integer.parseInt(text(name));
    }

    @Override
    public String toString() {
        return values.toString();
    }
}
