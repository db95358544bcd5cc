package io.quorate.consensus.raft.core.log;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.List;
import java.util.Optional;

/** A change to the {@link DurableState}. Writes must be stored in order, and each batch atomically. */
public sealed interface Write {

    /**
     * Replaces the term and vote together. The term never decreases.
     *
     * @param votedFor the vote in that term
     */
    record HardState(long term, Optional<NodeId> votedFor) implements Write {}

    /**
     * Drops the entries from {@code from} on, then appends.
     *
     * @param entries with consecutive indexes that begin at {@code from}; never empty
     */
    record Splice(long from, List<Entry> entries) implements Write {
        public Splice {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Installs a leader's snapshot in place of the entries that it covers. Later entries are kept if the log has the
     * snapshot's last entry with the same term; otherwise the log becomes empty (§7).
     */
    record Install(SnapshotMeta snapshot) implements Write {}

    /**
     * Records this node's own snapshot and discards the entries before {@code firstIndex}. The snapshot covers at least
     * {@code firstIndex - 1}.
     */
    record Compact(SnapshotMeta snapshot, long firstIndex) implements Write {}
}
