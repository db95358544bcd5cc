/**
 * The actors around {@link io.quorate.consensus.raft.core}. They pass messages, ticks and acknowledgements to the core,
 * and its outputs to the disk, the network and the state machine, in the order that Raft requires.
 *
 * <p>This package makes no decisions about terms, votes or commitment. It uses no domain types: commands are bytes, and
 * the state is a type parameter.
 *
 * <p>Read {@link io.quorate.consensus.raft.actor.RaftNode} first, then {@code RaftActor}.
 */
@NullMarked
package io.quorate.consensus.raft.actor;

import org.jspecify.annotations.NullMarked;
