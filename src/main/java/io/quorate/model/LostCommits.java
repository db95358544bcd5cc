package io.quorate.model;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records that a failover has promoted a server without commits that clients may have seen succeed. Stored in a tag of
 * that server.
 */
public record LostCommits(Certainty certainty, String recoveryUid) {

    public static final String TAG = "lost-commits";

    private static final Pattern TAG_VALUE_PATTERN = Pattern.compile("(known|possible);recovery:(.+)");

    public enum Certainty {
        /** Quorate cannot prove that the server has every acknowledged commit. */
        POSSIBLE,
        /** Quorate has seen transactions that the server lacks. */
        KNOWN
    }

    public static Optional<LostCommits> inTags(Map<String, String> tags) {
        return Optional.ofNullable(tags.get(TAG))
                .map(TAG_VALUE_PATTERN::matcher)
                .filter(Matcher::matches)
                .map(value ->
                        new LostCommits(Certainty.valueOf(value.group(1).toUpperCase(Locale.ROOT)), value.group(2)));
    }

    /** The value of {@link #TAG}. It is stored, so its form must not change. */
    public String toTag() {
        return certainty.name().toLowerCase(Locale.ROOT) + ";recovery:" + recoveryUid;
    }
}
