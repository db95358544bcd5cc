/**
 * The replicated log as the rest of Quorate uses it. {@link io.quorate.consensus.log.ReplicatedLog} accepts changes,
 * provides the resulting state and says whether this node is the leader. {@link io.quorate.consensus.log.NodeCluster}
 * describes the nodes that keep the log. {@link io.quorate.consensus.log.RaftLog} implements both with Raft, and
 * {@link io.quorate.consensus.log.SingleNodeLog} keeps the log of a single node in its own database.
 *
 * <p>This package does not depend on HTTP, probing or recovery rules.
 *
 * <p>Read {@link io.quorate.consensus.log.ReplicatedLog} first.
 */
@NullMarked
package io.quorate.consensus.log;

import org.jspecify.annotations.NullMarked;
