/**
 * Requests between nodes that bypass the replicated log.
 *
 * <p>Read {@link io.quorate.log.peer.PeerChannel} first.
 */
@NullMarked
package io.quorate.log.peer;

import org.jspecify.annotations.NullMarked;
