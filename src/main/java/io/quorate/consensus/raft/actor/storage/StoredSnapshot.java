package io.quorate.consensus.raft.actor.storage;

import io.quorate.consensus.journal.SnapshotEncoding;
import io.quorate.consensus.journal.StreamedSnapshot;
import io.quorate.consensus.raft.actor.wire.BinaryIn;
import io.quorate.consensus.raft.actor.wire.BinaryOut;
import io.quorate.consensus.raft.actor.wire.EntryCodec;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import java.io.InputStream;

/** An encoded snapshot. The same bytes are stored and sent to other nodes. */
public record StoredSnapshot(Bytes bytes) implements StreamedSnapshot {

    private static final byte VERSION = 1;

    /**
     * The decoded parts of a snapshot.
     *
     * @param sessions the results by request ID
     * @param metadata the Raft layer's own replicated state
     * @param state the state machine's state, as a view of the snapshot's bytes that can be read once
     */
    public record Content(SnapshotMeta meta, Bytes sessions, Bytes metadata, InputStream state) {}

    /** A snapshot that is encoded while it is stored, and is loaded as a {@link StoredSnapshot}. */
    public record PendingSnapshot(SnapshotEncoding encoding) implements StreamedSnapshot {}

    public static PendingSnapshot of(SnapshotMeta meta, Bytes sessions, Bytes metadata, SnapshotEncoding.Source state) {
        BinaryOut header = new BinaryOut(1024 + sessions.size());
        header.putByte(VERSION);
        EntryCodec.putSnapshotMeta(header, meta);
        header.putBytes(sessions).putBytes(metadata);
        return new PendingSnapshot(SnapshotEncoding.framed(header.toArray(), state));
    }

    @Override
    public SnapshotEncoding encoding() {
        return SnapshotEncoding.of(bytes.unsafeArray());
    }

    /**
     * Decodes the snapshot.
     *
     * @throws IllegalArgumentException if the bytes are damaged or have an unknown version
     */
    public Content content() {
        BinaryIn in = new BinaryIn(bytes.unsafeArray());
        byte version = in.getByte();
        if (version != VERSION) {
            throw new IllegalArgumentException("the snapshot has format version " + version
                    + ", but this node supports only version " + VERSION + "; upgrade this node");
        }
        Content content = new Content(EntryCodec.getSnapshotMeta(in), in.getBytes(), in.getBytes(), in.getStream());
        in.requireEnd();
        return content;
    }
}
