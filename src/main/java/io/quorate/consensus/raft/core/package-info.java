/**
 * Raft as a pure function: {@code step(state, now, input)} returns the next state, the writes to persist, the messages
 * to send and the entries to apply. This package alone decides on leader election (with pre-vote and check-quorum),
 * replication, commitment, membership, leases, reads and snapshots. Names follow the Raft papers. Each rule cites its
 * source: § refers to Ongaro and Ousterhout (2014), and "thesis" to Ongaro's dissertation (2014).
 *
 * <p>The core uses no clock, random source, disk, network, thread or logger; the caller passes in the time and a seed.
 * Entries are opaque bytes. {@link io.quorate.consensus.raft.core.log} holds the log and the durable state,
 * {@link io.quorate.consensus.raft.core.membership} the cluster membership, and
 * {@link io.quorate.consensus.raft.core.message} the messages between nodes.
 *
 * <p>Read {@link io.quorate.consensus.raft.core.Input} and {@link io.quorate.consensus.raft.core.Output} first.
 */
@NullMarked
package io.quorate.consensus.raft.core;

import org.jspecify.annotations.NullMarked;
