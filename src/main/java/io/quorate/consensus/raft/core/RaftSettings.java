package io.quorate.consensus.raft.core;

import java.time.Duration;

/**
 * Raft's timeouts and limits. They should be the same on all nodes, but may differ for a while.
 *
 * @param electionTimeout a follower starts an election after one to two election timeouts without a leader, and rejects
 *     candidates for one timeout after hearing from a leader. Use at least ten times the slowest round trip
 * @param heartbeat the interval between the leader's heartbeats
 * @param lease how long the leader is certain to be the only leader, counted from sending a heartbeat that a majority
 *     acknowledged; must be below {@code electionTimeout} by more than the clock drift in that time
 * @param leaseReads whether linearizable reads rely on the lease instead of a heartbeat round
 * @param maxAppendBytes the most bytes of entries in one message; a single larger entry is still sent
 * @param maxAppendEntries the most entries in one message
 * @param maxInflightMessages the most unanswered append messages per follower
 * @param maxInflightBytes the most bytes in those messages
 * @param maxPendingProposals the most proposals that the leader has appended but not applied; further ones are refused
 * @param maxPendingBytes the most bytes in those proposals
 * @param snapshotEntries a snapshot is due after this many entries
 * @param snapshotBytes a snapshot is due after this many bytes of entries
 * @param retainedEntries how many entries that a snapshot already covers stay in the log, for lagging followers. Their
 *     total size is limited to 4 × {@code snapshotBytes}. While a follower is catching up, the leader multiplies both
 *     the count and the size limit by four
 */
public record RaftSettings(
        Duration electionTimeout,
        Duration heartbeat,
        Duration lease,
        boolean leaseReads,
        int maxAppendBytes,
        int maxAppendEntries,
        int maxInflightMessages,
        int maxInflightBytes,
        int maxPendingProposals,
        int maxPendingBytes,
        int snapshotEntries,
        int snapshotBytes,
        int retainedEntries) {

    public RaftSettings {
        if (heartbeat.multipliedBy(3).compareTo(lease) > 0 || lease.compareTo(electionTimeout) >= 0) {
            throw new IllegalArgumentException("the heartbeat interval (" + heartbeat
                    + ") must be at most a third of the lease (" + lease
                    + "), and the lease must be shorter than the election timeout (" + electionTimeout + ")");
        }
    }

    /**
     * The default settings for an election timeout ({@code RaftElectionTimeoutMillis}). The heartbeat interval is 10%
     * of that timeout, and the lease is 80%.
     */
    public static RaftSettings of(Duration electionTimeout) {
        return new RaftSettings(
                electionTimeout,
                electionTimeout.dividedBy(10),
                electionTimeout.multipliedBy(4).dividedBy(5),
                false,
                64 * 1024,
                256,
                16,
                1024 * 1024,
                4096,
                16 * 1024 * 1024,
                10_000,
                8 * 1024 * 1024,
                5_000);
    }

    /**
     * Returns these settings with {@code snapshotBytes} lowered, if necessary, to fit the heap. The log is kept in
     * memory, and can grow to 17 times {@code snapshotBytes}.
     */
    public RaftSettings limitedToHeap(long heapBytes) {
        return new RaftSettings(
                electionTimeout,
                heartbeat,
                lease,
                leaseReads,
                maxAppendBytes,
                maxAppendEntries,
                maxInflightMessages,
                maxInflightBytes,
                maxPendingProposals,
                maxPendingBytes,
                snapshotEntries,
                (int) Math.min(snapshotBytes, heapBytes / 128),
                retainedEntries);
    }
}
