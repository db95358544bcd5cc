/**
 * Direct requests from one node to another, which bypass the replicated log.
 *
 * <p>Read {@link io.quorate.log.peer.PeerChannel} first.
 */
@NullMarked
package io.quorate.log.peer;

import org.jspecify.annotations.NullMarked;
