package io.quorate.consensus.raft.sim;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;

/** The last events, for the report of a failure. */
final class Trace {

    private static final int MAX_EVENTS = 200;

    private final Deque<Object> events = new ArrayDeque<>();

    /** Records an event. It is converted to text only if the run fails. */
    void add(Object event) {
        if (events.size() == MAX_EVENTS) {
            events.removeFirst();
        }
        events.add(event);
    }

    @Override
    public String toString() {
        return events.stream().map(String::valueOf).collect(Collectors.joining("\n"));
    }
}
