package io.quorate.consensus.raft.core.log;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A node's persistent state (Raft paper, figure 2): the result of all its {@link Write}s. The copy in
 * memory may be ahead of the disk. Replaying the journal rebuilds the same state.
 *
 * @param term the highest term seen; 0 on a new node
 * @param votedFor the vote in that term
 * @param snapshot the newest snapshot; the log starts right after the snapshot's last entry, or earlier
 * @param log the entries that are kept
 */
public record DurableState(long term, Optional<NodeId> votedFor, Optional<SnapshotMeta> snapshot, Log log) {

    public static final DurableState EMPTY = new DurableState(0, Optional.empty(), Optional.empty(), Log.EMPTY);

    public DurableState {
        long snapshotEnd = snapshot.map(SnapshotMeta::index).orElse(0L);
        if (log.baseIndex() > snapshotEnd || log.lastIndex() < snapshotEnd) {
            throw new IllegalArgumentException(
                    "the " + log + " does not continue from the snapshot at index " + snapshotEnd);
        }
    }

    /** Applies a write. Throws if the write would violate a Raft invariant. */
    public DurableState with(Write write) {
        if (write instanceof Write.HardState hardState) {
            return withHardState(hardState);
        }
        if (write instanceof Write.Splice splice) {
            return withSplice(splice);
        }
        if (write instanceof Write.Install install) {
            return withInstalledSnapshot(install.snapshot());
        }
        return withCompaction((Write.Compact) write);
    }

    /** The index of the snapshot's last entry; 0 without a snapshot. */
    public long snapshotIndex() {
        return snapshot.map(SnapshotMeta::index).orElse(0L);
    }

    /** The timestamp of the last entry; 0 if there has never been an entry. */
    public long lastStampMillis() {
        return log.isEmpty()
                ? snapshot.map(SnapshotMeta::stampMillis).orElse(0L)
                : log.entry(log.lastIndex()).stampMillis();
    }

    private DurableState withHardState(Write.HardState hardState) {
        if (hardState.term() < term) {
            throw new IllegalArgumentException("the term cannot decrease from " + term + " to " + hardState.term());
        }
        if (hardState.term() == term && votedFor.isPresent() && !votedFor.equals(hardState.votedFor())) {
            throw new IllegalArgumentException("cannot change the vote in term " + term + " from " + votedFor.get()
                    + " to " + hardState.votedFor().map(NodeId::text).orElse("no vote"));
        }
        return new DurableState(hardState.term(), hardState.votedFor(), snapshot, log);
    }

    private DurableState withSplice(Write.Splice splice) {
        List<Entry> entries = splice.entries();
        if (entries.isEmpty() || entries.get(0).index() != splice.from()) {
            throw new IllegalArgumentException("the entries to write do not start at index " + splice.from());
        }
        if (splice.from() > log.lastIndex() + 1) {
            throw new IllegalArgumentException(
                    "entries that start at index " + splice.from() + " would leave a gap after the " + log);
        }
        if (splice.from() <= snapshotIndex()) {
            throw new IllegalArgumentException("entries that start at index " + splice.from()
                    + " would overwrite part of the snapshot at index " + snapshotIndex());
        }
        return new DurableState(
                term, votedFor, snapshot, log.truncate(splice.from()).append(entries));
    }

    private DurableState withInstalledSnapshot(SnapshotMeta newSnapshot) {
        if (newSnapshot.index() <= snapshotIndex()) {
            throw new IllegalArgumentException("the snapshot to install, at index " + newSnapshot.index()
                    + ", is not newer than the current snapshot at index " + snapshotIndex());
        }
        Log remainingLog = log.matches(newSnapshot.index(), newSnapshot.term())
                ? log.dropBefore(newSnapshot.index() + 1)
                : Log.startingAfter(newSnapshot.index(), newSnapshot.term());
        return new DurableState(term, votedFor, Optional.of(newSnapshot), remainingLog);
    }

    private DurableState withCompaction(Write.Compact compact) {
        SnapshotMeta newSnapshot = compact.snapshot();
        if (newSnapshot.index() < snapshotIndex() || !log.matches(newSnapshot.index(), newSnapshot.term())) {
            throw new IllegalArgumentException(
                    "the snapshot at index " + newSnapshot.index() + ", term " + newSnapshot.term()
                            + ", does not match the " + log + ", or is older than the current snapshot at index "
                            + snapshotIndex());
        }
        if (compact.firstIndex() > newSnapshot.index() + 1) {
            throw new IllegalArgumentException("a log that starts at index " + compact.firstIndex()
                    + " would leave a gap after the snapshot at index " + newSnapshot.index());
        }
        return new DurableState(term, votedFor, Optional.of(newSnapshot), log.dropBefore(compact.firstIndex()));
    }
}
