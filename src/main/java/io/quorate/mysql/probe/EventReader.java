package io.quorate.mysql.probe;

import io.quorate.model.ScheduledEvents;
import io.quorate.model.ScheduledEvents.Access;
import io.quorate.model.ScheduledEvents.Event;
import io.quorate.model.ScheduledEvents.Name;
import io.quorate.model.ScheduledEvents.Scheduler;
import io.quorate.model.ScheduledEvents.Status;
import io.quorate.mysql.sql.Row;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads scheduled events from a probe. */
public final class EventReader {

    static final String QUERY = "SELECT event_schema, event_name, status, originator FROM information_schema.events";

    private EventReader() {}

    /** Everything that {@link #read} depends on. */
    static List<Object> inputs(ProbeRows probe) {
        return List.of(
                probe.rows(ProbeQuery.GRANTS),
                probe.hasResult(ProbeQuery.EVENTS),
                probe.rows(ProbeQuery.EVENTS),
                probe.version(),
                probe.variables().textOrEmpty("event_scheduler"),
                probe.variables().numberOrZero("server_id"));
    }

    static ScheduledEvents read(ProbeRows probe) {
        Set<String> privileges = globalPrivileges(probe);
        boolean canStartScheduler =
                !probe.version().isMariaDb() || privileges.contains("SUPER") || privileges.contains("ALL PRIVILEGES");
        Scheduler scheduler = switch (probe.variables().textOrEmpty("event_scheduler")) {
            case "ON" -> Scheduler.ON;
            case "DISABLED" -> Scheduler.DISABLED;
            default -> canStartScheduler ? Scheduler.OFF : Scheduler.DISABLED;
        };
        long serverId = probe.variables().numberOrZero("server_id");
        return new ScheduledEvents(
                scheduler,
                probe.hasResult(ProbeQuery.EVENTS) ? access(probe, privileges) : Access.HIDDEN,
                probe.rows(ProbeQuery.EVENTS).stream()
                        .map(row -> new Event(name(row), status(row, serverId)))
                        .toList());
    }

    public static Name name(Row event) {
        return new Name(event.textOrEmpty("event_schema"), event.textOrEmpty("event_name"));
    }

    private static Status status(Row event, long serverId) {
        return switch (event.textOrEmpty("status")) {
            case "ENABLED" -> Status.ENABLED;
            case "DISABLED" -> Status.DISABLED;
            default -> event.numberOrZero("originator") == serverId ? Status.HANDED_OVER : Status.DISABLED;
        };
    }

    /** {@code SHOW GRANTS} includes the privileges of the session's active roles. */
    private static Set<String> globalPrivileges(ProbeRows probe) {
        return probe.rows(ProbeQuery.GRANTS).stream()
                .flatMap(row -> row.first().stream())
                .filter(grant -> grant.startsWith("GRANT ") && grant.contains(" ON *.* TO "))
                .flatMap(grant -> Stream.of(grant.substring("GRANT ".length(), grant.indexOf(" ON *.* TO "))
                        .split(",")))
                .map(String::strip)
                .collect(Collectors.toSet());
    }

    private static Access access(ProbeRows probe, Set<String> privileges) {
        if (privileges.contains("ALL PRIVILEGES")) {
            return Access.FULL;
        }
        if (!privileges.contains("EVENT")) {
            return Access.HIDDEN;
        }
        boolean superAllowsSettingDefiner =
                !probe.version().isMariaDb() || !probe.version().isAtLeast(11, 0, 1);
        boolean canPreserveDefiner =
                Stream.of("SET_USER_ID", "SET_ANY_DEFINER", "SET USER").anyMatch(privileges::contains)
                        || (superAllowsSettingDefiner && privileges.contains("SUPER"));
        return canPreserveDefiner ? Access.FULL : Access.READ;
    }
}
