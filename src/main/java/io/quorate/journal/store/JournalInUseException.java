package io.quorate.journal.store;

/**
 * Another process holds this journal for writing, or took it over while we had it. The message names the holder.
 * A store that was taken over stays closed to writing until the process is started again.
 */
public final class JournalInUseException extends JournalException {

    private JournalInUseException(String message) {
        super(message);
    }

    /** Refused at opening. */
    public static JournalInUseException heldBy(String store, String holder) {
        return new JournalInUseException("The journal in " + store + " is in use by " + holder
                + ". Two writers would destroy each other's log. Stop that process, or give this one its own journal.");
    }

    /** Found out at a write: somebody else has become the writer since. */
    public static JournalInUseException takenOverBy(String store, String holder) {
        return new JournalInUseException("The journal in " + store + " was taken over by " + holder
                + ". This process has stopped writing to it. Stop one of the two; to keep this process,"
                + " restart it afterwards.");
    }
}
