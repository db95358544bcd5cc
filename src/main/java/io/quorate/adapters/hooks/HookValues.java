package io.quorate.adapters.hooks;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The input of a hook list: placeholder values, environment variables and script arguments. */
public sealed interface HookValues permits HookContext, RoleSwap, DataCopy, ServerRestart {

    /** Returns the placeholder's value; empty if the placeholder should stay unchanged. */
    Optional<String> value(Placeholder placeholder);

    /** Identifies the recovery or operation; the UID stays the same if its hooks run again. */
    String uid();

    /** The script's positional arguments. */
    default List<String> arguments() {
        return List.of();
    }

    /**
     * The hook's environment variables. For an absent value, the {@code ORC_} variable is omitted and the
     * {@code QUORATE_} variable is empty.
     */
    default SortedMap<String, String> environment() {
        SortedMap<String, String> variables = new TreeMap<>();
        for (Placeholder placeholder : Placeholder.values()) {
            Optional<String> value = value(placeholder);
            variables.put(placeholder.variable(), value.orElse(""));
            placeholder.legacyVariable().ifPresent(name -> value.ifPresent(text -> variables.put(name, text)));
        }
        return variables;
    }
}
