/**
 * Splits a snapshot into chunks for sending, and reassembles and verifies it on the receiver (§7).
 *
 * <p>This package uses no network, disk or clock. The caller passes in the time and sends the chunks.
 *
 * <p>Read {@link io.quorate.consensus.raft.core.transfer.ChunkSender} and
 * {@link io.quorate.consensus.raft.core.transfer.ChunkReceiver}.
 */
@NullMarked
package io.quorate.consensus.raft.core.transfer;

import org.jspecify.annotations.NullMarked;
