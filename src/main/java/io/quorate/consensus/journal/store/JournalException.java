package io.quorate.consensus.journal.store;

import org.jspecify.annotations.Nullable;

/**
 * A journal operation failed. The message names the database, the operation and the remedy.
 *
 * <p>After a failed write, either nothing was written or the outcome is unknown. Akka Persistence then stops the
 * persistent actor, which reads the actual state from the database when it restarts.
 */
public sealed class JournalException extends RuntimeException
        permits JournalDamagedException, JournalInUseException, SequenceRefusedException {

    public JournalException(String message) {
        super(message);
    }

    public JournalException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
