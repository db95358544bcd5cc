/**
 * The binary formats of entries, configurations and snapshots on disk, and of messages between nodes. Each stored or
 * sent value starts with a version, and damaged bytes are rejected with a descriptive error.
 *
 * <p>This package uses no actors and no Java serialization, and never writes class names.
 *
 * <p>Read {@link io.quorate.consensus.raft.actor.wire.EntryCodec} first.
 */
@NullMarked
package io.quorate.consensus.raft.actor.wire;

import org.jspecify.annotations.NullMarked;
