package io.quorate.base.regex;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A regular expression from a configuration file, a policy or a request. Every search ends in bounded time. An
 * expression in RE2 (Go) syntax runs on {@link LinearRegex}. An expression that needs Java-only syntax, such as
 * lookaround, runs on {@link BacktrackingRegex}, which has a step limit. Immutable and thread-safe.
 */
public final class UserPattern {

    private static final Pattern POSIX_CLASS = Pattern.compile("\\[:\\^?[a-z]+:]");

    /**
     * Matches escapes that are valid in both Java and RE2 syntax but have different meanings: {@code \v}, octal escapes
     * and back references.
     */
    private static final Pattern AMBIGUOUS_ESCAPE = Pattern.compile("\\\\[v0-9]");

    /** The outcome of a search. */
    public enum Result {
        FOUND,
        NOT_FOUND,
        /** The search was abandoned because it exceeded its step limit or overflowed the stack. */
        UNDECIDED
    }

    interface Engine {
        boolean find(String text);

        Optional<String> firstGroup(String text);

        int groupCount();
    }

    private final String expression;
    private final Engine engine;

    private UserPattern(String expression, Engine engine) {
        this.expression = expression;
        this.engine = engine;
    }

    /**
     * Compiles an expression in Java or RE2 (Go) syntax. Inside a character class, {@code [} and {@code &&} are Java's
     * union and intersection.
     *
     * @throws PatternSyntaxException if the expression is valid in neither syntax
     */
    public static UserPattern compile(String expression) {
        boolean hasSetOperation = RegexTokens.ofJava(expression).stream()
                .filter(token -> token.kind() == RegexTokens.Kind.CLASS)
                .map(token -> POSIX_CLASS.matcher(token.text().substring(1)).replaceAll(""))
                .anyMatch(classContent -> classContent.contains("[") || classContent.contains("&&"));
        try {
            return hasSetOperation ? compileJava(expression) : compileGo(expression);
        } catch (PatternSyntaxException e) {
            return hasSetOperation ? compileGo(expression) : compileJava(expression);
        }
    }

    /** As {@link #compile}, but inside brackets {@code [} and {@code &&} are literals, as in orchestrator. */
    public static UserPattern compileGo(String expression) {
        Optional<Engine> linearEngine = LinearRegex.compile(expression);
        if (linearEngine.isPresent() && !isAmbiguous(expression)) {
            return new UserPattern(expression, linearEngine.get());
        }
        try {
            return new UserPattern(expression, new BacktrackingRegex(RegexSyntax.toJava(expression)));
        } catch (PatternSyntaxException e) {
            return new UserPattern(expression, linearEngine.orElseThrow(() -> e));
        }
    }

    private static UserPattern compileJava(String expression) {
        return new UserPattern(expression, new BacktrackingRegex(expression));
    }

    private static boolean isAmbiguous(String expression) {
        return AMBIGUOUS_ESCAPE.matcher(expression).find()
                || RegexTokens.ofRe2(expression).stream().anyMatch(token -> token.setsFlag('U'));
    }

    /** Searches anywhere in the text. */
    public Result search(String text) {
        return runWithinLimits(() -> engine.find(text) ? Result.FOUND : Result.NOT_FOUND, Result.UNDECIDED);
    }

    /**
     * Whether the text contains a match. An abandoned search counts as no match, which is the safe result for a pattern
     * that selects something.
     */
    public boolean isFoundIn(String text) {
        return search(text) == Result.FOUND;
    }

    /**
     * Whether the text may contain a match. An abandoned search counts as a match, which is the safe result for a
     * pattern that forbids an action.
     */
    public boolean mayBeFoundIn(String text) {
        return search(text) != Result.NOT_FOUND;
    }

    /** The text that the first group captured; empty if the pattern has no group or does not match. */
    public Optional<String> firstGroupIn(String text) {
        return hasGroup() ? runWithinLimits(() -> engine.firstGroup(text), Optional.empty()) : Optional.empty();
    }

    public boolean hasGroup() {
        return engine.groupCount() > 0;
    }

    private static <T> T runWithinLimits(Supplier<T> search, T resultIfAbandoned) {
        try {
            return search.get();
        } catch (BacktrackingRegex.StepLimitExceeded | StackOverflowError e) {
            // The stack can overflow because Java's matcher recurses once per repetition of a group.
            return resultIfAbandoned;
        }
    }

    /** The expression as written. */
    public String pattern() {
        return expression;
    }

    @Override
    public String toString() {
        return expression;
    }
}
