package io.quorate.consensus.raft.sim;

import java.util.PriorityQueue;

/** The event queue in virtual time. Events with equal times run in the order in which they were scheduled. */
final class Schedule {

    /**
     * A scheduled event.
     *
     * @param timeNanos nanoseconds of virtual time, without clock drift, since the simulation began
     * @param component the machine, link or client that the event belongs to
     * @param detail printed if the run fails; must be immutable
     */
    record Event(
            long timeNanos, long sequenceNumber, String component, String eventName, Object detail, Runnable action)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return timeNanos != other.timeNanos
                    ? Long.compare(timeNanos, other.timeNanos)
                    : Long.compare(sequenceNumber, other.sequenceNumber);
        }

        @Override
        public String toString() {
            return String.format("%12.6f s  %-10s %-14s %s", timeNanos / 1e9, component, eventName, detail);
        }
    }

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    static final String NO_DETAIL = " ";

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long now;
    private long nextEventNumber;

    long now() {
        return now;
    }

    void runAfter(long delayNanos, String component, String eventName, Runnable action) {
        runAfter(delayNanos, component, eventName, NO_DETAIL, action);
    }

    void runAfter(long delayNanos, String component, String eventName, Object detail, Runnable action) {
        events.add(new Event(now + delayNanos, nextEventNumber++, component, eventName, detail, action));
    }

    /** Advances the time to the next event and returns it. The queue is never empty, because ticks repeat forever. */
    Event advanceToNextEvent() {
        Event event = events.remove();
        now = event.timeNanos();
        return event;
    }
}
