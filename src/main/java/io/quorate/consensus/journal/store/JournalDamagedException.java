package io.quorate.consensus.journal.store;

import org.jspecify.annotations.Nullable;

/**
 * The stored data is corrupt: a checksum does not match, a row is missing, or the file is not a valid SQLite database.
 * The message names the database and, if known, the persistence ID and sequence number. It also gives the two remedies:
 * restore a backup, or let the other nodes rebuild this node.
 */
public final class JournalDamagedException extends JournalException {

    private static final String REMEDY =
            " The stored data cannot be trusted. If this node has peers, stop it, move its journal away and start it"
                    + " again, so that the peers rebuild its state. On a single node, restore the journal from a backup.";

    private JournalDamagedException(String message, @Nullable Throwable cause) {
        super(message + REMEDY, cause);
    }

    /** For damage that cannot be attributed to one persistence ID. */
    public static JournalDamagedException inDatabase(String storeName, String problem, @Nullable Throwable cause) {
        return new JournalDamagedException("The journal in " + storeName + " is damaged: " + problem + ".", cause);
    }

    /** For damage at one sequence number in the events or snapshots of a persistence ID. */
    public static JournalDamagedException at(String storeName, String persistenceId, long sequenceNr, String problem) {
        return at(storeName, persistenceId, sequenceNr, problem, null);
    }

    public static JournalDamagedException at(
            String storeName, String persistenceId, long sequenceNr, String problem, @Nullable Throwable cause) {
        return new JournalDamagedException(
                "The journal in " + storeName + " is damaged at persistence id '" + persistenceId
                        + "', sequence number " + sequenceNr + ": " + problem + ".",
                cause);
    }
}
