package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.probe.EventReader;
import io.quorate.adapters.mysql.probe.ServerProfile;
import io.quorate.adapters.mysql.sql.Cleanup;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ScheduledEvents.Name;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Enables and disables scheduled events. The statements are not written to the binary log. If they were, they would be
 * errant transactions on a replica, and on a primary they would stop every replica that lacks the event.
 */
final class ScheduledEventCommands {

    private static final String EVENTS_QUERY =
            "SELECT event_schema, event_name, status, definer, sql_mode, character_set_client, collation_connection FROM information_schema.events";

    /** Sets a short lock wait timeout, because a backup lock blocks {@code ALTER EVENT}. */
    private static final String PREPARE_SESSION =
            "SET @client = @@character_set_client, @collation = @@collation_connection, @mode = @@sql_mode, @wait = @@lock_wait_timeout,"
                    + " sql_log_bin = 0, lock_wait_timeout = 3";

    private static final String RESTORE_SESSION =
            "SET character_set_client = @client, collation_connection = @collation, sql_log_bin = 1, lock_wait_timeout = @wait, sql_mode = @mode";

    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final int NO_SUCH_EVENT = 1539;

    private final Session session;
    private final ServerProfile profile;
    private final String disableClause;

    ScheduledEventCommands(Session session, ServerProfile profile) {
        this.session = session;
        this.profile = profile;
        this.disableClause = disableClauseFor(profile.version());
    }

    private static String disableClauseFor(ServerVersion version) {
        return !version.isMariaDb() && version.isAtLeast(8, 2, 0) ? "DISABLE ON REPLICA" : "DISABLE ON SLAVE";
    }

    /** See {@link io.quorate.adapters.mysql.ServerWriter#enableEvents}. */
    boolean enable(List<Name> names) throws SQLException {
        Set<Name> wantedNames = Set.copyOf(names);
        List<Row> allEvents = session.query(EVENTS_QUERY);
        List<Row> eventsToEnable = filterEvents(allEvents, /* isEnabled= */ false, wantedNames::contains);
        if (isOn("event_scheduler")) {
            alter(eventsToEnable, "ENABLE");
        } else {
            alter(filterEvents(allEvents, /* isEnabled= */ true, name -> !wantedNames.contains(name)), disableClause);
            Cleanup.runWithCleanup(session, Statements.START_SCHEDULER, _ -> alter(eventsToEnable, "ENABLE"));
        }
        Set<Name> existingNames = allEvents.stream().map(EventReader::name).collect(Collectors.toSet());
        List<Name> missingNames =
                names.stream().filter(name -> !existingNames.contains(name)).toList();
        if (!missingNames.isEmpty()) {
            throw new SQLException(
                    "Events " + missingNames + " do not exist, or the account lacks the EVENT privilege",
                    "HY000",
                    NO_SUCH_EVENT);
        }
        return true;
    }

    /** See {@link io.quorate.adapters.mysql.ServerWriter#disableEvents}. */
    boolean disable(List<Name> names, SuperReadOnlyPermit permit) throws SQLException {
        List<Row> events =
                filterEvents(session.query(EVENTS_QUERY), /* isEnabled= */ true, Set.copyOf(names)::contains);
        if (events.isEmpty() || !profile.has("super_read_only") || !SuperReadOnly.isOn(session)) {
            return alter(events, disableClause);
        }
        if (!isOn("event_scheduler")) {
            return disableDespiteSuperReadOnly(events, permit);
        }
        // Stop the scheduler first, because clearing super_read_only would let the events run.
        session.query("SET GLOBAL event_scheduler = OFF");
        return Cleanup.runWithCleanup(
                session, Statements.START_SCHEDULER, _ -> disableDespiteSuperReadOnly(events, permit));
    }

    private boolean disableDespiteSuperReadOnly(List<Row> events, SuperReadOnlyPermit permit) throws SQLException {
        return SuperReadOnly.runWithout(session, permit, _ -> alter(events, disableClause));
    }

    private boolean isOn(String variable) throws SQLException {
        return session.query("SELECT @@global." + variable + " AS value").stream()
                .anyMatch(row -> row.isYes("value"));
    }

    private static List<Row> filterEvents(List<Row> events, boolean isEnabled, Predicate<Name> isWanted) {
        return events.stream()
                .filter(event -> event.textOrEmpty("status").equals("ENABLED") == isEnabled)
                .filter(event -> isWanted.test(EventReader.name(event)))
                .toList();
    }

    private boolean alter(List<Row> events, String status) throws SQLException {
        if (events.isEmpty()) {
            return true;
        }
        session.query(PREPARE_SESSION);
        return Cleanup.runWithCleanup(session, RESTORE_SESSION, _ -> alterEach(events, status));
    }

    /** Continues with the remaining events if one cannot be altered. */
    private boolean alterEach(List<Row> events, String status) throws SQLException {
        List<Name> failedEvents = new ArrayList<>();
        SQLException lastError = null;
        for (Row event : events) {
            try {
                alterOne(event, status);
            } catch (SQLException e) {
                if (!SqlErrors.leavesConnectionUsable(e) || e.getErrorCode() == LOCK_WAIT_TIMEOUT) {
                    throw e;
                }
                failedEvents.add(EventReader.name(event));
                lastError = e;
            }
        }
        if (lastError != null) {
            throw new SQLException(
                    "ALTER EVENT failed for " + failedEvents + ": " + lastError.getMessage(),
                    "HY000",
                    lastError.getErrorCode(),
                    lastError);
        }
        return true;
    }

    /**
     * Alters one event. {@code ALTER EVENT} overwrites the event's definer, SQL mode, character set and collation with
     * those of the session, so the event's current values are set explicitly.
     */
    private void alterOne(Row event, String status) throws SQLException {
        String statement = statement(definer(event.textOrEmpty("definer")), EventReader.name(event), status);
        boolean isAscii = statement.chars().allMatch(c -> c < 128);
        session.query("SET sql_mode = " + SqlText.quote(event.textOrEmpty("sql_mode"))
                + ", collation_connection = " + SqlText.quote(event.textOrEmpty("collation_connection"))
                + ", character_set_client = "
                + (isAscii ? SqlText.quote(event.textOrEmpty("character_set_client")) : "@client"));
        session.query(statement);
    }

    private static String statement(String definer, Name event, String status) {
        return "ALTER DEFINER = " + definer + " EVENT " + SqlText.identifier(event.schema()) + "."
                + SqlText.identifier(event.name()) + " " + status;
    }

    /** Quotes an account for the {@code DEFINER} clause. The host is optional, because a MariaDB role has none. */
    private static String definer(String account) {
        int atIndex = account.lastIndexOf('@');
        String user = SqlText.identifier(atIndex < 0 ? account : account.substring(0, atIndex));
        return atIndex < 0 || account.endsWith("@")
                ? user
                : user + "@" + SqlText.identifier(account.substring(atIndex + 1));
    }
}
