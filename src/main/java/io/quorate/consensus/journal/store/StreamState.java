package io.quorate.consensus.journal.store;

import java.util.Optional;

/**
 * The sequence numbers that the journal's writer tracks for one persistence ID.
 *
 * @param id the numeric key that stands for the persistence ID in the tables
 * @param highestNr the highest sequence number ever written, even if deleted; 0 before the first event
 * @param usedNr the highest sequence number that an actor has used since this process started. It exceeds
 *     {@code highestNr} if the last writes were rejected, because Akka's classic actors do not reuse those numbers
 * @param deletedTo events up to and including this number are deleted; 0 if none are
 */
public record StreamState(long id, long highestNr, long usedNr, long deletedTo) {

    public StreamState {
        if (usedNr < highestNr || deletedTo > highestNr) {
            throw new IllegalStateException("stream " + id + " has inconsistent sequence numbers: highestNr "
                    + highestNr + ", usedNr " + usedNr + ", deletedTo " + deletedTo);
        }
    }

    static StreamState stored(long id, long highestNr, long deletedTo) {
        return new StreamState(id, highestNr, highestNr, deletedTo);
    }

    /** Why a write may not begin with this number; empty when it may. */
    public Optional<String> refusalReason(long firstNr) {
        if (firstNr <= highestNr) {
            return Optional.of(
                    "number " + highestNr + " is already stored, so a second writer is using the same persistence id");
        }
        if (firstNr > usedNr + 1) {
            return Optional.of("the highest number known is " + usedNr + ", so the events after it were lost");
        }
        return Optional.empty();
    }

    public StreamState afterWriting(long lastNr) {
        return new StreamState(id, lastNr, Math.max(usedNr, lastNr), deletedTo);
    }

    public StreamState afterRejecting(long lastNr) {
        return new StreamState(id, highestNr, Math.max(usedNr, lastNr), deletedTo);
    }

    public StreamState afterDeletingTo(long nr) {
        return new StreamState(id, highestNr, usedNr, Math.max(deletedTo, Math.min(nr, highestNr)));
    }
}
