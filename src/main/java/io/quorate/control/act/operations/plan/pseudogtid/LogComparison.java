package io.quorate.control.act.operations.plan.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Compares a replica's log with a target's binary log event by event, starting at a common Pseudo-GTID entry. If all of
 * the replica's events match, the result is the target's coordinates after the last matched event. Callers add events
 * in log order, beginning with the Pseudo-GTID entry.
 *
 * <p>Any difference fails the comparison, because after the move the replica would miss or repeat an event. Not
 * thread-safe.
 */
public final class LogComparison {

    /** The result of {@link #advance}. */
    public enum State {
        /** The caller must add replica events or signal the end of the replica's log. */
        NEEDS_REPLICA_EVENTS,
        /** The caller must add target events or signal the end of the target's log. */
        NEEDS_TARGET_EVENTS,
        /** The coordinates on the target are known. */
        FOUND,
        /** The logs differ; see {@link #difference()}. */
        DIFFERENT
    }

    /** The coordinates of one event in both logs. */
    public record MatchedCoordinates(BinlogCoordinates replicaCoordinates, BinlogCoordinates targetCoordinates) {}

    private final EventMatcher matcher;
    private final Deque<LoggedEvent> replicaEvents = new ArrayDeque<>();
    private final Deque<LoggedEvent> targetEvents = new ArrayDeque<>();
    private final Deque<LoggedEvent> skippedReplicaEvents = new ArrayDeque<>();
    private boolean hasReplicaLogEnded;
    private boolean isInsideTransaction;
    private long matchedCount;
    private Optional<BinlogCoordinates> targetEnd = Optional.empty();
    private Optional<MatchedCoordinates> lastMatch = Optional.empty();
    private Optional<String> difference = Optional.empty();
    private Optional<BinlogCoordinates> coordinates = Optional.empty();

    public LogComparison(EventMatcher matcher) {
        this.matcher = matcher;
    }

    /** Adds events of the replica's log. They must all lie before the replica's executed position. */
    public void addReplicaEvents(List<LoggedEvent> events) {
        replicaEvents.addAll(events);
    }

    /** Signals that the replica has executed no further events. */
    public void endReplicaLog() {
        hasReplicaLogEnded = true;
    }

    public void addTargetEvents(List<LoggedEvent> events) {
        targetEvents.addAll(events);
        targetEnd = Optional.empty();
    }

    /** Signals the current end of the target's log. More events may be added later. */
    public void endTargetLog(BinlogCoordinates end) {
        targetEnd = Optional.of(end);
    }

    /** Compares the events that have been added so far. */
    public State advance() {
        while (difference.isEmpty() && coordinates.isEmpty()) {
            dropIgnoredEvents(replicaEvents, skippedReplicaEvents);
            if (replicaEvents.isEmpty()) {
                return hasReplicaLogEnded ? conclude() : State.NEEDS_REPLICA_EVENTS;
            }
            dropIgnoredEvents(targetEvents, new ArrayDeque<>());
            if (targetEvents.isEmpty()) {
                return State.NEEDS_TARGET_EVENTS;
            }
            compare(replicaEvents.remove(), targetEvents.remove());
        }
        return coordinates.isPresent() ? State.FOUND : State.DIFFERENT;
    }

    private void dropIgnoredEvents(Deque<LoggedEvent> events, Deque<LoggedEvent> skipped) {
        while (!events.isEmpty()) {
            LoggedEvent nextEvent = events.element();
            if (matcher.isSkipped(nextEvent)) {
                skipped.add(nextEvent);
            } else if (!matcher.isHousekeeping(nextEvent)) {
                return;
            }
            events.remove();
        }
    }

    private void compare(LoggedEvent replicaEvent, LoggedEvent targetEvent) {
        if (!matcher.matches(replicaEvent, targetEvent)) {
            difference = Optional.of("after " + matchedCount + " matching events: the replica has " + replicaEvent
                    + ", the target has " + targetEvent);
            return;
        }
        matchedCount++;
        skippedReplicaEvents.clear();
        lastMatch = Optional.of(new MatchedCoordinates(replicaEvent.coordinates(), targetEvent.coordinates()));
        if (EventMatcher.beginsTransaction(replicaEvent)) {
            isInsideTransaction = true;
        } else if (EventMatcher.endsTransaction(replicaEvent)) {
            isInsideTransaction = false;
        }
    }

    /**
     * Finishes the comparison after the replica's last event. The result is the start of the target's next event,
     * whatever its type, or the end of the target's log.
     */
    private State conclude() {
        if (isInsideTransaction) {
            difference = Optional.of("because the replica's log ends inside a transaction");
            return State.DIFFERENT;
        }
        skipSameEventsOnTarget();
        coordinates = Optional.ofNullable(targetEvents.peek())
                .map(LoggedEvent::coordinates)
                .or(() -> targetEnd);
        return coordinates.isPresent() ? State.FOUND : State.NEEDS_TARGET_EVENTS;
    }

    /**
     * If the replica's log ends with events that {@code SkipBinlogEventsContaining} excludes, moves past the same
     * events in the target's log.
     */
    private void skipSameEventsOnTarget() {
        while (!skippedReplicaEvents.isEmpty()) {
            List<LoggedEvent> housekeepingEvents = new ArrayList<>();
            while (!targetEvents.isEmpty() && matcher.isHousekeeping(targetEvents.element())) {
                housekeepingEvents.add(targetEvents.remove());
            }
            boolean isSameEvent =
                    !targetEvents.isEmpty() && matcher.matches(skippedReplicaEvents.element(), targetEvents.element());
            if (!isSameEvent) {
                for (int i = housekeepingEvents.size() - 1; i >= 0; i--) {
                    targetEvents.addFirst(housekeepingEvents.get(i));
                }
                return;
            }
            skippedReplicaEvents.remove();
            targetEvents.remove();
        }
    }

    /** The coordinates at which the replica continues on the target; empty until they are found. */
    public Optional<BinlogCoordinates> coordinates() {
        return coordinates;
    }

    /** Describes the mismatch; empty if the logs match so far. */
    public Optional<String> difference() {
        return difference;
    }

    public long matchedCount() {
        return matchedCount;
    }

    /** The last matched event, from which a later comparison can resume; empty before the first match. */
    public Optional<MatchedCoordinates> lastMatch() {
        return lastMatch;
    }

    /** The next replica event, for which no target event has been added yet. */
    public Optional<LoggedEvent> pendingReplicaEvent() {
        return Optional.ofNullable(replicaEvents.peek());
    }
}
