package io.quorate.base.regex;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits a regular expression into escapes, character classes, group delimiters, quantifiers and literals. */
final class RegexTokens {

    private static final Pattern ESCAPE =
            Pattern.compile("\\\\(?:Q.*?(?:\\\\E|\\z)|[pPxN]\\{[^}]*}|b\\{g}|c.|.)", Pattern.DOTALL);
    private static final Pattern GROUP = Pattern.compile("\\((?:\\?(?:([a-zA-Z]*)(?:-([a-zA-Z]*))?[:)])?)?");
    private static final Pattern QUANTIFIER = Pattern.compile("(?:[?*+]|\\{(\\d{1,18})(?:,(\\d{1,18})?)?})[?+]?");
    private static final Pattern COMMENT = Pattern.compile("\\s|#.*");

    enum Kind {
        OPEN,
        CLOSE,
        FLAGS,
        OR,
        QUANTIFIER,
        CLASS,
        ATOM
    }

    /** {@code min} and {@code max} are the numbers in a counted quantifier, and 1 for any other token. */
    record Token(Kind kind, String text, long minRepetitions, long maxRepetitions) {

        boolean setsFlag(char flag) {
            return (kind == Kind.OPEN || kind == Kind.FLAGS) && text.indexOf(flag) >= 0;
        }
    }

    private final String expression;
    private final boolean allowsNestedClasses;
    private final List<Token> tokens = new ArrayList<>();
    private final Deque<Boolean> outerCommentModes = new ArrayDeque<>();
    private boolean inCommentMode;
    private int position;

    private RegexTokens(String expression, boolean allowsNestedClasses) {
        this.expression = expression;
        this.allowsNestedClasses = allowsNestedClasses;
    }

    /** Leaves out the comments and white space of {@code (?x)}. */
    static List<Token> ofJava(String expression) {
        return new RegexTokens(expression, true).read();
    }

    static List<Token> ofRe2(String expression) {
        return new RegexTokens(expression, false).read();
    }

    private List<Token> read() {
        while (position < expression.length()) {
            Matcher comment = matcherAt(COMMENT, position);
            if (inCommentMode && comment.lookingAt()) {
                position = comment.end();
            } else {
                readToken();
            }
        }
        return tokens;
    }

    private void readToken() {
        Matcher quantifier = matcherAt(QUANTIFIER, position);
        Matcher group = matcherAt(GROUP, position);
        char firstChar = expression.charAt(position);
        if (quantifier.lookingAt()) {
            long min = quantifier.group(1) == null ? 1 : Long.parseLong(quantifier.group(1));
            long max = quantifier.group(2) == null ? min : Long.parseLong(quantifier.group(2));
            tokens.add(new Token(Kind.QUANTIFIER, quantifier.group(), min, max));
            position = quantifier.end();
        } else if (group.lookingAt()) {
            readGroupStart(group);
        } else if (firstChar == ')') {
            inCommentMode = !outerCommentModes.isEmpty() && outerCommentModes.pop();
            addToken(Kind.CLOSE, position + 1);
        } else if (firstChar == '[') {
            addToken(Kind.CLASS, endOfClass());
        } else {
            addToken(firstChar == '|' ? Kind.OR : Kind.ATOM, endOfAtom(position));
        }
    }

    private void readGroupStart(Matcher group) {
        boolean opensGroup = !group.group().endsWith(")");
        if (opensGroup) {
            outerCommentModes.push(inCommentMode);
        }
        inCommentMode = (inCommentMode || hasCommentFlag(group.group(1))) && !hasCommentFlag(group.group(2));
        addToken(opensGroup ? Kind.OPEN : Kind.FLAGS, group.end());
    }

    private static boolean hasCommentFlag(@Nullable String flags) {
        return flags != null && flags.contains("x");
    }

    private int endOfClass() {
        int depth = 0;
        int end = position;
        do {
            char nextChar = expression.charAt(end);
            if (!allowsNestedClasses
                    && depth > 0
                    && expression.startsWith("[:", end)
                    && expression.indexOf(":]", end) > 0) {
                end = expression.indexOf(":]", end) + 2;
            } else if (nextChar == '[' && (allowsNestedClasses || depth == 0)) {
                depth++;
                end += expression.startsWith("[^", end) ? 2 : 1;
                // A leading closing bracket is a literal.
                end += expression.startsWith("]", end) ? 1 : 0;
            } else {
                depth -= nextChar == ']' ? 1 : 0;
                end = endOfAtom(end);
            }
        } while (depth > 0 && end < expression.length());
        return end;
    }

    private int endOfAtom(int start) {
        Matcher escape = matcherAt(ESCAPE, start);
        return escape.lookingAt() ? escape.end() : start + 1;
    }

    private Matcher matcherAt(Pattern pattern, int start) {
        return pattern.matcher(expression).region(start, expression.length());
    }

    private void addToken(Kind kind, int end) {
        tokens.add(new Token(kind, expression.substring(position, end), 1, 1));
        position = end;
    }
}
