package io.quorate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.hooks.HookDefinition;
import io.quorate.hooks.HookPoint;
import io.quorate.text.Suggestion;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Reads named sets of hook lists, each list in the same syntax as a top-level list. Reports every error. */
final class HookSetsReader {

    private static final List<String> LISTS =
            Arrays.stream(HookPoint.values()).map(HookPoint::key).toList();
    private static final int MAX_EDIT_DISTANCE = 4;

    private final BiFunction<JsonNode, Consumer<String>, Optional<List<HookDefinition>>> listReader;
    private final Consumer<String> errors;
    private boolean hasError;

    /**
     * @param listReader reads one list and reports its errors
     * @param errors receives error messages, which omit the name of the key
     */
    HookSetsReader(
            BiFunction<JsonNode, Consumer<String>, Optional<List<HookDefinition>>> listReader,
            Consumer<String> errors) {
        this.listReader = listReader;
        this.errors = errors;
    }

    /** Empty if an error was reported. */
    Optional<Map<String, Map<HookPoint, List<HookDefinition>>>> read(JsonNode sets) {
        Map<String, Map<HookPoint, List<HookDefinition>>> all = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> set : sets.properties()) {
            if (set.getValue().isObject() && !set.getKey().isBlank()) {
                all.put(set.getKey(), set(set.getKey(), set.getValue()));
            } else {
                error("the hook set \"" + set.getKey() + "\" must have a non-blank name and be an object of hook lists");
            }
        }
        return hasError ? Optional.empty() : Optional.of(Collections.unmodifiableMap(all));
    }

    private Map<HookPoint, List<HookDefinition>> set(String name, JsonNode set) {
        Map<HookPoint, List<HookDefinition>> read = new EnumMap<>(HookPoint.class);
        for (Map.Entry<String, JsonNode> list : set.properties()) {
            String where = "in \"" + name + "\", " + list.getKey() + " ";
            Optional<HookPoint> point = HookPoint.ofKey(list.getKey());
            if (point.isEmpty()) {
                error(where + "is not a known hook list"
                        + Suggestion.nearest(list.getKey(), LISTS, MAX_EDIT_DISTANCE)
                                .map(near -> "; did you mean " + near + "?")
                                .orElse(""));
            } else if (!list.getValue().isArray()) {
                error(where + "is not a list");
            } else {
                listReader
                        .apply(list.getValue(), message -> error(where + message))
                        .ifPresent(definitions -> read.put(point.get(), definitions));
            }
        }
        return Collections.unmodifiableMap(read);
    }

    private void error(String message) {
        hasError = true;
        errors.accept(message);
    }
}
