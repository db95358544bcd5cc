package io.quorate.consensus.journal.shared;

/**
 * The row that records which node leads a shared backend. {@code logEnd} is the end of the log when the row was read.
 *
 * @param epoch increases each time a node acquires the lease
 * @param version counts the holder's transactions within the epoch
 * @param holder the token that identifies the leader's process; empty after a release
 * @param successor after a release, the token of the process that may take the lease at once; empty if any process may
 * @param durationMillis the duration of the lease
 * @param ownerEpoch the epoch in {@code journal_owner}. It differs from {@code epoch} after a node with
 *     {@code LogMode: single} has opened the journal
 */
public record Lease(
        long epoch,
        long version,
        String holder,
        String successor,
        long durationMillis,
        long ownerEpoch,
        SharedLogPosition logEnd) {

    /**
     * Whether a node with {@code LogMode: single} has opened the journal since this lease was written. If so, the
     * hash in {@code logEnd} does not cover the entries that the single node appended.
     */
    public boolean wasBypassedBySingleNode() {
        return ownerEpoch != epoch;
    }

    public boolean isBefore(Lease other) {
        return epoch < other.epoch || (epoch == other.epoch && version < other.version);
    }

    public Lease renewed(SharedLogPosition newEnd) {
        return new Lease(epoch, version + 1, holder, successor, durationMillis, ownerEpoch, newEnd);
    }

    public Lease releasedTo(String token) {
        return new Lease(epoch, version + 1, "", token, durationMillis, ownerEpoch, logEnd);
    }
}
