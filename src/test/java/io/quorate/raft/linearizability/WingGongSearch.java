package io.quorate.raft.linearizability;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of one register's operations that explains all results (Wing and Gong 1993). It uses Lowe's
 * improvement (2017): each combination of linearized operations and register value is visited only once.
 *
 * <p>Calls and returns form a doubly linked list in time order. At a call, the search tries to linearize that operation
 * next, unlinks it and restarts from the head. At a return, it has reached an operation that should already be
 * linearized, so it backtracks.
 */
final class WingGongSearch {

    enum SearchResult {
        YES,
        NO,
        GAVE_UP
    }

    /** A call or a return. */
    private static final class Event {
        private final Operation operation;
        private final int number;
        /** The return event of this call, or null if this event is itself a return. */
        private final @Nullable Event match;

        private @Nullable Event previous;
        private @Nullable Event next;

        Event(Operation operation, int number, @Nullable Event match) {
            this.operation = operation;
            this.number = number;
            this.match = match;
        }
    }

    private record Visited(BitSet done, Optional<String> value) {}

    private record Decision(Event call, Optional<String> valueBefore) {}

    private final Event head;
    private final int answered;
    private final long maxSteps;
    private final Set<Visited> visited = new HashSet<>();
    private final Deque<Decision> decisions = new ArrayDeque<>();
    private final BitSet done = new BitSet();
    private int answeredDone;
    private Optional<String> value = Optional.empty();

    WingGongSearch(List<Operation> operations, long maxSteps) {
        this.maxSteps = maxSteps;
        this.answered = (int) operations.stream().filter(Operation::isAnswered).count();
        this.head = new Event(operations.isEmpty() ? SENTINEL : operations.get(0), -1, null);
        link(operations);
    }

    private static final Operation SENTINEL = new Operation(
            0,
            "",
            "",
            Operation.Kind.READ,
            "",
            Optional.empty(),
            Optional.empty(),
            0,
            0,
            Operation.Result.UNKNOWN,
            Optional.empty(),
            true);

    /** A call or return with its sort key. */
    private record TimedEvent(long at, int number, boolean isReturn, Event event) {}

    private void link(List<Operation> operations) {
        List<TimedEvent> timedEvents = new ArrayList<>();
        for (int number = 0; number < operations.size(); number++) {
            Operation operation = operations.get(number);
            Event returned = new Event(operation, number, null);
            timedEvents.add(new TimedEvent(operation.call(), number, false, new Event(operation, number, returned)));
            // An unanswered operation may take effect last or never, so its return is sorted to the end.
            long end = operation.isAnswered() ? operation.returned() : Long.MAX_VALUE;
            timedEvents.add(new TimedEvent(end, number, true, returned));
        }
        // Calls sort before returns of the same time, because intervals are closed.
        timedEvents.sort(Comparator.comparingLong(TimedEvent::at)
                .thenComparing(TimedEvent::isReturn)
                .thenComparingInt(TimedEvent::number));
        Event last = head;
        for (TimedEvent timedEvent : timedEvents) {
            last.next = timedEvent.event();
            timedEvent.event().previous = last;
            last = timedEvent.event();
        }
    }

    SearchResult run() {
        Event at = head.next;
        for (long step = 0; answeredDone < answered; step++) {
            if (step > maxSteps) {
                return SearchResult.GAVE_UP;
            }
            if (at != null && at.match != null) {
                at = tryNext(at) ? head.next : at.next;
            } else if (decisions.isEmpty()) {
                return SearchResult.NO;
            } else {
                at = backtrack(decisions.pop());
            }
        }
        return SearchResult.YES;
    }

    private boolean tryNext(Event call) {
        Optional<Register.After> after = Register.step(value, call.operation);
        if (after.isEmpty()) {
            return false;
        }
        BitSet doneWithCall = (BitSet) done.clone();
        doneWithCall.set(call.number);
        if (!visited.add(new Visited(doneWithCall, after.get().value()))) {
            return false;
        }
        decisions.push(new Decision(call, value));
        value = after.get().value();
        done.set(call.number);
        answeredDone += call.operation.isAnswered() ? 1 : 0;
        unlink(call);
        unlink(returnOf(call));
        return true;
    }

    private @Nullable Event backtrack(Decision decision) {
        Event call = decision.call();
        value = decision.valueBefore();
        done.clear(call.number);
        answeredDone -= call.operation.isAnswered() ? 1 : 0;
        relink(returnOf(call));
        relink(call);
        return call.next;
    }

    private static Event returnOf(Event call) {
        if (call.match == null) {
            throw new IllegalStateException("expected a call event, but got a return event");
        }
        return call.match;
    }

    private static void unlink(Event event) {
        if (event.previous != null) {
            event.previous.next = event.next;
        }
        if (event.next != null) {
            event.next.previous = event.previous;
        }
    }

    /** The event's own links are still valid, because decisions are undone in reverse order. */
    private static void relink(Event event) {
        if (event.previous != null) {
            event.previous.next = event;
        }
        if (event.next != null) {
            event.next.previous = event;
        }
    }
}
