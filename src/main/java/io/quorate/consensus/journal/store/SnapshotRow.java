package io.quorate.consensus.journal.store;

import java.util.Optional;

/**
 * One stored snapshot, without its chunks.
 *
 * @param createdAt Akka's timestamp, in epoch milliseconds
 */
public record SnapshotRow(
        String persistenceId,
        long sequenceNr,
        long createdAt,
        int serializerId,
        String manifest,
        Optional<Encoded> metadata) {

    /** A row with the verified content of its chunks. */
    public record Loaded(SnapshotRow row, Encoded state) {}

    /** Starts the snapshot's checksum with the fields that precede its bytes. */
    public Checksum beginChecksum(int size) {
        return new Checksum()
                .add(persistenceId)
                .add(sequenceNr)
                .add(createdAt)
                .add(serializerId)
                .add(manifest)
                .add(size);
    }

    public long endChecksum(Checksum checksum) {
        metadata.ifPresent(checksum::add);
        return checksum.value();
    }
}
