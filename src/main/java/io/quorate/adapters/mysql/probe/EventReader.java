package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.Privileges;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.ScheduledEvents.Access;
import io.quorate.model.ScheduledEvents.Event;
import io.quorate.model.ScheduledEvents.Name;
import io.quorate.model.ScheduledEvents.Scheduler;
import io.quorate.model.ScheduledEvents.Status;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerVersion;
import java.util.List;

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
        Privileges privileges = new Privileges(probe.rows(ProbeQuery.GRANTS).stream()
                .flatMap(row -> row.first().stream())
                .toList());
        boolean canStartScheduler = !probe.version().isMariaDb() || privileges.has("SUPER", ServerGrant.Scope.GLOBAL);
        Scheduler scheduler = switch (probe.variables().textOrEmpty("event_scheduler")) {
            case "ON" -> Scheduler.ON;
            case "DISABLED" -> Scheduler.DISABLED;
            default -> canStartScheduler ? Scheduler.OFF : Scheduler.DISABLED;
        };
        long serverId = probe.variables().numberOrZero("server_id");
        return new ScheduledEvents(
                scheduler,
                probe.hasResult(ProbeQuery.EVENTS) ? access(privileges, probe.version()) : Access.HIDDEN,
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

    private static Access access(Privileges privileges, ServerVersion version) {
        if (!privileges.allows(ServerGrant.EVENTS, version)) {
            return Access.HIDDEN;
        }
        return privileges.allows(ServerGrant.DEFINER, version) ? Access.FULL : Access.READ;
    }
}
