/**
 * Cooperation between nodes: votes on failures, shared probes and node status. Every exchange is a request and its reply,
 * so no node compares its clock with another's, and a late message cannot pass for a new one. Nothing here is stored.
 *
 * <p>Read {@link io.quorate.supervision.peers.Peers} first.
 */
@NullMarked
package io.quorate.supervision.peers;

import org.jspecify.annotations.NullMarked;
