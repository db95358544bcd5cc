package io.quorate.consensus.raft.actor.transport;

import java.util.OptionalLong;

/**
 * Limits the messages sent to one node. For a reachable node, the limit is on the number of messages sent since that
 * node was last heard from. An unreachable node gets one message per heartbeat interval, because any more would queue
 * up in the sockets and arrive in bulk when the node returns. Not thread-safe.
 */
public final class PeerLink {

    /** The most messages to send without hearing from the node. Chosen below the size of Artery's outbound queue. */
    private static final int MAX_UNANSWERED = 2_000;

    private final long unreachableAfterNanos;
    private final long unreachableSendIntervalNanos;
    private boolean hasReceivedMessage;
    private long lastMessageAtNanos;
    private boolean hasSentMessage;
    private long lastSentAtNanos;
    private int unansweredCount;
    private long droppedCount;

    /**
     * Creates a link to a node that has not been heard from yet.
     *
     * @param unreachableAfterNanos the node is unreachable after this long without a message; for Raft, one election
     *     timeout
     * @param unreachableSendIntervalNanos the interval between messages to an unreachable node; for Raft, one heartbeat
     *     interval
     */
    public PeerLink(long unreachableAfterNanos, long unreachableSendIntervalNanos) {
        this.unreachableAfterNanos = unreachableAfterNanos;
        this.unreachableSendIntervalNanos = unreachableSendIntervalNanos;
    }

    /** Records that a message arrived from the node. */
    public void onMessageReceived(long nowNanos) {
        hasReceivedMessage = true;
        lastMessageAtNanos = nowNanos;
        unansweredCount = 0;
    }

    /** Whether a message may be sent now. If so, the message is counted as sent. */
    public boolean tryAcquire(long nowNanos) {
        boolean isUnreachable = !hasReceivedMessage || nowNanos - lastMessageAtNanos > unreachableAfterNanos;
        boolean isAllowed;
        if (isUnreachable) {
            isAllowed = !hasSentMessage || nowNanos - lastSentAtNanos >= unreachableSendIntervalNanos;
        } else {
            isAllowed = unansweredCount < MAX_UNANSWERED;
        }
        if (!isAllowed) {
            droppedCount++;
            return false;
        }
        hasSentMessage = true;
        lastSentAtNanos = nowNanos;
        unansweredCount++;
        return true;
    }

    /** Whether a message arrived from the node within {@code unreachableAfterNanos}. */
    public boolean isActive(long nowNanos) {
        return hasReceivedMessage && nowNanos - lastMessageAtNanos <= unreachableAfterNanos;
    }

    /** The time of the node's last message; empty if there was none. */
    public OptionalLong lastMessageAtNanos() {
        return hasReceivedMessage ? OptionalLong.of(lastMessageAtNanos) : OptionalLong.empty();
    }

    /** The number of messages that {@link #tryAcquire} refused. */
    public long droppedCount() {
        return droppedCount;
    }
}
