package io.quorate.base.regex;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.quorate.base.regex.RegexTokens.Token;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Runs an expression on RE2/J, in time proportional to the length of the text. */
final class LinearRegex implements UserPattern.Engine {

    /** RE2/J expands counted repetitions without a limit: three nested counts of 1000 would exhaust the heap. */
    private static final long MAX_EXPANDED_SIZE = 4_000;

    /** RE2/J compiles groups recursively. */
    private static final int MAX_DEPTH = 100;

    private final Pattern pattern;

    private LinearRegex(Pattern pattern) {
        this.pattern = pattern;
    }

    /** Empty if the expression is not in RE2 syntax, or RE2/J cannot compile it within the size limits. */
    static Optional<UserPattern.Engine> compile(String expression) {
        List<Token> tokens = RegexTokens.ofRe2(expression);
        if (!isWithinSizeLimits(tokens) || mayIgnoreCaseOfNonAscii(expression, tokens)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new LinearRegex(Pattern.compile(expression)));
        } catch (PatternSyntaxException e) {
            return Optional.empty();
        }
    }

    /**
     * Whether the expression ignores case and may contain non-ASCII characters. RE2/J is not used then, because it
     * folds the case of all Unicode letters. Java's {@code (?i)} folds only ASCII, and existing patterns must keep that
     * meaning.
     */
    private static boolean mayIgnoreCaseOfNonAscii(String expression, List<Token> tokens) {
        return tokens.stream().anyMatch(token -> token.setsFlag('i'))
                && (expression.contains("\\x{") || expression.chars().anyMatch(c -> c > 127));
    }

    private static boolean isWithinSizeLimits(List<Token> tokens) {
        Deque<Long> groupStarts = new ArrayDeque<>();
        long size = 0;
        long operandStart = 0;
        for (Token token : tokens) {
            switch (token.kind()) {
                case OPEN -> groupStarts.push(size++);
                case CLOSE -> operandStart = groupStarts.isEmpty() ? 0 : groupStarts.pop();
                case QUANTIFIER ->
                    size += 1
                            + (size - operandStart)
                                    * Math.min(Math.max(token.maxRepetitions() - 1, 0), MAX_EXPANDED_SIZE);
                case FLAGS -> {}
                case OR, CLASS, ATOM -> {
                    // A quantifier after an empty \Q\E sequence applies to the operand before that sequence.
                    operandStart = token.text().equals("\\Q\\E") ? operandStart : size;
                    size += token.text().startsWith("\\Q") ? token.text().length() : 1;
                }
            }
            if (size > MAX_EXPANDED_SIZE || groupStarts.size() > MAX_DEPTH) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean find(String text) {
        return pattern.matcher(text).find();
    }

    @Override
    public Optional<String> firstGroup(String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? Optional.ofNullable(matcher.group(1)) : Optional.empty();
    }

    @Override
    public int groupCount() {
        return pattern.groupCount();
    }
}
