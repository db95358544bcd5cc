package io.quorate.http.v1;

import java.util.function.Predicate;

/** SQL's {@code LIKE}: {@code %} stands for any text, {@code _} for any character; case does not matter. */
public final class SqlLike {

    private SqlLike() {}

    public static Predicate<String> matcher(String pattern) {
        int[] lowerCasePattern = lowerCaseCodePoints(pattern.replaceAll("%+", "%"));
        return text -> matches(lowerCasePattern, lowerCaseCodePoints(text));
    }

    private static int[] lowerCaseCodePoints(String text) {
        return text.codePoints().map(Character::toLowerCase).toArray();
    }

    /** Backtracks to the latest {@code %} only, so the time is at most quadratic in the length of the text. */
    private static boolean matches(int[] pattern, int[] text) {
        int patternIndex = 0;
        int textIndex = 0;
        int indexAfterWildcard = 0;
        int wildcardMatchEnd = 0;
        while (textIndex < text.length) {
            if (patternIndex < pattern.length && pattern[patternIndex] == '%') {
                indexAfterWildcard = ++patternIndex;
                wildcardMatchEnd = textIndex;
            } else if (patternIndex < pattern.length
                    && (pattern[patternIndex] == '_' || pattern[patternIndex] == text[textIndex])) {
                patternIndex++;
                textIndex++;
            } else if (indexAfterWildcard > 0) {
                patternIndex = indexAfterWildcard;
                textIndex = ++wildcardMatchEnd;
            } else {
                return false;
            }
        }
        return patternIndex == pattern.length || (patternIndex == pattern.length - 1 && pattern[patternIndex] == '%');
    }
}
