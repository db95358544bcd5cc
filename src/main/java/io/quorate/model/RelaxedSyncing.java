package io.quorate.model;

import java.time.Instant;
import java.util.Optional;

/**
 * The record that a server may not be syncing its commits, because a failover has sped up its catch-up. Stored
 * from before the change until its data is durable again.
 */
public record RelaxedSyncing(CommitSyncing original, Instant since) implements RecordEntry {

    public static final String TAG = "relaxed-syncing";

    public static Optional<RelaxedSyncing> of(Member server) {
        return server.record().get(RelaxedSyncing.class);
    }

    /** If so, a power loss may have left its tables and its binary log with different transactions. */
    public boolean isInterruptedByRestart(Observation server) {
        return Restarts.mayHaveStartedAfter(server, since);
    }
}
