package io.quorate.consensus.journal;

/** A snapshot that the store writes chunk by chunk, without holding all of its bytes in memory. */
public interface StreamedSnapshot {

    /** The bytes that the snapshot's Akka serializer reads back. May be slow. */
    SnapshotEncoding encoding();
}
