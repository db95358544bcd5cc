/**
 * The Raft log, its entries, snapshot metadata and the persistent state.
 *
 * <p>This package holds only values and makes no decisions about terms or votes.
 *
 * <p>Read {@link io.quorate.consensus.raft.core.log.Write} first.
 */
@NullMarked
package io.quorate.consensus.raft.core.log;

import org.jspecify.annotations.NullMarked;
