package io.quorate.http.v1;

import java.util.function.Predicate;

/** SQL's {@code LIKE}: {@code %} stands for any text, {@code _} for any character; case does not matter. */
public final class SqlLike {

    private SqlLike() {}

    public static Predicate<String> matcher(String pattern) {
        int[] folded = folded(pattern.replaceAll("%+", "%"));
        return text -> matches(folded, folded(text));
    }

    private static int[] folded(String text) {
        return text.codePoints().map(Character::toLowerCase).toArray();
    }

    /** Backtracks to the latest {@code %} only, so the time is at most quadratic in the length of the text. */
    private static boolean matches(int[] pattern, int[] text) {
        int p = 0;
        int t = 0;
        int afterWildcard = 0;
        int consumed = 0;
        while (t < text.length) {
            if (p < pattern.length && pattern[p] == '%') {
                afterWildcard = ++p;
                consumed = t;
            } else if (p < pattern.length && (pattern[p] == '_' || pattern[p] == text[t])) {
                p++;
                t++;
            } else if (afterWildcard > 0) {
                p = afterWildcard;
                t = ++consumed;
            } else {
                return false;
            }
        }
        return p == pattern.length || (p == pattern.length - 1 && pattern[p] == '%');
    }
}
