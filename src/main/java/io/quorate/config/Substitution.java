package io.quorate.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Substitutes variables and file contents in a string: <code>${NAME}</code>, <code>${env:NAME}</code>,
 * <code>${file:/path}</code>. A default for an unset variable may follow <code>:-</code> before the closing brace. A
 * doubled dollar sign before the opening brace stands for a literal dollar sign. Substituted text is not scanned again.
 */
final class Substitution {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\$\\{|\\$\\{([^}]*)}");
    private static final Pattern VARIABLE =
            Pattern.compile("(?<env>env:)?(?<name>[A-Za-z_][A-Za-z0-9_]*)(?::-(?<default>.*))?", Pattern.DOTALL);
    private static final String FILE_PREFIX = "file:";

    /**
     * How to treat a placeholder. The rules differ because orchestrator and the shell give <code>${NAME}</code> their
     * own meanings.
     */
    enum Rule {
        /** All forms are replaced; a variable that is not set is an error. */
        STRICT,
        /** An unset <code>${NAME}</code> becomes empty, as in orchestrator's two MySQL password keys. */
        UNSET_IS_EMPTY,
        /**
         * For shell commands: <code>${NAME}</code> is left for the shell to expand, since the shell has the same
         * variables and more.
         */
        SHELL
    }

    /**
     * The result of a substitution.
     *
     * @param text the substituted text; must not be used if there is an error
     * @param warning reports an unset variable that was replaced by an empty string, as orchestrator does
     * @param variables the variables referenced, whether or not they are set
     */
    record Outcome(String text, Optional<String> error, Optional<String> warning, Set<String> variables) {

        /**
         * Returns the error in a form that is safe to show if the value is a secret. The normal message quotes a
         * malformed placeholder, which could be part of the secret.
         */
        Optional<String> redactedError() {
            return error.map(reason -> reason.startsWith("${")
                    ? "the braces after $ contain no variable name; write $${ for a literal ${"
                    : reason);
        }

        static Outcome of(String text) {
            return new Outcome(text, Optional.empty(), Optional.empty(), Set.of());
        }
    }

    private final ConfigEnvironment environment;

    Substitution(ConfigEnvironment environment) {
        this.environment = environment;
    }

    Outcome apply(String text, Rule rule) {
        Matcher placeholders = PLACEHOLDER.matcher(text);
        StringBuilder result = new StringBuilder();
        Optional<String> warning = Optional.empty();
        Set<String> variables = new TreeSet<>();
        while (placeholders.find()) {
            Outcome part = replacement(placeholders.group(), Optional.ofNullable(placeholders.group(1)), rule);
            variables.addAll(part.variables());
            if (part.error().isPresent()) {
                return new Outcome(text, part.error(), Optional.empty(), variables);
            }
            warning = warning.or(part::warning);
            placeholders.appendReplacement(result, Matcher.quoteReplacement(part.text()));
        }
        placeholders.appendTail(result);
        return new Outcome(result.toString(), Optional.empty(), warning, variables);
    }

    private Outcome replacement(String placeholder, Optional<String> placeholderBody, Rule rule) {
        if (placeholderBody.isEmpty()) {
            return Outcome.of(rule == Rule.SHELL ? placeholder : "${");
        }
        String body = placeholderBody.get();
        if (body.startsWith(FILE_PREFIX)) {
            return fileContent(body.substring(FILE_PREFIX.length()));
        }
        Matcher variable = VARIABLE.matcher(body);
        boolean matches = variable.matches();
        if (rule == Rule.SHELL && !(matches && variable.group("env") != null)) {
            return Outcome.of(placeholder);
        }
        if (!matches) {
            return failure(placeholder
                    + " is neither ${NAME}, ${env:NAME:-default} nor ${file:/path}; write $${ for a literal ${");
        }
        return substituteVariable(variable, rule);
    }

    private Outcome substituteVariable(Matcher variable, Rule rule) {
        String name = variable.group("name");
        Optional<String> value = Optional.ofNullable(environment.variables().get(name))
                .or(() -> Optional.ofNullable(variable.group("default")));
        if (value.isPresent()) {
            return new Outcome(value.get(), Optional.empty(), Optional.empty(), Set.of(name));
        }
        String unsetMessage = "the environment variable " + name + " is not set";
        if (rule == Rule.UNSET_IS_EMPTY && variable.group("env") == null) {
            return new Outcome(
                    "", Optional.empty(), Optional.of(unsetMessage + ", so an empty string is used"), Set.of(name));
        }
        return failure(unsetMessage + "; set it, or give a default: ${env:" + name + ":-default}");
    }

    private Outcome fileContent(String path) {
        try {
            Path file = environment.resolve(path);
            return Outcome.of(FileErrors.readText(file).stripTrailing());
        } catch (IOException | RuntimeException e) {
            return failure("the file " + path + " cannot be read: " + FileErrors.reason(e));
        }
    }

    private static Outcome failure(String reason) {
        return new Outcome("", Optional.of(reason), Optional.empty(), Set.of());
    }
}
