package io.quorate.adapters.kv;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version of a publication, taken from the revision of Quorate's replicated key-value store. The replicated log
 * assigns revisions, so they are the same on all nodes and a deposed leader cannot have a newer one.
 *
 * @param series a unique ID of the replicated store. A store that is recreated gets a new ID and counts its revisions
 *     from the beginning
 * @param revision starts at 1
 */
public record Stamp(String series, long revision) {

    private static final Pattern STORED_FORM = Pattern.compile("([A-Za-z0-9-]+):(\\d{1,18})");

    public Stamp {
        if (!STORED_FORM.matcher(series + ":" + revision).matches()) {
            throw new IllegalArgumentException("invalid stamp: " + series + ":" + revision);
        }
    }

    /** Parses the stored form; empty if the text is not a valid stamp. */
    public static Optional<Stamp> parse(String text) {
        Matcher matcher = STORED_FORM.matcher(text.strip());
        return matcher.matches()
                ? Optional.of(new Stamp(matcher.group(1), Long.parseLong(matcher.group(2))))
                : Optional.empty();
    }

    /** Whether this stamp has a higher revision. False for stamps of different series, which are not comparable. */
    public boolean isNewerThan(Stamp other) {
        return series.equals(other.series) && revision > other.revision;
    }

    /** The stored form. */
    @Override
    public String toString() {
        return series + ":" + revision;
    }
}
