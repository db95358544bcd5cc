package io.quorate.adapters.hooks;

import java.util.regex.Pattern;

/** Recognizes values that a shell reads literally in every quoting context. */
final class SafeText {

    private static final Pattern SAFE = Pattern.compile("[A-Za-z0-9_.:,/@%+=-]*");
    private static final Pattern NEITHER_SAFE_NOR_SPACE = Pattern.compile("[^A-Za-z0-9_.:,/@%+= -]");

    private SafeText() {}

    static boolean isSafe(String value) {
        return SAFE.matcher(value).matches();
    }

    /**
     * Replaces every character that is neither safe nor a space with {@code _}, for contexts that do not allow quoting.
     */
    static String sanitize(String value) {
        return NEITHER_SAFE_NOR_SPACE.matcher(value).replaceAll("_");
    }
}
