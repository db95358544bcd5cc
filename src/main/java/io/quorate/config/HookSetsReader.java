package io.quorate.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.base.text.Suggestion;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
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

    private static final List<String> HOOK_LIST_NAMES =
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
        Map<String, Map<HookPoint, List<HookDefinition>>> hookSets = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> set : sets.properties()) {
            if (set.getValue().isObject() && !set.getKey().isBlank()) {
                hookSets.put(set.getKey(), readSet(set.getKey(), set.getValue()));
            } else {
                error("the hook set \"" + set.getKey()
                        + "\" must have a non-blank name and be an object of hook lists");
            }
        }
        return hasError ? Optional.empty() : Optional.of(Collections.unmodifiableMap(hookSets));
    }

    private Map<HookPoint, List<HookDefinition>> readSet(String name, JsonNode set) {
        Map<HookPoint, List<HookDefinition>> hookLists = new EnumMap<>(HookPoint.class);
        for (Map.Entry<String, JsonNode> list : set.properties()) {
            String messagePrefix = "in \"" + name + "\", " + list.getKey() + " ";
            Optional<HookPoint> point = HookPoint.ofKey(list.getKey());
            if (point.isEmpty()) {
                error(messagePrefix + "is not a known hook list"
                        + Suggestion.nearest(list.getKey(), HOOK_LIST_NAMES, MAX_EDIT_DISTANCE)
                                .map(similarName -> "; did you mean " + similarName + "?")
                                .orElse(""));
            } else if (!list.getValue().isArray()) {
                error(messagePrefix + "is not a list");
            } else {
                listReader
                        .apply(list.getValue(), message -> error(messagePrefix + message))
                        .ifPresent(definitions -> hookLists.put(point.get(), definitions));
            }
        }
        return Collections.unmodifiableMap(hookLists);
    }

    private void error(String message) {
        hasError = true;
        errors.accept(message);
    }
}
