/**
 * Remembers the results of requests, so that a request that is sent twice takes effect once. The table is replicated
 * state: every node has the same table at the same index, and every snapshot includes it.
 *
 * <p>Ages are measured in log time, the timestamps of entries, and not by a local clock.
 *
 * <p>Read {@link io.quorate.consensus.raft.core.session.Sessions} first.
 */
@NullMarked
package io.quorate.consensus.raft.core.session;

import org.jspecify.annotations.NullMarked;
