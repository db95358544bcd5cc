package io.quorate.consensus.raft.actor.storage;

import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * One batch of writes, stored with one transaction and one fsync. Its parts take effect in the order listed.
 *
 * @param identity the owner of the journal from this event on; present in the first event and when the owner changes
 * @param writes the writes that the core requested
 * @param checkpoint a summary of all earlier events, so that they can be deleted
 */
public record JournalEvent(Optional<Identity> identity, List<Write> writes, Optional<Checkpoint> checkpoint) {

    public JournalEvent {
        writes = List.copyOf(writes);
    }

    /** The node that owns the journal, and the node's incarnation (storage identity). */
    public record Identity(NodeId node, Incarnation incarnation) {}

    /**
     * The durable state after this event, without the entries.
     *
     * @param baseTerm the term of the entry just before {@code firstIndex}
     * @param lastIndex {@code firstIndex - 1} if no entry is kept
     */
    public record Checkpoint(
            Identity identity,
            long term,
            Optional<NodeId> votedFor,
            Optional<SnapshotMeta> snapshot,
            long firstIndex,
            long baseTerm,
            long lastIndex) {}
}
