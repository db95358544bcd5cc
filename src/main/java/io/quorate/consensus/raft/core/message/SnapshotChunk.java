package io.quorate.consensus.raft.core.message;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.SnapshotMeta;

/**
 * A chunk of a snapshot (§7). Chunks may arrive in any order and more than once.
 *
 * @param totalBytes the size of the whole snapshot
 * @param checksum the CRC-32C of the whole snapshot
 * @param offset the position of this chunk in the snapshot
 * @param round as in {@link AppendRequest}
 */
public record SnapshotChunk(
        long term, SnapshotMeta snapshot, long totalBytes, int checksum, long offset, Bytes data, long round)
        implements Message {}
