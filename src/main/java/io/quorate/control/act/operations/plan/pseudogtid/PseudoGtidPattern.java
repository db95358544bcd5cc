package io.quorate.control.act.operations.plan.pseudogtid;

import io.quorate.base.regex.UserPattern;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Recognizes Pseudo-GTID entries: unique no-op statements that appear in the logs of all servers of a cluster.
 *
 * @param isEntry tests whether the text of an event is a Pseudo-GTID entry
 * @param monotonicHint the text at which an entry's sort key begins. The sort keys of later entries are
 *     lexicographically greater. Empty if entries are not ordered.
 * @param description the pattern for display; empty if Pseudo-GTID is not configured
 */
public record PseudoGtidPattern(Predicate<String> isEntry, String monotonicHint, String description) {

    /** Pseudo-GTID is not configured. */
    public static final PseudoGtidPattern NONE = new PseudoGtidPattern(text -> false, "", "");

    public static PseudoGtidPattern ofSubstring(String text, String monotonicHint) {
        return text.isEmpty() ? NONE : new PseudoGtidPattern(event -> event.contains(text), monotonicHint, text);
    }

    public static PseudoGtidPattern ofRegex(UserPattern pattern, String monotonicHint) {
        return pattern.pattern().isEmpty()
                ? NONE
                : new PseudoGtidPattern(event -> pattern.isFoundIn(event), monotonicHint, pattern.pattern());
    }

    public boolean isConfigured() {
        return !description.isEmpty();
    }

    /** Returns the part of the entry that determines its order; empty if entries are not ordered. */
    public Optional<String> sortKey(String text) {
        int hintIndex = monotonicHint.isEmpty() ? -1 : text.indexOf(monotonicHint);
        return hintIndex < 0 ? Optional.empty() : Optional.of(text.substring(hintIndex));
    }

    /**
     * Builds the Pseudo-GTID statement that Quorate injects. It drops a view that never exists, in a schema that need
     * not exist. The view's name starts with the timestamp, so that later entries sort after earlier entries.
     *
     * @param serverId the ID of the server that executes the statement
     * @param random distinguishes entries written in the same second
     */
    public static String statement(Instant now, long serverId, long random) {
        return String.format(
                Locale.ROOT,
                "drop view if exists `_pseudo_gtid_`.`_asc:%08x:%08x:%016x`",
                now.getEpochSecond(),
                serverId,
                random);
    }
}
