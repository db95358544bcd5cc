package io.quorate.consensus.raft.actor.transport;

import java.time.Duration;

/**
 * Detects stale messages from one sender. After a partition heals, TCP delivers queued messages that may be minutes
 * old. The clocks of the two nodes need not agree: the fastest recent message gives the offset between them. A message
 * is stale if it took more than three election timeouts longer than the fastest one. This margin tolerates nodes that
 * are short of CPU. A message that arrives after a later message is stale too.
 *
 * <p>The offset is measured over the last two to four election timeouts. This window is long enough, because TCP
 * delivers its queued messages in much less time. It must not be longer, because messages also look stale after the
 * sender's machine and clock were paused, or after the link became permanently slower. Such messages must not be
 * ignored for long. A stale message that gets through does no harm. Not thread-safe.
 */
public final class StaleMessageFilter {

    private final long maxExtraDelayNanos;
    private final long windowNanos;
    private long connectionId;
    private long lastSequence;
    private boolean hasConnection;
    private long windowStartedAt;
    private long minOffset;
    private long previousMinOffset;

    public StaleMessageFilter(Duration electionTimeout) {
        this.maxExtraDelayNanos = 3 * electionTimeout.toNanos();
        this.windowNanos = 2 * electionTimeout.toNanos();
    }

    /** Whether the message may be delivered. */
    public boolean accept(WireMessage.Header header, long nowNanos) {
        long offset = nowNanos - header.sentNanos();
        if (!hasConnection || header.senderRunId() != connectionId) {
            startConnection(header.senderRunId(), offset, nowNanos);
        } else if (header.sequence() <= lastSequence) {
            return false;
        }
        lastSequence = header.sequence();
        if (nowNanos - windowStartedAt > windowNanos) {
            windowStartedAt = nowNanos;
            previousMinOffset = minOffset;
            minOffset = Long.MAX_VALUE;
        }
        long baseline = Math.min(minOffset, previousMinOffset);
        boolean isLate = baseline != Long.MAX_VALUE && offset - baseline > maxExtraDelayNanos;
        minOffset = Math.min(minOffset, offset);
        return !isLate;
    }

    private void startConnection(long newConnectionId, long offset, long nowNanos) {
        hasConnection = true;
        connectionId = newConnectionId;
        lastSequence = Long.MIN_VALUE;
        windowStartedAt = nowNanos;
        minOffset = offset;
        previousMinOffset = Long.MAX_VALUE;
    }
}
