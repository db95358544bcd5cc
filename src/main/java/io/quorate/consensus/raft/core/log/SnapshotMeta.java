package io.quorate.consensus.raft.core.log;

import io.quorate.consensus.raft.core.membership.Configuration;

/**
 * Identifies a snapshot of the state machine. The core never handles the snapshot's bytes.
 *
 * @param index the last entry that the snapshot includes
 * @param term that entry's term
 * @param stampMillis that entry's timestamp
 * @param configuration the configuration in effect at that entry
 * @param configurationIndex the log index of that configuration, at most {@code index}
 */
public record SnapshotMeta(
        long index, long term, long stampMillis, Configuration configuration, long configurationIndex) {}
