package io.quorate.consensus.raft.actor.storage;

import io.quorate.consensus.raft.actor.wire.BinaryIn;
import io.quorate.consensus.raft.actor.wire.BinaryOut;
import io.quorate.consensus.raft.actor.wire.EntryCodec;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a journal event as a version, the event's parts and a CRC-32C of both. The journal's own row checksum detects
 * corruption on disk; this checksum also detects corruption before a row is written or after it is read.
 */
final class JournalEventCodec {

    private static final byte VERSION = 1;
    private static final byte HARD_STATE = 1;
    private static final byte SPLICE = 2;
    private static final byte INSTALL = 3;
    private static final byte COMPACT = 4;

    private JournalEventCodec() {}

    static byte[] encode(JournalEvent event) {
        BinaryOut out = new BinaryOut(256 + expectedSize(event));
        out.putByte(VERSION);
        out.putOptional(event.identity(), JournalEventCodec::putIdentity);
        out.putInt(event.writes().size());
        event.writes().forEach(write -> putWrite(out, write));
        out.putOptional(event.checkpoint(), JournalEventCodec::putCheckpoint);
        return out.putChecksumFrom(0).toArray();
    }

    private static int expectedSize(JournalEvent event) {
        int size = 0;
        for (Write write : event.writes()) {
            if (write instanceof Write.Splice splice) {
                size += splice.entries().stream()
                        .mapToInt(entry -> entry.sizeBytes())
                        .sum();
            }
        }
        return size;
    }

    /** @throws IllegalArgumentException when the bytes are damaged or of a newer version */
    static JournalEvent decode(byte[] bytes) {
        BinaryIn in = new BinaryIn(bytes);
        byte version = in.getByte();
        if (version != VERSION) {
            throw new IllegalArgumentException("the journal event has format version " + version
                    + ", but this node supports only version " + VERSION
                    + "; run the Quorate release that wrote the journal, or a newer one");
        }
        var identity = in.getOptional(JournalEventCodec::getIdentity);
        List<Write> writes = new ArrayList<>();
        for (int remaining = in.getCount(1); remaining > 0; remaining--) {
            writes.add(getWrite(in));
        }
        var checkpoint = in.getOptional(JournalEventCodec::getCheckpoint);
        in.verifyChecksumFrom(0);
        in.requireEnd();
        return new JournalEvent(identity, writes, checkpoint);
    }

    private static void putWrite(BinaryOut out, Write write) {
        switch (write) {
            case Write.HardState hardState ->
                out.putByte(HARD_STATE)
                        .putLong(hardState.term())
                        .putOptional(hardState.votedFor(), JournalEventCodec::putNode);
            case Write.Splice splice -> {
                out.putByte(SPLICE).putLong(splice.from());
                EntryCodec.putEntries(out, splice.entries());
            }
            case Write.Install install -> {
                out.putByte(INSTALL);
                EntryCodec.putSnapshotMeta(out, install.snapshot());
            }
            case Write.Compact compact -> {
                out.putByte(COMPACT).putLong(compact.firstIndex());
                EntryCodec.putSnapshotMeta(out, compact.snapshot());
            }
        }
    }

    private static Write getWrite(BinaryIn in) {
        byte kind = in.getByte();
        return switch (kind) {
            case HARD_STATE -> new Write.HardState(in.getLong(), in.getOptional(JournalEventCodec::getNode));
            case SPLICE -> new Write.Splice(in.getLong(), EntryCodec.getEntries(in));
            case INSTALL -> new Write.Install(EntryCodec.getSnapshotMeta(in));
            case COMPACT -> getCompact(in);
            default -> throw new IllegalArgumentException("the journal event contains an unknown write type: " + kind);
        };
    }

    private static Write.Compact getCompact(BinaryIn in) {
        long firstIndex = in.getLong();
        return new Write.Compact(EntryCodec.getSnapshotMeta(in), firstIndex);
    }

    private static void putIdentity(BinaryOut out, JournalEvent.Identity identity) {
        putNode(out, identity.node());
        out.putUuid(identity.incarnation().id());
    }

    private static JournalEvent.Identity getIdentity(BinaryIn in) {
        return new JournalEvent.Identity(getNode(in), new Incarnation(in.getUuid()));
    }

    private static void putCheckpoint(BinaryOut out, JournalEvent.Checkpoint checkpoint) {
        putIdentity(out, checkpoint.identity());
        out.putLong(checkpoint.term())
                .putOptional(checkpoint.votedFor(), JournalEventCodec::putNode)
                .putOptional(checkpoint.snapshot(), EntryCodec::putSnapshotMeta)
                .putLong(checkpoint.firstIndex())
                .putLong(checkpoint.baseTerm())
                .putLong(checkpoint.lastIndex());
    }

    private static JournalEvent.Checkpoint getCheckpoint(BinaryIn in) {
        return new JournalEvent.Checkpoint(
                getIdentity(in),
                in.getLong(),
                in.getOptional(JournalEventCodec::getNode),
                in.getOptional(EntryCodec::getSnapshotMeta),
                in.getLong(),
                in.getLong(),
                in.getLong());
    }

    private static void putNode(BinaryOut out, NodeId node) {
        out.putText(node.text());
    }

    private static NodeId getNode(BinaryIn in) {
        return new NodeId(in.getText());
    }
}
