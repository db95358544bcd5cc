/**
 * Sends messages between Raft nodes over Akka's Artery, by address and actor path. Delivery is not guaranteed. Messages
 * that are stale, come from another Raft cluster or are addressed to another node are dropped.
 *
 * <p>This package makes no Raft decisions and does not need Akka Cluster membership.
 *
 * <p>Read {@link io.quorate.consensus.raft.actor.transport.RaftTransport} first.
 */
@NullMarked
package io.quorate.consensus.raft.actor.transport;

import org.jspecify.annotations.NullMarked;
