package io.quorate.kv;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How new a publication is: which write of the replicated store it comes from. The log gives these numbers, so that all
 * nodes mean the same by them, and no node that was deposed can have a newer one.
 *
 * @param series names the replicated store; one that was made anew counts from the beginning, under another name
 * @param revision of the write, from 1
 */
public record Stamp(String series, long revision) {

    private static final Pattern TEXT = Pattern.compile("([A-Za-z0-9-]+):(\\d{1,18})");

    public Stamp {
        if (!TEXT.matcher(series + ":" + revision).matches()) {
            throw new IllegalArgumentException("invalid stamp: " + series + ":" + revision);
        }
    }

    /** A stamp as it stands in a store; empty when the text is none. */
    public static Optional<Stamp> parse(String text) {
        Matcher matcher = TEXT.matcher(text.strip());
        return matcher.matches()
                ? Optional.of(new Stamp(matcher.group(1), Long.parseLong(matcher.group(2))))
                : Optional.empty();
    }

    /** Whether what this one stands for must stay when the other one comes late. Of another series nothing is known. */
    public boolean isNewerThan(Stamp other) {
        return series.equals(other.series) && revision > other.revision;
    }

    /** As it stands in a store. */
    @Override
    public String toString() {
        return series + ":" + revision;
    }
}
