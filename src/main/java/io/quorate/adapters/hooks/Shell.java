package io.quorate.adapters.hooks;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The program that runs hook scripts ({@code ProcessesShellCommand}).
 *
 * @param program a name or path, without arguments
 */
record Shell(String program) {

    private static final Set<String> POSIX_SHELLS =
            Set.of("sh", "bash", "dash", "ash", "ksh", "ksh93", "mksh", "oksh", "yash", "zsh", "rbash");

    /** Whether the program is a known POSIX shell. No quoting rules are assumed for other programs. */
    boolean isPosix() {
        Path name = Path.of(program).getFileName();
        return name != null && POSIX_SHELLS.contains(name.toString());
    }

    /** Whether the program is an executable file or is on the {@code PATH}. */
    boolean isFound() {
        return program.indexOf('/') >= 0 ? Files.isExecutable(Path.of(program)) : ProcessGroup.isOnPath(program);
    }

    /** Returns the script text for an unsafe value: a variable reference if possible, otherwise the sanitized value. */
    String render(Placeholder placeholder, String value, Quoting quoting) {
        boolean canExpandVariable = isPosix() && quoting != Quoting.VERBATIM;
        return canExpandVariable ? quoting.reference(placeholder.variable()) : SafeText.sanitize(value);
    }

    /**
     * Returns shell assignments to put before the script, for the variables that it references and for all variables
     * with non-ASCII values. The same variables are also passed in the environment, but the JVM corrupts non-ASCII
     * text there when Quorate runs in the C locale. The assignments go on the script's first line, so that line numbers
     * in error messages do not change.
     */
    String preamble(List<Placeholder> usedPlaceholders, HookValues values) {
        if (!isPosix()) {
            return "";
        }
        SortedMap<String, String> assignments = new TreeMap<>(values.environment());
        Set<String> usedVariables =
                Set.copyOf(usedPlaceholders.stream().map(Placeholder::variable).toList());
        assignments.entrySet().removeIf(e -> !usedVariables.contains(e.getKey()) && isAscii(e.getValue()));
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, String> variable : assignments.entrySet()) {
            text.append(variable.getKey())
                    .append('=')
                    .append(quoted(variable.getValue()))
                    .append("; ");
        }
        return text.toString();
    }

    /** Within single quotes, a POSIX shell reads every character literally except the single quote. */
    private static String quoted(String value) {
        return "'" + value.replace("'", "'\\''") + "'";
    }

    private static boolean isAscii(String value) {
        return value.chars().allMatch(c -> c < 128);
    }
}
