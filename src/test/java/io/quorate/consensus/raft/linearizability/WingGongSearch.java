package io.quorate.consensus.raft.linearizability;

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
        LINEARIZABLE,
        NOT_LINEARIZABLE,
        STEP_LIMIT_EXCEEDED
    }

    /** A call or a return. */
    private static final class Event {
        private final Operation operation;
        private final int operationIndex;
        /** The return event of this call, or null if this event is itself a return. */
        private final @Nullable Event returnEvent;

        private @Nullable Event previous;
        private @Nullable Event next;

        Event(Operation operation, int operationIndex, @Nullable Event returnEvent) {
            this.operation = operation;
            this.operationIndex = operationIndex;
            this.returnEvent = returnEvent;
        }
    }

    private record SearchState(BitSet linearizedOperations, Optional<String> value) {}

    private record Decision(Event call, Optional<String> valueBefore) {}

    private final Event head;
    private final int answeredCount;
    private final long maxSteps;
    private final Set<SearchState> visitedStates = new HashSet<>();
    private final Deque<Decision> decisions = new ArrayDeque<>();
    private final BitSet linearizedOperations = new BitSet();
    private int linearizedAnsweredCount;
    private Optional<String> value = Optional.empty();

    WingGongSearch(List<Operation> operations, long maxSteps) {
        this.maxSteps = maxSteps;
        this.answeredCount =
                (int) operations.stream().filter(Operation::isAnswered).count();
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
    private record TimedEvent(long time, int operationIndex, boolean isReturn, Event event) {}

    private void link(List<Operation> operations) {
        List<TimedEvent> timedEvents = new ArrayList<>();
        for (int operationIndex = 0; operationIndex < operations.size(); operationIndex++) {
            Operation operation = operations.get(operationIndex);
            Event returnEvent = new Event(operation, operationIndex, null);
            timedEvents.add(new TimedEvent(
                    operation.callTime(), operationIndex, false, new Event(operation, operationIndex, returnEvent)));
            // An unanswered operation may take effect last or never, so its return is sorted to the end.
            long returnTime = operation.isAnswered() ? operation.returnTime() : Long.MAX_VALUE;
            timedEvents.add(new TimedEvent(returnTime, operationIndex, true, returnEvent));
        }
        // At equal times, calls sort before returns, so that the two operations count as concurrent.
        timedEvents.sort(Comparator.comparingLong(TimedEvent::time)
                .thenComparing(TimedEvent::isReturn)
                .thenComparingInt(TimedEvent::operationIndex));
        Event last = head;
        for (TimedEvent timedEvent : timedEvents) {
            last.next = timedEvent.event();
            timedEvent.event().previous = last;
            last = timedEvent.event();
        }
    }

    SearchResult run() {
        Event current = head.next;
        for (long step = 0; linearizedAnsweredCount < answeredCount; step++) {
            if (step > maxSteps) {
                return SearchResult.STEP_LIMIT_EXCEEDED;
            }
            if (current != null && current.returnEvent != null) {
                current = tryToLinearize(current) ? head.next : current.next;
            } else if (decisions.isEmpty()) {
                return SearchResult.NOT_LINEARIZABLE;
            } else {
                current = backtrack(decisions.pop());
            }
        }
        return SearchResult.LINEARIZABLE;
    }

    private boolean tryToLinearize(Event call) {
        Optional<Register.State> stateAfter = Register.apply(value, call.operation);
        if (stateAfter.isEmpty()) {
            return false;
        }
        BitSet linearizedWithCall = (BitSet) linearizedOperations.clone();
        linearizedWithCall.set(call.operationIndex);
        if (!visitedStates.add(
                new SearchState(linearizedWithCall, stateAfter.get().value()))) {
            return false;
        }
        decisions.push(new Decision(call, value));
        value = stateAfter.get().value();
        linearizedOperations.set(call.operationIndex);
        linearizedAnsweredCount += call.operation.isAnswered() ? 1 : 0;
        unlink(call);
        unlink(returnOf(call));
        return true;
    }

    private @Nullable Event backtrack(Decision decision) {
        Event call = decision.call();
        value = decision.valueBefore();
        linearizedOperations.clear(call.operationIndex);
        linearizedAnsweredCount -= call.operation.isAnswered() ? 1 : 0;
        relink(returnOf(call));
        relink(call);
        return call.next;
    }

    private static Event returnOf(Event call) {
        if (call.returnEvent == null) {
            throw new IllegalStateException("expected a call event, but got a return event");
        }
        return call.returnEvent;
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
