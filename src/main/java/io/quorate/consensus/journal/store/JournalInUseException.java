package io.quorate.consensus.journal.store;

/**
 * Another process holds this journal for writing, or has taken it over. The message names the holder. Once the journal
 * has been taken over, this process cannot write again until it is restarted.
 */
public final class JournalInUseException extends JournalException {

    private JournalInUseException(String message) {
        super(message);
    }

    /** The journal was already in use when this process tried to open it. */
    public static JournalInUseException heldBy(String storeName, String holder) {
        return new JournalInUseException(
                "The journal in " + storeName + " is in use by " + holder
                        + ". Two writers would destroy each other's log. Stop that process, or give this node its own journal.");
    }

    /** A write found that another process has become the writer. */
    public static JournalInUseException takenOverBy(String storeName, String holder) {
        return new JournalInUseException("The journal in " + storeName + " was taken over by " + holder
                + ". This process has stopped writing to it. Stop one of the two processes. If you stop the other,"
                + " restart this process afterwards.");
    }
}
