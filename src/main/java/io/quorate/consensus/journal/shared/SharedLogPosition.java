package io.quorate.consensus.journal.shared;

import io.quorate.consensus.journal.store.EventRow;
import java.util.List;

/**
 * A position in the log.
 *
 * @param hash a hash of the entries up to the index, which tells apart two diverged logs of the same length
 */
public record SharedLogPosition(long index, long hash) {

    public static final SharedLogPosition START = new SharedLogPosition(0, 0);

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    public SharedLogPosition after(List<EventRow> rows) {
        SharedLogPosition position = this;
        for (EventRow row : rows) {
            position =
                    new SharedLogPosition(row.sequenceNr(), position.hash * MULTIPLIER + row.checksum(position.index));
        }
        return position;
    }
}
