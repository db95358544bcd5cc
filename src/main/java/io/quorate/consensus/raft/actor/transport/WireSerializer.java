package io.quorate.consensus.raft.actor.transport;

import akka.serialization.SerializerWithStringManifest;
import io.quorate.consensus.raft.actor.wire.BinaryIn;
import io.quorate.consensus.raft.actor.wire.BinaryOut;
import io.quorate.consensus.raft.actor.wire.EntryCodec;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.SnapshotChunk;

/**
 * Encodes a {@link WireMessage} as a version, the header, the payload and a CRC-32C of all three. Entries, forwarded
 * proposals and snapshot chunks use a custom binary format; other payloads use CBOR.
 */
public final class WireSerializer extends SerializerWithStringManifest {

    private static final byte VERSION = 1;
    private static final byte CONTROL = 0;
    private static final byte APPEND = 1;
    private static final byte CHUNK = 2;
    private static final byte FORWARD = 3;

    /** Unique among serializers and equal on all nodes: never change it. */
    @Override
    public int identifier() {
        return 741_003;
    }

    @Override
    public String manifest(Object value) {
        return "raft";
    }

    @Override
    public byte[] toBinary(Object value) {
        WireMessage message = (WireMessage) value;
        BinaryOut out = new BinaryOut(expectedSize(message.payload()));
        out.putByte(VERSION);
        putHeader(out, message.header());
        putPayload(out, message.payload());
        return out.putChecksumFrom(0).toArray();
    }

    private static int expectedSize(Payload payload) {
        if (payload instanceof Payload.Protocol protocol) {
            if (protocol.message() instanceof AppendRequest append) {
                return 256
                        + append.entries().stream()
                                .mapToInt(entry -> entry.sizeBytes())
                                .sum();
            }
            return protocol.message() instanceof SnapshotChunk chunk
                    ? 4096 + chunk.data().size()
                    : 256;
        }
        return payload instanceof Payload.ForwardedProposal forward
                ? 256 + forward.data().size()
                : 512;
    }

    private static void putHeader(BinaryOut out, WireMessage.Header header) {
        out.putOptional(header.clusterId(), (output, clusterId) -> output.putUuid(clusterId.id()))
                .putText(header.from().text())
                .putUuid(header.incarnation().id())
                .putText(header.address())
                .putOptional(header.to(), (output, node) -> output.putText(node.text()))
                .putLong(header.senderRunId())
                .putLong(header.sequence())
                .putLong(header.sentNanos());
    }

    private static void putPayload(BinaryOut out, Payload payload) {
        switch (payload) {
            case Payload.Protocol protocol
            when protocol.message() instanceof AppendRequest append -> {
                out.putByte(APPEND)
                        .putLong(append.term())
                        .putLong(append.prevIndex())
                        .putLong(append.prevTerm())
                        .putLong(append.commit())
                        .putLong(append.round());
                EntryCodec.putEntries(out, append.entries());
            }
            case Payload.Protocol protocol
            when protocol.message() instanceof SnapshotChunk chunk -> {
                out.putByte(CHUNK).putLong(chunk.term());
                EntryCodec.putSnapshotMeta(out, chunk.snapshot());
                out.putLong(chunk.totalBytes())
                        .putInt(chunk.checksum())
                        .putLong(chunk.round())
                        .putLong(chunk.offset())
                        .putBytes(chunk.data());
            }
            case Payload.ForwardedProposal forward ->
                out.putByte(FORWARD).putText(forward.request().text()).putBytes(forward.data());
            default -> out.putByte(CONTROL).putByteArray(ControlCodec.encode(payload));
        }
    }

    /** Fails with {@code IllegalArgumentException} on damaged bytes; Akka logs it and drops the message. */
    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        BinaryIn in = new BinaryIn(bytes);
        byte version = in.getByte();
        if (version != VERSION) {
            throw new IllegalArgumentException(
                    "the message has format version " + version + ", but this node supports only version " + VERSION);
        }
        WireMessage message = new WireMessage(getHeader(in), getPayload(in));
        in.verifyChecksumFrom(0);
        in.requireEnd();
        return message;
    }

    private static WireMessage.Header getHeader(BinaryIn in) {
        return new WireMessage.Header(
                in.getOptional(input -> new RaftClusterId(input.getUuid())),
                new NodeId(in.getText()),
                new Incarnation(in.getUuid()),
                in.getText(),
                in.getOptional(input -> new NodeId(input.getText())),
                in.getLong(),
                in.getLong(),
                in.getLong());
    }

    private static Payload getPayload(BinaryIn in) {
        byte kind = in.getByte();
        return switch (kind) {
            case CONTROL -> ControlCodec.decode(in.getByteArray());
            case APPEND -> new Payload.Protocol(getAppend(in));
            case CHUNK -> new Payload.Protocol(getChunk(in));
            case FORWARD -> new Payload.ForwardedProposal(new RequestId(in.getText()), in.getBytes());
            default -> throw new IllegalArgumentException("unknown Raft message type: " + kind);
        };
    }

    private static AppendRequest getAppend(BinaryIn in) {
        long term = in.getLong();
        long prevIndex = in.getLong();
        long prevTerm = in.getLong();
        long commit = in.getLong();
        long round = in.getLong();
        return new AppendRequest(term, prevIndex, prevTerm, EntryCodec.getEntries(in), commit, round);
    }

    private static SnapshotChunk getChunk(BinaryIn in) {
        long term = in.getLong();
        var meta = EntryCodec.getSnapshotMeta(in);
        long totalBytes = in.getLong();
        int checksum = in.getInt();
        long round = in.getLong();
        long offset = in.getLong();
        return new SnapshotChunk(term, meta, totalBytes, checksum, offset, in.getBytes(), round);
    }
}
