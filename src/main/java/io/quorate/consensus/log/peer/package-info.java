/**
 * Direct requests from one node to another, which bypass the replicated log.
 *
 * <p>Read {@link io.quorate.consensus.log.peer.PeerChannel} first.
 */
@NullMarked
package io.quorate.consensus.log.peer;

import org.jspecify.annotations.NullMarked;
