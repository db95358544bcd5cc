/**
 * Cooperation between nodes: votes on failures, shared probes and node status. Every exchange is a request and its
 * reply, so a node can measure the age of a reply with its own clock, and a late message cannot be mistaken for a new
 * message. Nothing here is stored.
 *
 * <p>Read {@link io.quorate.control.diagnose.supervision.peers.Peers} first.
 */
@NullMarked
package io.quorate.control.diagnose.supervision.peers;

import org.jspecify.annotations.NullMarked;
