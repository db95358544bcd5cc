package io.quorate.control.act.operations.plan.pseudogtid;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides whether events in two servers' logs are the same event. Table IDs and XIDs are local to each server, and some
 * versions rewrite statements, so the texts are normalized before they are compared.
 */
public final class EventMatcher {

    /**
     * Event types that the comparison ignores: they describe the log itself, or they change no data and only some
     * servers write them.
     */
    private static final Set<String> HOUSEKEEPING_TYPES = Set.of(
            "format_desc",
            "rotate",
            "stop",
            "heartbeat",
            "heartbeat_v2",
            "previous_gtids",
            "anonymous_gtid",
            "rows_query",
            "ignorable",
            "gtid_list",
            "binlog_checkpoint",
            "start_encryption",
            "annotate_rows");

    private static final Pattern TYPE_VERSION_SUFFIX = Pattern.compile("(_compressed)?(_v\\d)?$");
    private static final Pattern XID = Pattern.compile("\\s*/\\* xid=\\d+ \\*/$");
    private static final Pattern TABLE_ID = Pattern.compile("^table_id: \\d+");
    /** From MySQL 9 on, row events carry a flag for foreign keys that are handled in the SQL layer. */
    private static final Pattern FOREIGN_KEY_FLAG = Pattern.compile("[\\s|]*USE_SQL_FOREIGN_KEY_F");

    private static final Pattern HEX_LITERAL = Pattern.compile(" X'([0-9A-Fa-f]*)' COLLATE");
    private static final Pattern COMMIT_ID = Pattern.compile("^(BEGIN GTID \\S+) cid=\\S+");
    /** MariaDB replicas may log DDL in an idempotent form, with {@code IF EXISTS} or {@code OR REPLACE}. */
    private static final Pattern DROP_IF_EXISTS = Pattern.compile(
            "^(use `[^`]*`; )?DROP (TABLE|DATABASE|VIEW|TRIGGER|EVENT|FUNCTION|PROCEDURE|SEQUENCE) IF EXISTS ",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern CREATE_OR_REPLACE_TABLE =
            Pattern.compile("^(use `[^`]*`; )?CREATE OR REPLACE TABLE ", Pattern.CASE_INSENSITIVE);

    private final List<String> skipTexts;

    /** Creates a matcher that skips events containing any of the given texts. */
    public EventMatcher(List<String> skipTexts) {
        this.skipTexts = List.copyOf(skipTexts);
    }

    boolean isHousekeeping(LoggedEvent event) {
        return HOUSEKEEPING_TYPES.contains(event.type().toLowerCase(Locale.ROOT));
    }

    /** Whether {@code SkipBinlogEventsContaining} excludes the event from the comparison. */
    boolean isSkipped(LoggedEvent event) {
        return skipTexts.stream().anyMatch(event.text()::contains);
    }

    boolean matches(LoggedEvent first, LoggedEvent second) {
        return first.serverId() == second.serverId()
                && normalizedType(first).equals(normalizedType(second))
                && normalizedText(first).equals(normalizedText(second));
    }

    /**
     * Returns the event type in a form that is comparable between servers. Xid is mapped to Query, because a commit is
     * an Xid event for some storage engines and a Query event for others.
     */
    private static String normalizedType(LoggedEvent event) {
        String type = TYPE_VERSION_SUFFIX
                .matcher(event.type().toLowerCase(Locale.ROOT))
                .replaceFirst("");
        return type.equals("xid") ? "query" : type;
    }

    /** Removes the parts of the text that differ between servers. */
    static String normalizedText(LoggedEvent event) {
        String text = XID.matcher(event.text().strip()).replaceFirst("");
        text = TABLE_ID.matcher(text).replaceFirst("table_id: #");
        if (text.startsWith("table_id: #")) {
            return FOREIGN_KEY_FLAG.matcher(text).replaceAll("").strip();
        }
        text = HEX_LITERAL.matcher(text).replaceAll(" 0x$1 COLLATE");
        text = COMMIT_ID.matcher(text).replaceFirst("$1");
        text = DROP_IF_EXISTS.matcher(text).replaceFirst("$1DROP $2 ");
        return CREATE_OR_REPLACE_TABLE.matcher(text).replaceFirst("$1CREATE TABLE ");
    }

    /** Whether the event starts a transaction that a later event ends. */
    static boolean beginsTransaction(LoggedEvent event) {
        String text = normalizedText(event);
        return text.equals("BEGIN") || text.startsWith("BEGIN GTID ") || text.startsWith("XA START ");
    }

    static boolean endsTransaction(LoggedEvent event) {
        String text = normalizedText(event);
        return text.equals("COMMIT") || text.equals("ROLLBACK") || text.startsWith("XA ");
    }
}
