package io.quorate.consensus.journal.store;

import java.util.Optional;

/**
 * Detects missing rows during a replay. Sequence numbers alone are not enough, because rejected writes leave gaps. Each
 * row therefore stores the number of its predecessor, and {@code journal_stream} stores the number of the last row.
 */
final class ReplayCheck {

    private final StreamState stream;
    private final long fromNr;
    private long lastNr;

    /**
     * Starts checking a replay.
     *
     * @param fromNr the first requested sequence number, above {@code stream.deletedTo()}
     */
    ReplayCheck(StreamState stream, long fromNr) {
        this.stream = stream;
        this.fromNr = fromNr;
    }

    /** The sequence number of the last row seen, or {@code fromNr - 1} before the first row. */
    long lastNr() {
        return lastNr == 0 ? fromNr - 1 : lastNr;
    }

    /** Checks the next row, and describes the problem if its predecessor is missing. */
    Optional<String> checkNext(long sequenceNr, long previousNr) {
        boolean hasPredecessor = lastNr == 0 ? previousNr < fromNr : previousNr == lastNr;
        lastNr = sequenceNr;
        return hasPredecessor
                ? Optional.empty()
                : Optional.of("the event before it, number " + previousNr + ", is missing");
    }

    /**
     * Describes the problem if the last rows are missing. Call when the query has returned all rows up to {@code toNr}
     * without reaching its row limit.
     */
    Optional<String> checkEnd(long toNr) {
        boolean includesLastEvent = toNr >= stream.highestNr() && fromNr <= stream.highestNr();
        return includesLastEvent && lastNr != stream.highestNr()
                ? Optional.of("events up to number " + stream.highestNr() + " were written but are missing")
                : Optional.empty();
    }
}
