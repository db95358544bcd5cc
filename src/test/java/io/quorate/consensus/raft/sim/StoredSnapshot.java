package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.SnapshotMeta;

/** A snapshot on a machine's disk. */
record StoredSnapshot(SnapshotMeta meta, Bytes content) {}
