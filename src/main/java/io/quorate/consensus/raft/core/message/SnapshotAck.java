package io.quorate.consensus.raft.core.message;

/**
 * Answers a {@link SnapshotChunk}.
 *
 * @param snapshotIndex identifies the snapshot
 * @param nextOffset all bytes before this offset have arrived; unused if {@code installed} is set
 * @param installed whether the snapshot is durable and in use; chunks that arrive afterwards get the same response
 */
public record SnapshotAck(long term, long snapshotIndex, long nextOffset, boolean installed, long round)
        implements Message {}
