/**
 * Akka Cluster for the layers above Raft: membership, and requests between nodes. Raft itself uses neither.
 *
 * <p>Read {@link io.quorate.raft.actor.peer.PeerMessenger} first.
 */
@NullMarked
package io.quorate.raft.actor.peer;

import org.jspecify.annotations.NullMarked;
