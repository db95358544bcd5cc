/**
 * Akka Cluster for the layers above Raft: membership, and requests between nodes. Raft itself uses neither.
 *
 * <p>Read {@link io.quorate.consensus.raft.actor.peer.PeerMessenger} first.
 */
@NullMarked
package io.quorate.consensus.raft.actor.peer;

import org.jspecify.annotations.NullMarked;
