package io.quorate.model;

import java.time.Instant;
import java.util.Optional;

/**
 * An operator's maintenance of one server, or a running operation's lock on it. Both keep other operations away. Only
 * an operator's maintenance excludes the server from failure analysis.
 *
 * @param id unique across all Quorate nodes of the deployment
 * @param ends the expiry time; empty if the lock must be released explicitly
 * @param isLock whether this is an operation's lock
 */
public record Maintenance(
        long id, InstanceKey key, String owner, String reason, Instant begins, Optional<Instant> ends, boolean isLock) {

    /** Ends the reason of a lock, for operators and for nodes before log format 10. */
    public static final String LOCK_MARK = " (operation lock)";

    public boolean isActiveAt(Instant now) {
        return ends.isEmpty() || now.isBefore(ends.get());
    }
}
