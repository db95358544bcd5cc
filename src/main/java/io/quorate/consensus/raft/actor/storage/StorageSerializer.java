package io.quorate.consensus.raft.actor.storage;

import akka.serialization.SerializerWithStringManifest;
import io.quorate.consensus.journal.StreamedSnapshot;
import io.quorate.consensus.raft.core.log.Bytes;

/** The Akka serializer for the Raft journal's events and snapshots. */
public final class StorageSerializer extends SerializerWithStringManifest {

    private static final String EVENT = "event";
    private static final String SNAPSHOT = "snapshot";

    /** Unique among serializers and stored in every row: never change it. */
    @Override
    public int identifier() {
        return 741_002;
    }

    @Override
    public String manifest(Object value) {
        return value instanceof JournalEvent ? EVENT : SNAPSHOT;
    }

    @Override
    public byte[] toBinary(Object value) {
        return value instanceof JournalEvent event
                ? JournalEventCodec.encode(event)
                : ((StreamedSnapshot) value).encoding().toArray();
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        return switch (manifest) {
            case EVENT -> JournalEventCodec.decode(bytes);
            case SNAPSHOT -> new StoredSnapshot(Bytes.wrap(bytes));
            default -> throw new IllegalArgumentException("unknown kind of stored value: " + manifest);
        };
    }
}
