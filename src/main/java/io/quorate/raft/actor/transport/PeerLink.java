package io.quorate.raft.actor.transport;

import java.util.OptionalLong;

/**
 * Limits the messages sent to one node. For a reachable node, the limit is on the number of messages sent since that
 * node was last heard from. An unreachable node gets one message per heartbeat interval, because any more would queue
 * up in the sockets and arrive in bulk when the node returns. Not thread-safe.
 */
public final class PeerLink {

    /** The most messages to send without hearing from the node. Chosen below the size of Artery's outbound queue. */
    private static final int MAX_UNANSWERED = 2_000;

    private final long silentAfterNanos;
    private final long probeEveryNanos;
    private boolean heardEver;
    private long heardAtNanos;
    private boolean probedEver;
    private long probedAtNanos;
    private int unanswered;
    private long dropped;

    /**
     * Creates a link to a node that has not been heard from yet.
     *
     * @param silentAfterNanos the node is unreachable after this long without a message; for Raft, one election
     *     timeout
     * @param probeEveryNanos the interval between messages to an unreachable node; for Raft, one heartbeat interval
     */
    public PeerLink(long silentAfterNanos, long probeEveryNanos) {
        this.silentAfterNanos = silentAfterNanos;
        this.probeEveryNanos = probeEveryNanos;
    }

    /** Records that a message arrived from the node. */
    public void onHeard(long nowNanos) {
        heardEver = true;
        heardAtNanos = nowNanos;
        unanswered = 0;
    }

    /** Whether a message may be sent now. If so, the message is counted as sent. */
    public boolean tryAcquire(long nowNanos) {
        boolean silent = !heardEver || nowNanos - heardAtNanos > silentAfterNanos;
        boolean admitted;
        if (silent) {
            admitted = !probedEver || nowNanos - probedAtNanos >= probeEveryNanos;
        } else {
            admitted = unanswered < MAX_UNANSWERED;
        }
        if (!admitted) {
            dropped++;
            return false;
        }
        probedEver = true;
        probedAtNanos = nowNanos;
        unanswered++;
        return true;
    }

    /** Whether a message arrived from the node within {@code unreachableAfterNanos}. */
    public boolean isActive(long nowNanos) {
        return heardEver && nowNanos - heardAtNanos <= silentAfterNanos;
    }

    /** The time of the node's last message; empty if there was none. */
    public OptionalLong heardAtNanos() {
        return heardEver ? OptionalLong.of(heardAtNanos) : OptionalLong.empty();
    }

    /** The number of messages that {@link #tryAcquire} refused. */
    public long dropped() {
        return dropped;
    }
}
