package io.quorate.consensus.log;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Inspects and changes the set of Quorate nodes that keep the log. All methods are thread-safe and non-blocking. Any
 * node accepts a change and passes it to the leader. A change fails with {@link LogUnavailable} if it certainly had no
 * effect, with {@link OutcomeUnknown} if the outcome is unknown, and with {@code IllegalArgumentException} if the
 * current membership does not allow it, for example if the node is unknown or a transfer targets a learner.
 */
public interface NodeCluster {

    NodeClusterStatus status();

    /** False for nodes that share a backend: they have a leader, but no membership to change. */
    default boolean isRaft() {
        return true;
    }

    /**
     * Whether this node is certain to be the only leader at this instant. Sends no message. The answer can change at
     * any time, so call this immediately before responding to a request.
     */
    boolean holdsLeaderLease();

    /**
     * Completes when {@link ReplicatedLog#state()} on this node includes every write that any node acknowledged before
     * this call. A read after that is linearizable.
     */
    CompletionStage<Void> readBarrier();

    /**
     * Adds a node as a learner, which becomes a voter once it has caught up. Completes when the node is in the
     * configuration. The node need not be running yet.
     *
     * @param id the node ID
     * @param address the {@code host:port} at which other nodes reach it
     * @param labels further labels, such as {@code httpUri} and {@code dataCenter}
     */
    CompletionStage<Void> add(String id, String address, Map<String, String> labels);

    /** Makes a learner a voter. Fails if the learner has not caught up. */
    CompletionStage<Void> promote(String id);

    /** Removes a node. The leader may remove itself. */
    CompletionStage<Void> remove(String id);

    /** Sets a node's priority for leadership, from 0 to 100. */
    CompletionStage<Void> setPriority(String id, int priority);

    /**
     * Transfers leadership to the given node, or to the most up-to-date node if none is given. Completes with the new
     * leader's ID.
     */
    CompletionStage<String> transferLeadership(Optional<String> to);

    /**
     * Sets the nodes that this node avoids when it picks a transfer target automatically. Replaces the previous set.
     */
    default void avoidAsTransferTargets(Set<String> ids) {}

    /** Takes a snapshot of this node's state now; completes with its index. */
    CompletionStage<Long> takeSnapshot();
}
