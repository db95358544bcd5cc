package io.quorate.consensus.journal.store;

/**
 * A write's sequence number would overwrite an event or leave a gap, so nothing was written. The cause is a second
 * actor with the same persistence ID, or lost events.
 */
public final class SequenceRefusedException extends JournalException {

    public SequenceRefusedException(String storeName, String persistenceId, long sequenceNr, String reason) {
        super("The journal in " + storeName + " refuses sequence number " + sequenceNr + " of persistence id '"
                + persistenceId + "': " + reason + ". Nothing was written.");
    }
}
