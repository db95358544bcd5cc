package io.quorate.adapters.hooks;

import io.quorate.base.text.Suggestion;
import io.quorate.config.hooks.HookPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A hook's command, split into literal text and placeholders.
 *
 * <p>Braces that do not enclose a known placeholder are literal text, as in {@code ${VAR}},
 * {@code awk '{print $1}'} or JSON.
 * {@link #script} substitutes the placeholders.
 */
public final class HookCommand {

    private static final Pattern BRACED_NAME = Pattern.compile("\\{([A-Za-z][A-Za-z0-9_]*)}");

    /** Literal text, or a placeholder with its quoting context. */
    private record Part(String text, Optional<Placeholder> placeholder, Quoting quoting) {}

    private final HookPoint point;
    private final int position;
    private final boolean asynchronous;
    private final String text;
    private final List<Part> parts = new ArrayList<>();
    private final List<HookWarning> warnings = new ArrayList<>();

    private HookCommand(HookPoint point, int position, String text, boolean asynchronous) {
        this.point = point;
        this.position = position;
        this.text = text;
        this.asynchronous = asynchronous;
    }

    /**
     * Parses a hook's command.
     *
     * @param point the hook point; hooks that run after a role swap support neither placeholders nor a trailing
     *     {@code &}
     * @param position the one-based position in the hook list
     */
    public static HookCommand parse(HookPoint point, int position, String text) {
        String trimmed = text.strip();
        boolean asynchronous = trimmed.endsWith("&") && !point.isRoleSwap();
        HookCommand command = new HookCommand(
                point, position, asynchronous ? trimmed.replaceAll("[&\\s]+$", "") : trimmed, asynchronous);
        if (point.isRoleSwap()) {
            command.parts.add(new Part(trimmed, Optional.empty(), Quoting.UNQUOTED));
        } else {
            command.tokenize();
        }
        return command;
    }

    /** Whether the command ended in {@code &}. */
    public boolean isAsynchronous() {
        return asynchronous;
    }

    /** Warnings about likely mistakes in the command. */
    public List<HookWarning> warnings() {
        return List.copyOf(warnings);
    }

    /** The command as written, without the trailing {@code &}. */
    @Override
    public String toString() {
        return text;
    }

    /** Returns the command with unquoted values, for display only. The result must never be executed. */
    public String describe(HookValues values) {
        return join(part -> part.placeholder().flatMap(values::value).orElse(part.text()));
    }

    /** Builds the script for the shell, in which no value can be interpreted as code. */
    String script(HookValues values, Shell shell) {
        return shell.preamble(placeholdersNeedingVariables(values), values) + join(part -> render(part, values, shell))
                + "\n";
    }

    private List<Placeholder> placeholdersNeedingVariables(HookValues values) {
        return parts.stream()
                .filter(part -> part.quoting() != Quoting.VERBATIM)
                .flatMap(part -> part.placeholder().stream())
                .filter(placeholder -> values.value(placeholder)
                        .filter(value -> !SafeText.isSafe(value))
                        .isPresent())
                .distinct()
                .toList();
    }

    private static String render(Part part, HookValues values, Shell shell) {
        Optional<Placeholder> placeholder = part.placeholder();
        Optional<String> value = placeholder.flatMap(values::value);
        if (placeholder.isEmpty() || value.isEmpty()) {
            return part.text();
        }
        return SafeText.isSafe(value.get())
                ? value.get()
                : shell.render(placeholder.get(), value.get(), part.quoting());
    }

    private String join(Function<Part, String> replacement) {
        return parts.stream().map(replacement).collect(Collectors.joining());
    }

    private void tokenize() {
        ShellScanner scanner = new ShellScanner(text);
        Matcher bracedName = BRACED_NAME.matcher(text);
        int literalStart = 0;
        while (!scanner.isAtEnd()) {
            int index = scanner.position();
            Optional<Placeholder> placeholder = placeholderAt(index, bracedName);
            if (placeholder.isEmpty()) {
                scanner.advance();
                continue;
            }
            parts.add(new Part(text.substring(literalStart, index), Optional.empty(), Quoting.UNQUOTED));
            parts.add(new Part(bracedName.group(), placeholder, scanner.quoting()));
            warnIfVerbatim(bracedName.group(), scanner.quoting());
            scanner.skip(bracedName.group().length());
            literalStart = scanner.position();
        }
        parts.add(new Part(text.substring(literalStart), Optional.empty(), Quoting.UNQUOTED));
        if (scanner.hasUnclosedConstruct()) {
            addWarning("a quote, a substitution or a here-document is not closed");
        }
    }

    private Optional<Placeholder> placeholderAt(int index, Matcher bracedName) {
        boolean isVariable = index > 0 && text.charAt(index - 1) == '$';
        if (text.charAt(index) != '{'
                || isVariable
                || !bracedName.region(index, text.length()).lookingAt()) {
            return Optional.empty();
        }
        String name = bracedName.group(1);
        Optional<Placeholder> placeholder = Placeholder.ofName(name);
        if (placeholder.isEmpty()) {
            Suggestion.nearest(name, Placeholder.allNames().stream().sorted().toList(), 2)
                    .ifPresent(suggestion ->
                            addWarning("{%s} is not a placeholder and is left unchanged; did you mean {%s}?"
                                    .formatted(name, suggestion)));
        }
        return placeholder;
    }

    private void warnIfVerbatim(String placeholder, Quoting quoting) {
        if (quoting == Quoting.VERBATIM) {
            addWarning(placeholder
                    + " is in a here-document with a quoted delimiter, where characters other than letters, digits,"
                    + " blanks and _.:,/@%+=- become '_'; leave the delimiter unquoted");
        }
    }

    private void addWarning(String message) {
        warnings.add(new HookWarning(point, position, message));
    }
}
