package io.quorate.consensus.journal;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.persistence.SnapshotMetadata;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import io.quorate.consensus.journal.store.AtomicEvents;
import io.quorate.consensus.journal.store.Encoded;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.SnapshotRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Converts between Akka's objects and stored bytes, using Akka serialization. Thread-safe; does no I/O. */
final class PayloadCodec {

    private final Serialization serialization;

    PayloadCodec(ExtendedActorSystem system) {
        this.serialization = SerializationExtension.get(system);
    }

    /** Does not throw: a write that cannot be serialized becomes a rejection. */
    AtomicEvents encode(AtomicWrite write) {
        List<EventRow> rows = new ArrayList<>();
        Optional<Exception> rejection = Optional.empty();
        try {
            for (PersistentRepr repr : CollectionConverters.asJava(write.payload())) {
                rows.add(encode(repr));
            }
        } catch (Exception e) {
            rows.clear();
            rejection = Optional.of(e);
        }
        return new AtomicEvents(
                write.persistenceId(), write.lowestSequenceNr(), write.highestSequenceNr(), rows, rejection);
    }

    private EventRow encode(PersistentRepr repr) {
        return new EventRow(
                repr.persistenceId(),
                repr.sequenceNr(),
                repr.timestamp(),
                repr.writerUuid(),
                repr.manifest(),
                encode(repr.payload()),
                OptionConverters.toJava(repr.metadata()).map(this::encode));
    }

    /** Throws if the class has no serializer or the serializer fails. */
    Encoded encode(Object object) {
        Serializer serializer = serialization.findSerializerFor(object);
        return new Encoded(
                serializer.identifier(),
                Serializers.manifestFor(serializer, object),
                serialization.serialize(object).get());
    }

    SnapshotRow rowOf(SnapshotMetadata metadata, Object snapshot) {
        Serializer serializer = serialization.findSerializerFor(snapshot);
        return new SnapshotRow(
                metadata.persistenceId(),
                metadata.sequenceNr(),
                metadata.timestamp(),
                serializer.identifier(),
                Serializers.manifestFor(serializer, snapshot),
                OptionConverters.toJava(metadata.metadata()).map(this::encode));
    }

    StreamedSnapshot contentOf(Object snapshot) {
        if (snapshot instanceof StreamedSnapshot streamed) {
            return streamed;
        }
        SnapshotEncoding encoding = SnapshotEncoding.of(encode(snapshot).bytes());
        return () -> encoding;
    }

    PersistentRepr decode(String storeName, EventRow row) {
        Object payload = decode(storeName, row.persistenceId(), row.sequenceNr(), row.event());
        PersistentRepr repr = PersistentRepr.apply(
                        payload,
                        row.sequenceNr(),
                        row.persistenceId(),
                        row.adapterManifest(),
                        false,
                        ActorRef.noSender(),
                        row.writer())
                .withTimestamp(row.writtenAt());
        return row.metadata()
                .map(bytes -> decode(storeName, row.persistenceId(), row.sequenceNr(), bytes))
                .map(repr::withMetadata)
                .orElse(repr);
    }

    /**
     * Deserializes stored bytes. They have already passed their checksum, so a failure means that this version cannot
     * read them. The error gives their location.
     */
    Object decode(String storeName, String persistenceId, long sequenceNr, Encoded encoded) {
        try {
            return serialization
                    .deserialize(encoded.bytes(), encoded.serializerId(), encoded.manifest())
                    .get();
        } catch (Exception e) {
            throw new JournalException(
                    "Persistence id '" + persistenceId + "', sequence number " + sequenceNr + " in " + storeName
                            + " was written with serializer " + encoded.serializerId() + ", manifest '"
                            + encoded.manifest() + "', which this program cannot read: " + e
                            + ". Start the program version that wrote it, or add that serializer.",
                    e);
        }
    }
}
