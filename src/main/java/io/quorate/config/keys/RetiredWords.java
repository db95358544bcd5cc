package io.quorate.config.keys;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The values that a key no longer accepts, and their replacements. A file or a request with such a value is refused. A
 * stored policy is read as if it had the replacement.
 */
public final class RetiredWords {

    private static final Map<Key<?>, Map<String, String>> REPLACEMENTS =
            Map.of(RecoveryKeys.AUTOMATIC_REJOIN, Map.of("clone", "rebuild"));

    private RetiredWords() {}

    public static Optional<String> replacement(Key<?> key, String word) {
        return Optional.ofNullable(REPLACEMENTS.getOrDefault(key, Map.of()).get(word.toLowerCase(Locale.ROOT)));
    }

    /** The end of an error message that has named the key and its value. Empty if the value was never accepted. */
    public static Optional<String> advice(Key<?> key, String word) {
        return replacement(key, word).map(replacement -> ", which no longer exists; use \"" + replacement + "\"");
    }
}
