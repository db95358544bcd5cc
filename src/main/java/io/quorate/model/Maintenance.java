package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * An operator's maintenance of one server, or a running operation's lock on it. Both keep other operations away. Only
 * an operator's maintenance excludes the server from failure analysis.
 *
 * @param id unique across all Quorate nodes of the deployment
 * @param ends the expiry time; empty if the lock must be released explicitly
 */
public record Maintenance(
        long id, InstanceKey key, String owner, String reason, Instant begins, Optional<Instant> ends) {

    /** Ends the reason of a lock. The stored record has no other field that could tell a lock from a maintenance. */
    public static final String LOCK_MARK = " (operation lock)";

    /** Longer than the lease of any lock, with a margin for the clocks of different nodes. */
    private static final Duration MAX_LOCK_LEASE = Duration.ofMinutes(1);

    /** Whether this is an operation's lock, and not an operator's maintenance. */
    public boolean isLockAt(Instant now) {
        return reason.endsWith(LOCK_MARK) && !isActiveAt(now.plus(MAX_LOCK_LEASE));
    }

    public boolean isActiveAt(Instant now) {
        return ends.isEmpty() || now.isBefore(ends.get());
    }
}
