package io.quorate.consensus.journal.store;

import java.util.Optional;

/**
 * One stored event.
 *
 * @param sequenceNr from 1, strictly increasing within the persistence ID; the numbers of rejected writes are skipped
 * @param writtenAt epoch milliseconds
 * @param writer Akka's writer UUID, which its replay filter uses to distinguish writers
 * @param adapterManifest the manifest of an event adapter, usually empty
 * @param metadata set only by replicated event sourcing
 */
public record EventRow(
        String persistenceId,
        long sequenceNr,
        long writtenAt,
        String writer,
        String adapterManifest,
        Encoded event,
        Optional<Encoded> metadata) {

    public int size() {
        return event.size() + metadata.map(Encoded::size).orElse(0);
    }

    /**
     * The checksum of all fields and of the previous event's sequence number.
     *
     * @param previousNr the sequence number of the previous event; 0 for the first
     */
    public long checksum(long previousNr) {
        Checksum checksum = new Checksum()
                .add(persistenceId)
                .add(sequenceNr)
                .add(previousNr)
                .add(writtenAt)
                .add(writer)
                .add(adapterManifest)
                .add(event);
        metadata.ifPresent(checksum::add);
        return checksum.value();
    }
}
