package io.quorate.log.shared;

import io.quorate.journal.shared.LogPosition;
import io.quorate.journal.shared.SharedJournal;
import io.quorate.journal.store.Encoded;
import io.quorate.journal.store.EventRow;
import io.quorate.log.Kept;
import io.quorate.log.StateSerializer;
import io.quorate.statemachine.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** This node's copy of the state. The log's thread changes it; any thread may read. */
final class AppliedLog {

    static final StateSerializer SERIALIZER = new StateSerializer();

    private final Consumer<ReplicatedState> listener;
    private volatile Kept kept = Kept.EMPTY;
    private volatile LogPosition position = LogPosition.START;

    AppliedLog(Consumer<ReplicatedState> listener) {
        this.listener = listener;
    }

    Kept kept() {
        return kept;
    }

    LogPosition position() {
        return position;
    }

    void apply(SharedJournal.Tail tail) {
        Kept next = tail.isComplete()
                ? tail.snapshot()
                        .map(loaded -> Kept.fromSnapshot(
                                decode(loaded.state(), loaded.row().sequenceNr())))
                        .orElse(Kept.EMPTY)
                : kept;
        for (EventRow row : tail.entries()) {
            next = next.with(decode(row.event(), row.sequenceNr()));
        }
        advance(next, tail.lease().end());
    }

    void advance(Kept next, LogPosition end) {
        if (!end.equals(position)) {
            kept = next;
            position = end;
            listener.accept(next.state());
        }
    }

    /** The rows that append the events to this state. */
    List<EventRow> rowsFor(List<Object> events, long epoch, long nowMillis) {
        List<EventRow> rows = new ArrayList<>();
        for (Object event : events) {
            Encoded encoded =
                    new Encoded(SERIALIZER.identifier(), SERIALIZER.manifest(event), SERIALIZER.toBinary(event));
            rows.add(new EventRow(
                    SharedJournal.STREAM,
                    position.index() + rows.size() + 1,
                    nowMillis,
                    "epoch-" + epoch,
                    "",
                    encoded,
                    Optional.empty()));
        }
        return rows;
    }

    private static Object decode(Encoded stored, long index) {
        try {
            return SERIALIZER.fromBinary(stored.bytes(), stored.manifest());
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "cannot read entry " + index + " of the backend's log: " + e.getMessage()
                            + "; run the Quorate version that wrote the entry",
                    e);
        }
    }
}
