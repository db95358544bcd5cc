package io.quorate.base.regex;

import java.util.regex.PatternSyntaxException;

/**
 * Translates regular expressions from Go (RE2) syntax to Java syntax. Only three constructs need rewriting: named
 * groups {@code (?P<n>…)}, POSIX classes {@code [[:digit:]]}, and {@code [} and {@code &&} inside brackets, which are
 * literals in Go but operators in Java.
 */
final class RegexSyntax {

    private RegexSyntax() {}

    /** @throws PatternSyntaxException for an unknown POSIX class */
    static String toJava(String expression) {
        StringBuilder javaExpression = new StringBuilder();
        boolean inBrackets = false;
        int i = 0;
        while (i < expression.length()) {
            int length = tokenLength(expression, i, inBrackets);
            String token = expression.substring(i, i + length);
            javaExpression.append(translateToken(token, inBrackets));
            if (!inBrackets && token.startsWith("[")) {
                inBrackets = true;
            } else if (inBrackets && token.equals("]")) {
                inBrackets = false;
            }
            i += length;
        }
        return javaExpression.toString();
    }

    /** The length of the token that starts at the index. */
    private static int tokenLength(String text, int index, boolean inBrackets) {
        if (text.startsWith("\\Q", index) && !inBrackets) {
            int end = text.indexOf("\\E", index);
            return end < 0 ? text.length() - index : end + 2 - index;
        }
        if (text.charAt(index) == '\\') {
            return Math.min(2, text.length() - index);
        }
        if (!inBrackets && text.startsWith("(?P<", index)) {
            return 4;
        }
        if (!inBrackets && text.charAt(index) == '[') {
            // A closing bracket directly after the opening bracket is a literal.
            int length = text.startsWith("[^", index) ? 2 : 1;
            return text.startsWith("]", index + length) ? length + 1 : length;
        }
        if (inBrackets && text.startsWith("[:", index)) {
            int end = text.indexOf(":]", index + 2);
            return end < 0 ? 1 : end + 2 - index;
        }
        return inBrackets && text.startsWith("&&", index) ? 2 : 1;
    }

    private static String translateToken(String token, boolean inBrackets) {
        if (token.equals("(?P<")) {
            return "(?<";
        }
        if (!inBrackets) {
            return token.length() > 1 && token.startsWith("[") && token.endsWith("]")
                    ? token.substring(0, token.length() - 1) + "\\]"
                    : token;
        }
        if (token.equals("&&")) {
            return "\\&\\&";
        }
        if (token.equals("[")) {
            return "\\[";
        }
        return token.startsWith("[:") ? translatePosixClass(token) : token;
    }

    private static String translatePosixClass(String token) {
        boolean negated = token.startsWith("[:^");
        String name = token.substring(negated ? 3 : 2, token.length() - 2);
        String propertyEscape = negated ? "\\P" : "\\p";
        return switch (name) {
            case "alnum" -> propertyEscape + "{Alnum}";
            case "alpha" -> propertyEscape + "{Alpha}";
            case "ascii" -> propertyEscape + "{ASCII}";
            case "blank" -> propertyEscape + "{Blank}";
            case "cntrl" -> propertyEscape + "{Cntrl}";
            case "digit" -> propertyEscape + "{Digit}";
            case "graph" -> propertyEscape + "{Graph}";
            case "lower" -> propertyEscape + "{Lower}";
            case "print" -> propertyEscape + "{Print}";
            case "punct" -> propertyEscape + "{Punct}";
            case "space" -> propertyEscape + "{Space}";
            case "upper" -> propertyEscape + "{Upper}";
            case "word" -> negated ? "\\W" : "\\w";
            case "xdigit" -> propertyEscape + "{XDigit}";
            default -> throw new PatternSyntaxException("unknown character class " + token, token, 0);
        };
    }
}
