package io.quorate.model;

import java.util.List;

/** A server's scheduled events, as far as the monitoring account can see them. */
public record ScheduledEvents(Scheduler scheduler, Access access, List<Event> events) {

    public static final ScheduledEvents NONE = new ScheduledEvents(Scheduler.OFF, Access.FULL, List.of());

    public ScheduledEvents {
        events = List.copyOf(events);
    }

    /**
     * The value of {@code event_scheduler}. {@code DISABLED} is also reported if the scheduler is off and the
     * account lacks the privilege to start it.
     */
    public enum Scheduler {
        ON,
        OFF,
        DISABLED
    }

    /** The account's level of access to the server's events. */
    public enum Access {
        /** Without the global {@code EVENT} privilege the list may be incomplete. */
        HIDDEN,
        /**
         * The account can list events but should not alter them. It lacks the privilege to name another definer, so
         * {@code ALTER EVENT} would make this account the event's definer.
         */
        READ,
        FULL
    }

    public enum Status {
        ENABLED,
        /**
         * Disabled by an operator, or disabled because it was created by replication. In the second case, the replica
         * does not show whether the event is enabled on the source.
         */
        DISABLED,
        /**
         * Disabled by {@code ALTER EVENT ... DISABLE ON REPLICA} on this server, as a takeover does on the old primary.
         */
        HANDED_OVER
    }

    /** The qualified name of an event. Its component names are part of the stored format of {@link LastKnownServer}. */
    public record Name(String schema, String name) {
        @Override
        public String toString() {
            return schema + "." + name;
        }
    }

    public record Event(Name name, Status status) {}

    /** The state of a server whose scheduler is on and whose events are all enabled. */
    public static ScheduledEvents ofRunning(List<Name> names) {
        return new ScheduledEvents(
                Scheduler.ON,
                Access.FULL,
                names.stream().map(name -> new Event(name, Status.ENABLED)).toList());
    }

    public List<Name> namesWithStatus(Status status) {
        return events.stream()
                .filter(event -> event.status() == status)
                .map(Event::name)
                .toList();
    }

    /** The events that the server executes. */
    public List<Name> running() {
        return scheduler == Scheduler.ON && !events.isEmpty() ? namesWithStatus(Status.ENABLED) : List.of();
    }
}
