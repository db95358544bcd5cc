package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.SharedJournal;
import io.quorate.consensus.journal.shared.SharedLogPosition;
import io.quorate.consensus.journal.store.Encoded;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.log.JournalState;
import io.quorate.consensus.log.StateSerializer;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** This node's copy of the state. The log's thread changes it; any thread may read. */
final class AppliedLog {

    static final StateSerializer SERIALIZER = new StateSerializer();

    private final Consumer<ReplicatedState> listener;
    private volatile JournalState journalState = JournalState.EMPTY;
    private volatile SharedLogPosition position = SharedLogPosition.START;

    AppliedLog(Consumer<ReplicatedState> listener) {
        this.listener = listener;
    }

    JournalState journalState() {
        return journalState;
    }

    SharedLogPosition position() {
        return position;
    }

    void apply(SharedJournal.Tail tail) {
        JournalState nextState = tail.replacesState()
                ? tail.snapshot()
                        .map(snapshot -> JournalState.fromSnapshot(
                                decode(snapshot.state(), snapshot.row().sequenceNr())))
                        .orElse(JournalState.EMPTY)
                : journalState;
        for (EventRow row : tail.entries()) {
            nextState = nextState.applyEvent(decode(row.event(), row.sequenceNr()));
        }
        advance(nextState, tail.lease().logEnd());
    }

    void advance(JournalState nextState, SharedLogPosition end) {
        if (!end.equals(position)) {
            journalState = nextState;
            position = end;
            listener.accept(nextState.state());
        }
    }

    /** The rows that append the events to this state. */
    List<EventRow> rowsFor(List<Object> events, long epoch, long nowMillis) {
        List<EventRow> rows = new ArrayList<>();
        for (Object event : events) {
            Encoded encoded =
                    new Encoded(SERIALIZER.identifier(), SERIALIZER.manifest(event), SERIALIZER.toBinary(event));
            rows.add(new EventRow(
                    SharedJournal.PERSISTENCE_ID,
                    position.index() + rows.size() + 1,
                    nowMillis,
                    "epoch-" + epoch,
                    "",
                    encoded,
                    Optional.empty()));
        }
        return rows;
    }

    private static Object decode(Encoded encoded, long index) {
        try {
            return SERIALIZER.fromBinary(encoded.bytes(), encoded.manifest());
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "cannot read entry " + index + " of the backend's log: " + e.getMessage()
                            + "; run the Quorate version that wrote the entry",
                    e);
        }
    }
}
