/**
 * A Raft node's storage, through Akka Persistence: the journal of the log
 * ({@link io.quorate.consensus.raft.actor.storage.LogWriter}), the snapshots of the state machine, and a marker file
 * that reveals a journal restored from a backup.
 *
 * <p>This package makes no decisions about terms, votes or entries. It stores and loads them, and reports failures.
 *
 * <p>Read {@link io.quorate.consensus.raft.actor.storage.JournalEvent} first.
 */
@NullMarked
package io.quorate.consensus.raft.actor.storage;

import org.jspecify.annotations.NullMarked;
