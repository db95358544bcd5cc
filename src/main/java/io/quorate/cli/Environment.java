package io.quorate.cli;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The client's environment variables. Normally {@code QUORATE_} variables take precedence over {@code ORCHESTRATOR_}
 * and {@code HAM4DB_} variables. If the program was invoked under the name of orchestrator's or ham4db's client, the
 * variables with that client's prefix come first.
 */
record Environment(Map<String, String> variables, String program, String user) {

    private static final List<String> PREFIXES = List.of("QUORATE_", "ORCHESTRATOR_", "HAM4DB_");

    Environment {
        variables = Map.copyOf(variables);
    }

    static Environment ofProcess() {
        return new Environment(
                System.getenv(),
                System.getProperty("quorate.client.program", "quorate-client"),
                System.getProperty("user.name", "unknown"));
    }

    /** Whether the program was invoked under another name, such as {@code orchestrator-client}. */
    boolean isLegacyProgramName() {
        return !program.startsWith("quorate");
    }

    /** An empty variable counts as unset. */
    Optional<String> get(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    /** @param name the variable's name without its prefix, such as {@code API} */
    Optional<String> clientVariable(String name) {
        for (String prefix : PREFIXES) {
            if (program.startsWith(prefix.substring(0, prefix.length() - 1).toLowerCase(java.util.Locale.ROOT))
                    && get(prefix + name).isPresent()) {
                return get(prefix + name);
            }
        }
        for (String prefix : PREFIXES) {
            Optional<String> value = get(prefix + name);
            if (value.isPresent()) {
                return value;
            }
        }
        return Optional.empty();
    }
}
