package io.quorate.model;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writers of a primary, or a replica's applier, that wait for another session's lock.
 *
 * @param isRowLock false for a lock on a table or on the whole server
 * @param seconds the longest wait
 * @param holders the first few sessions that hold the lock
 * @param areHoldersKnown false if the server does not list its locks, and the holders are only candidates
 */
public record LockWait(boolean isRowLock, long seconds, List<Holder> holders, boolean areHoldersKnown) {

    /** Shorter waits are part of normal work. */
    public static final Duration LONG_WAIT = Duration.ofSeconds(10);

    /** A row of the process list. Its statement is left out, because it can contain row data. */
    public record Holder(long sessionId, String user) {}

    public LockWait {
        holders = List.copyOf(holders);
    }

    public boolean isLong() {
        return seconds >= LONG_WAIT.toSeconds();
    }

    /** A clause for messages. */
    public String describeHolders() {
        String sessions = holders.stream()
                .map(holder -> "session " + holder.sessionId() + " (" + holder.user() + ")")
                .collect(Collectors.joining(areHoldersKnown ? ", " : " or "));
        return areHoldersKnown
                ? "the lock is held by " + sessions
                : "the server does not name the lock's holder"
                        + (holders.isEmpty() ? "" : ", which may be " + sessions);
    }
}
