package io.quorate.consensus.raft.actor.transport;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The Raft actor of another node, with the traffic statistics that {@link LinkRepair} needs. Thread-safe. */
final class Destination {

    private final ActorRef<WireMessage> receiver;
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicBoolean usedSinceLastCheck = new AtomicBoolean(true);
    private volatile OptionalLong lastReplyAtNanos = OptionalLong.empty();

    Destination(ActorRef<WireMessage> receiver) {
        this.receiver = receiver;
    }

    /** The address of the other node. It has no host if the configured address is invalid or belongs to this node. */
    Address address() {
        return receiver.path().address();
    }

    void send(WireMessage message) {
        usedSinceLastCheck.set(true);
        sentBytes.addAndGet(dataBytes(message.payload()));
        receiver.tell(message);
    }

    private static long dataBytes(Payload payload) {
        long bytes = 0;
        if (payload instanceof Payload.ForwardedProposal forwardedProposal) {
            bytes = forwardedProposal.data().size();
        } else if (payload instanceof Payload.Protocol protocol) {
            if (protocol.message() instanceof SnapshotChunk chunk) {
                bytes = chunk.data().size();
            } else if (protocol.message() instanceof AppendRequest append) {
                for (Entry entry : append.entries()) {
                    bytes += entry.sizeBytes();
                }
            }
        }
        return bytes;
    }

    /** The total size of the commands, entries and snapshot chunks sent. */
    long sentBytes() {
        return sentBytes.get();
    }

    /** Whether a message was sent since the previous call. */
    boolean getAndClearUsed() {
        return usedSinceLastCheck.getAndSet(false);
    }

    void recordReply(long nowNanos) {
        lastReplyAtNanos = OptionalLong.of(nowNanos);
    }

    OptionalLong lastReplyAtNanos() {
        return lastReplyAtNanos;
    }
}
