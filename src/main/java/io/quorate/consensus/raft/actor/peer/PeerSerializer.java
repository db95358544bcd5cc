package io.quorate.consensus.raft.actor.peer;

import akka.serialization.SerializerWithStringManifest;
import io.quorate.consensus.raft.actor.wire.BinaryIn;
import io.quorate.consensus.raft.actor.wire.BinaryOut;

/** The wire form of a {@link PeerMessage}, with a checksum. */
public final class PeerSerializer extends SerializerWithStringManifest {

    /** Unique among serializers and equal on all nodes: never change it. */
    @Override
    public int identifier() {
        return 741_010;
    }

    @Override
    public String manifest(Object value) {
        return "peer";
    }

    @Override
    public byte[] toBinary(Object value) {
        PeerMessage message = (PeerMessage) value;
        return new BinaryOut(256 + message.body().size())
                .putText(message.clusterId())
                .putText(message.from())
                .putText(message.to())
                .putUuid(message.id())
                .putByte((byte) (message.isReply() ? 1 : 0))
                .putText(message.topic())
                .putBytes(message.body())
                .putChecksumFrom(0)
                .toArray();
    }

    /** Fails with {@code IllegalArgumentException} on damaged bytes; Akka logs that and drops the message. */
    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        BinaryIn in = new BinaryIn(bytes);
        PeerMessage message = new PeerMessage(
                in.getText(), in.getText(), in.getText(), in.getUuid(), in.getByte() == 1, in.getText(), in.getBytes());
        in.verifyChecksumFrom(0);
        in.requireEnd();
        return message;
    }
}
