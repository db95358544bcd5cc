package io.quorate.consensus.raft.actor.transport;

import java.util.EnumSet;
import java.util.Set;

/**
 * Decides when to ping and when to reset the two outbound connections to one node. Artery opens a message connection,
 * which carries Raft, and a control connection, which carries Akka Cluster's heartbeats.
 *
 * <p>Only a reply to a ping shows that an outbound connection works; other incoming messages do not. Time is counted in
 * ticks, so a pause of this process is not mistaken for an unreachable peer. The timeout does not grow during an
 * outage. Not thread-safe.
 */
final class LinkMonitor {

    enum Action {
        PING_MESSAGE_CONNECTION,
        PING_CONTROL_CONNECTION,
        RESET_MESSAGE_CONNECTION,
        RESET_CONTROL_CONNECTION
    }

    private static final int MESSAGE_PING_TICKS = 2;
    private static final int CONTROL_PING_TICKS = 4;

    /**
     * The slowest transfer rate that is tolerated. A ping may be queued behind log entries and snapshot chunks, so its
     * timeout is extended by the time that they need at this rate.
     */
    private static final long MIN_BYTES_PER_TICK = 16 * 1024;

    private static final long MAX_TRANSFER_TICKS = 150;

    private final int timeoutTicks;
    private int ticksSinceMessageReply = MESSAGE_PING_TICKS - 1;
    private int ticksSinceControlReply;
    private long deliveredBytes;
    private boolean repliedSinceReconnect;

    /** @param timeoutTicks how long a ping may stay unanswered */
    LinkMonitor(int timeoutTicks) {
        this.timeoutTicks = timeoutTicks;
    }

    /**
     * Records a reply to a ping on the message connection.
     *
     * @param sentBytes the value that was passed to {@link #tick} when that ping was sent
     */
    void onMessageReply(long sentBytes) {
        ticksSinceMessageReply = 0;
        deliveredBytes = Math.max(deliveredBytes, sentBytes);
        repliedSinceReconnect = true;
    }

    void onControlReply() {
        ticksSinceControlReply = 0;
        repliedSinceReconnect = true;
    }

    /** Whether the node has replied on the current connections. */
    boolean hasReplied() {
        return repliedSinceReconnect;
    }

    /** @param sentBytes the total size of all entries and snapshot chunks sent to the node so far */
    Set<Action> tick(long sentBytes) {
        ticksSinceMessageReply++;
        ticksSinceControlReply++;
        if (ticksSinceMessageReply >= MESSAGE_PING_TICKS + timeoutTicks + transferTicks(sentBytes)) {
            ticksSinceMessageReply = MESSAGE_PING_TICKS - 1;
            ticksSinceControlReply = CONTROL_PING_TICKS - 1;
            deliveredBytes = sentBytes;
            repliedSinceReconnect = false;
            return EnumSet.of(Action.RESET_MESSAGE_CONNECTION, Action.RESET_CONTROL_CONNECTION);
        }
        Set<Action> actions = EnumSet.noneOf(Action.class);
        if (ticksSinceMessageReply >= MESSAGE_PING_TICKS) {
            actions.add(Action.PING_MESSAGE_CONNECTION);
        }
        boolean isMessagePingOverdue = ticksSinceMessageReply > MESSAGE_PING_TICKS;
        if (!repliedSinceReconnect) {
            // Control messages queue up while a node is down, so send only one control ping after each reconnect.
            ticksSinceControlReply--;
            if (ticksSinceMessageReply == MESSAGE_PING_TICKS + 1) {
                actions.add(Action.PING_CONTROL_CONNECTION);
            }
        } else if (!isMessagePingOverdue && ticksSinceControlReply >= CONTROL_PING_TICKS + timeoutTicks) {
            ticksSinceControlReply = CONTROL_PING_TICKS - 1;
            actions.add(Action.RESET_CONTROL_CONNECTION);
        } else if (isMessagePingOverdue || ticksSinceControlReply >= CONTROL_PING_TICKS) {
            actions.add(Action.PING_CONTROL_CONNECTION);
        }
        return actions;
    }

    /**
     * The number of ticks by which to extend the timeout, while data is queued and control pings show that the network
     * works. Without the extension, a slow transfer would be restarted forever.
     */
    private long transferTicks(long sentBytes) {
        return repliedSinceReconnect && ticksSinceControlReply < timeoutTicks
                ? Math.min(MAX_TRANSFER_TICKS, (sentBytes - deliveredBytes) / MIN_BYTES_PER_TICK)
                : 0;
    }
}
