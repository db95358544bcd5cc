package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Inspects the events that a channel has received but not executed. A source that dies while sending a transaction
 * leaves its first part in the relay log. That part is never executed and does not count as received.
 */
final class RelayLogBacklog {

    private static final int PAGE_SIZE = 1_000;
    /** A longer backlog is assumed to contain a complete transaction, because reading it would take too long. */
    private static final int MAX_PAGES = 50;

    private static final int MAX_PAGES_FOR_QUICK_CHECK = 5;

    private static final Set<String> END_EVENT_TYPES = Set.of("xid", "xa_prepare", "transaction_payload");
    private static final Set<String> MARIADB_HEADER_TYPES =
            Set.of("Format_desc", "Start_encryption", "Rotate", "Gtid_list", "Binlog_checkpoint");
    private static final Pattern MARIADB_GTID = Pattern.compile("GTID (\\d+-\\d+-\\d+)");
    private static final Set<String> END_STATEMENTS = Set.of("COMMIT", "ROLLBACK");

    private final ReplicationCommands commands;
    private final String channel;

    RelayLogBacklog(ReplicationCommands commands, String channel) {
        this.commands = commands;
        this.channel = channel;
    }

    /**
     * Whether the relay log has a complete unapplied transaction. Also true if that cannot be determined.
     *
     * @param appliedPosition the relay log position up to which events have been applied
     */
    boolean hasCompleteTransaction(Session session, BinlogCoordinates appliedPosition) throws SQLException {
        boolean isAfterBegin = false;
        Optional<BinlogCoordinates> from = Optional.of(appliedPosition).filter(coordinates -> !coordinates.isEmpty());
        if (from.isEmpty()) {
            return true;
        }
        for (int page = 0; page < MAX_PAGES; page++) {
            List<Row> events = readPage(session, from.get());
            for (Row event : withoutLookahead(events)) {
                if (endsTransaction(event, isAfterBegin)) {
                    return true;
                }
                isAfterBegin |= isBegin(event);
            }
            from = nextPageStart(from.get(), events);
            if (from.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether the relay log ends inside a transaction. Also true if that cannot be determined quickly.
     *
     * @param appliedPosition the relay log position up to which events have been applied
     */
    boolean endsWithinTransaction(Session session, BinlogCoordinates appliedPosition) throws SQLException {
        boolean isTransactionOpen = false;
        boolean isAfterBegin = false;
        Optional<BinlogCoordinates> from = Optional.of(appliedPosition).filter(coordinates -> !coordinates.isEmpty());
        for (int page = 0; page < MAX_PAGES_FOR_QUICK_CHECK && from.isPresent(); page++) {
            List<Row> events = readPage(session, from.get());
            for (Row event : withoutLookahead(events)) {
                boolean isEnd = endsTransaction(event, isAfterBegin);
                isAfterBegin = !isEnd && (isAfterBegin || isBegin(event));
                isTransactionOpen = !isEnd && (isTransactionOpen || isAfterBegin || isGtidEvent(event));
            }
            from = nextPageStart(from.get(), events);
            if (from.isEmpty()) {
                return isTransactionOpen;
            }
        }
        return true;
    }

    /** For MariaDB: the given coordinates, or those of the next transaction if they are within one. */
    BinlogCoordinates afterPartialTransaction(Session session, BinlogCoordinates position) throws SQLException {
        boolean isPartial = false;
        Optional<BinlogCoordinates> from = Optional.of(position);
        while (from.isPresent()) {
            List<Row> events = readPage(session, from.get());
            for (Row event : events) {
                if (mariaDbGtid(event).isPresent()) {
                    return isPartial ? BinlogCoordinates.relay(from.get().file(), event.numberOrZero("pos")) : position;
                }
                isPartial |= !MARIADB_HEADER_TYPES.contains(event.textOrEmpty("event_type"));
            }
            from = nextPageStart(from.get(), events);
        }
        throw SqlErrors.notSent("its relay logs hold no transaction after " + position);
    }

    /** For MariaDB: where the first unapplied transaction begins. Empty if an applied one follows it. Reads all relay logs. */
    Optional<BinlogCoordinates> firstOfUnappliedTail(
            Session session, BinlogCoordinates position, MariaDbGtidSet applied) throws SQLException {
        Optional<BinlogCoordinates> first = Optional.empty();
        Optional<BinlogCoordinates> from = Optional.of(position);
        while (from.isPresent()) {
            List<Row> events = readPage(session, from.get());
            for (Row event : withoutLookahead(events)) {
                MariaDbGtid gtid = mariaDbGtid(event).orElse(null);
                if (gtid == null) {
                    continue;
                }
                boolean isApplied = applied.last(gtid.domain())
                        .filter(last -> last.sequence() >= gtid.sequence())
                        .isPresent();
                if (isApplied && first.isPresent()) {
                    return Optional.empty();
                }
                if (!isApplied && first.isEmpty()) {
                    first = Optional.of(BinlogCoordinates.relay(from.get().file(), event.numberOrZero("pos")));
                }
            }
            from = nextPageStart(from.get(), events);
        }
        return first;
    }

    private static Optional<MariaDbGtid> mariaDbGtid(Row event) {
        Matcher gtid = MARIADB_GTID.matcher(event.textOrEmpty("info"));
        return event.textOrEmpty("event_type").equals("Gtid") && gtid.find()
                ? Optional.of(MariaDbGtidSet.parse(gtid.group(1)).lastGtids().getFirst())
                : Optional.empty();
    }

    /** Drops the extra event that was read only to find the start of the next page. */
    private static List<Row> withoutLookahead(List<Row> events) {
        return events.subList(0, Math.min(PAGE_SIZE, events.size()));
    }

    private static boolean isBegin(Row event) {
        return event.textOrEmpty("info").equals("BEGIN");
    }

    /** {@code Gtid}, {@code Gtid_tagged} or {@code Anonymous_Gtid}: the first event of each transaction. */
    private static boolean isGtidEvent(Row event) {
        String type = event.textOrEmpty("event_type").toLowerCase(Locale.ROOT);
        return type.startsWith("gtid") || type.equals("anonymous_gtid");
    }

    private List<Row> readPage(Session session, BinlogCoordinates from) throws SQLException {
        return commands.run(session, dialect -> dialect.events(from, channel, PAGE_SIZE + 1));
    }

    /** A statement without a preceding {@code BEGIN} is a complete transaction. */
    private static boolean endsTransaction(Row event, boolean isAfterBegin) {
        String type = event.textOrEmpty("event_type").toLowerCase(Locale.ROOT);
        String text = event.textOrEmpty("info");
        boolean isStatement = type.equals("query") && !text.equals("BEGIN");
        return END_EVENT_TYPES.contains(type) || END_STATEMENTS.contains(text) || (isStatement && !isAfterBegin);
    }

    /**
     * The start of the next page, in this file or in the file that its final rotate event names; empty at the end of
     * the relay log.
     */
    private static Optional<BinlogCoordinates> nextPageStart(BinlogCoordinates from, List<Row> events) {
        if (events.size() > PAGE_SIZE) {
            return Optional.of(
                    BinlogCoordinates.relay(from.file(), events.get(PAGE_SIZE).numberOrZero("pos")));
        }
        return events.isEmpty() ? Optional.empty() : nextFile(from.file(), events.get(events.size() - 1));
    }

    private static Optional<BinlogCoordinates> nextFile(String file, Row lastEvent) {
        String nextFileName = lastEvent.textOrEmpty("info").replaceFirst(";pos=.*$", "");
        boolean rotatesToNextRelayLog = lastEvent.textOrEmpty("event_type").equalsIgnoreCase("rotate")
                && baseName(nextFileName).equals(baseName(file))
                && !nextFileName.equals(file);
        return rotatesToNextRelayLog ? Optional.of(BinlogCoordinates.relay(nextFileName, 4)) : Optional.empty();
    }

    private static String baseName(String file) {
        int dot = file.lastIndexOf('.');
        return dot < 0 ? file : file.substring(0, dot);
    }
}
