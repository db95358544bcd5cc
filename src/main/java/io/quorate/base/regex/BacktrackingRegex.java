package io.quorate.base.regex;

import io.quorate.base.regex.RegexTokens.Token;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a regular expression on {@code java.util.regex} with a limit on the work done. The limit counts matching steps
 * instead of time, so a result does not depend on the node or its load.
 */
final class BacktrackingRegex implements UserPattern.Engine {

    private static final long BASE_STEPS = 1_000_000;
    private static final long STEPS_PER_CHARACTER = 100;

    /**
     * An empty lookahead that is inserted into the expression. It always matches, and with transparent bounds it makes
     * the matcher call {@link CharSequence#length}, where steps are counted. Without it, backtracking among empty
     * matches would read no character and escape the step limit.
     */
    private static final String CHECKPOINT = "(?=)";

    /**
     * Passing a checkpoint costs one step, plus one for every {@code SIZE_PER_STEP} units of the expression's size, so
     * a larger expression reaches the step limit sooner. The size counts tokens and mandatory repetitions.
     */
    private static final int SIZE_PER_STEP = 32;

    private final Pattern pattern;
    private final long checkpointSteps;

    /** @throws java.util.regex.PatternSyntaxException if the expression is not in Java syntax */
    BacktrackingRegex(String expression) {
        // Compiled as written first, so that a syntax error names the right position.
        List<Token> tokens = RegexTokens.ofJava(Pattern.compile(expression).pattern());
        StringBuilder instrumentedExpression = new StringBuilder(CHECKPOINT);
        for (Token token : tokens) {
            instrumentedExpression.append(
                    switch (token.kind()) {
                        case OR, CLOSE -> CHECKPOINT + token.text();
                        case QUANTIFIER -> token.text() + CHECKPOINT;
                        case OPEN, FLAGS, CLASS, ATOM -> token.text();
                    });
        }
        this.pattern = Pattern.compile(instrumentedExpression.toString());
        this.checkpointSteps =
                1 + tokens.stream().mapToLong(Token::minRepetitions).sum() / SIZE_PER_STEP;
    }

    @Override
    public boolean find(String text) {
        return matcher(text).find();
    }

    @Override
    public Optional<String> firstGroup(String text) {
        Matcher matcher = matcher(text);
        return matcher.find() ? Optional.ofNullable(matcher.group(1)) : Optional.empty();
    }

    @Override
    public int groupCount() {
        return pattern.matcher("").groupCount();
    }

    private Matcher matcher(String text) {
        return pattern.matcher(new StepCountingText(text)).useTransparentBounds(true);
    }

    /** Thrown when a search exceeds its step limit. */
    static final class StepLimitExceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StepLimitExceeded() {
            super(null, null, false, false);
        }
    }

    private final class StepCountingText implements CharSequence {
        private final String text;
        private long stepsLeft;

        StepCountingText(String text) {
            this.text = text;
            this.stepsLeft = BASE_STEPS + STEPS_PER_CHARACTER * text.length();
        }

        private void consumeSteps(long steps) {
            stepsLeft -= steps;
            if (stepsLeft < 0) {
                throw new StepLimitExceeded();
            }
        }

        @Override
        public int length() {
            consumeSteps(checkpointSteps);
            return text.length();
        }

        @Override
        public char charAt(int index) {
            consumeSteps(1);
            return text.charAt(index);
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
