package io.quorate.consensus.raft.actor.transport;

import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import java.util.Optional;

/** A message from one node to another. */
public record WireMessage(Header header, Payload payload) {

    /**
     * Identifies the sender and the recipient.
     *
     * @param clusterId empty while the sender belongs to no Raft cluster
     * @param address the sender's {@code host:port}
     * @param to the intended recipient; if a different node receives the message, that node ignores it
     * @param senderRunId a random number that changes each time the sender starts
     * @param sequence increases with each message that has the same {@code senderRunId}
     * @param sentNanos the sender's monotonic clock; only differences are meaningful
     */
    public record Header(
            Optional<RaftClusterId> clusterId,
            NodeId from,
            Incarnation incarnation,
            String address,
            Optional<NodeId> to,
            long senderRunId,
            long sequence,
            long sentNanos) {}
}
