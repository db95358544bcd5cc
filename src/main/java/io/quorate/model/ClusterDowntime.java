package io.quorate.model;

import java.time.Instant;

/**
 * A downtime of a whole replication cluster, which suppresses its automatic recoveries. Unlike a server's own
 * {@link Downtime}, it does not change which replicas a takeover or recovery selects and moves.
 */
public record ClusterDowntime(String owner, String reason, Instant begins, Instant ends) {

    public boolean isActiveAt(Instant now) {
        return now.isBefore(ends);
    }

    /** Returns the equivalent downtime for one server of the cluster. */
    Downtime forServer(InstanceKey key) {
        return new Downtime(key, owner, reason, begins, ends);
    }
}
