package io.quorate.operations.plan.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Compares the log of a replica with that of another server, event by event, from a marker that both hold. When the
 * replica's log is at its end and all was alike, the replica's place in the other log is known: behind the event that is
 * its last. Events are handed in as they are read, in order, beginning with the marker.
 *
 * <p>Any difference ends it: the replica would miss something, or execute it twice. Not safe for use by several threads.
 */
public final class Comparison {

    /** How far it has come. */
    public enum State {
        /** More events of the replica's log are wanted, or to be told that there are none. */
        WANTS_OWN,
        /** More events of the other log are wanted, or to be told where it ends. */
        WANTS_OTHER,
        /** The place is known. */
        FOUND,
        /** The logs are not alike; see {@link #difference()}. */
        DIFFERENT
    }

    /** The same event in both logs. */
    public record Pair(BinlogCoordinates own, BinlogCoordinates other) {}

    private final EventForms forms;
    private final Deque<LoggedEvent> own = new ArrayDeque<>();
    private final Deque<LoggedEvent> other = new ArrayDeque<>();
    private final Deque<LoggedEvent> passed = new ArrayDeque<>();
    private boolean hasOwnEnded;
    private boolean isInsideTransaction;
    private long alike;
    private Optional<BinlogCoordinates> otherEnd = Optional.empty();
    private Optional<Pair> last = Optional.empty();
    private Optional<String> difference = Optional.empty();
    private Optional<BinlogCoordinates> place = Optional.empty();

    public Comparison(EventForms forms) {
        this.forms = forms;
    }

    /** The next events of the replica's log; none behind the place it has executed to. */
    public void addOwn(List<LoggedEvent> events) {
        own.addAll(events);
    }

    /** The replica has executed no more. */
    public void endOwn() {
        hasOwnEnded = true;
    }

    /** The next events of the other log. */
    public void addOther(List<LoggedEvent> events) {
        other.addAll(events);
        otherEnd = Optional.empty();
    }

    /** Behind the events so far there is nothing before that place; more may come from there on. */
    public void endOther(BinlogCoordinates end) {
        otherEnd = Optional.of(end);
    }

    /** Goes on as far as it can. */
    public State advance() {
        while (difference.isEmpty() && place.isEmpty()) {
            takeWhatIsNotCompared(own, passed);
            if (own.isEmpty()) {
                return hasOwnEnded ? conclude() : State.WANTS_OWN;
            }
            takeWhatIsNotCompared(other, new ArrayDeque<>());
            if (other.isEmpty()) {
                return State.WANTS_OTHER;
            }
            compare(own.remove(), other.remove());
        }
        return place.isPresent() ? State.FOUND : State.DIFFERENT;
    }

    private void takeWhatIsNotCompared(Deque<LoggedEvent> events, Deque<LoggedEvent> passedOver) {
        while (!events.isEmpty()) {
            LoggedEvent head = events.element();
            if (forms.isPassedOver(head)) {
                passedOver.add(head);
            } else if (!forms.isOfTheLogItself(head)) {
                return;
            }
            events.remove();
        }
    }

    private void compare(LoggedEvent mine, LoggedEvent theirs) {
        if (!forms.areAlike(mine, theirs)) {
            difference = Optional.of(
                    "after " + alike + " matching events: the replica has " + mine + ", the target has " + theirs);
            return;
        }
        alike++;
        passed.clear();
        last = Optional.of(new Pair(mine.at(), theirs.at()));
        if (EventForms.begins(mine)) {
            isInsideTransaction = true;
        } else if (EventForms.ends(mine)) {
            isInsideTransaction = false;
        }
    }

    /** The place is where the event after the last one begins, whatever that event is. */
    private State conclude() {
        if (isInsideTransaction) {
            difference = Optional.of("its log ends inside a transaction");
            return State.DIFFERENT;
        }
        passTheSame();
        place = Optional.ofNullable(other.peek()).map(LoggedEvent::at).or(() -> otherEnd);
        return place.isPresent() ? State.FOUND : State.WANTS_OTHER;
    }

    /** What the replica has executed last and nobody compares is passed in the other log too, where it stands there. */
    private void passTheSame() {
        while (!passed.isEmpty()) {
            List<LoggedEvent> ofTheLog = new ArrayList<>();
            while (!other.isEmpty() && forms.isOfTheLogItself(other.element())) {
                ofTheLog.add(other.remove());
            }
            boolean isSame = !other.isEmpty() && forms.areAlike(passed.element(), other.element());
            if (!isSame) {
                for (int i = ofTheLog.size() - 1; i >= 0; i--) {
                    other.addFirst(ofTheLog.get(i));
                }
                return;
            }
            passed.remove();
            other.remove();
        }
    }

    /** Where the replica goes on in the other log; empty until that is known. */
    public Optional<BinlogCoordinates> place() {
        return place;
    }

    /** Why they are not alike, with both events; empty when they are, as far as they were compared. */
    public Optional<String> difference() {
        return difference;
    }

    /** How many events were alike. */
    public long alike() {
        return alike;
    }

    /** The last event that both have, to go on from with another comparison; empty before the first one. */
    public Optional<Pair> last() {
        return last;
    }

    /** The event of the replica's log that has none to be compared with yet. */
    public Optional<LoggedEvent> waiting() {
        return Optional.ofNullable(own.peek());
    }
}
