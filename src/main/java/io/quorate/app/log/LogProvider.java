package io.quorate.app.log;

import akka.actor.typed.javadsl.ActorContext;
import io.quorate.consensus.log.LogProgress;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.peer.NoPeers;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.control.act.operations.query.ServerQueries;
import io.quorate.service.port.LocalMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Provides a node's replicated log in the configured mode: single node, shared backend or Raft. */
public interface LogProvider {

    /** Starts the log's actors. The node's guardian (its root actor) calls this once. */
    void open(ActorContext<?> guardian);

    /** Completes when the log has been read, and fails if it cannot be read. */
    CompletionStage<?> ready();

    /** Completes with the reason if the log stops unexpectedly. */
    CompletionStage<String> failed();

    /** The reason why the log is temporarily unavailable; empty if it is available. */
    Optional<String> unavailabilityReason();

    /** Why some nodes of a shared backend may not see this node's log; empty if there is no such risk. */
    default Optional<String> sharingProblem() {
        return Optional.empty();
    }

    ReplicatedLog log();

    /** The name under which this node appears in stored records. */
    String node();

    /** This node's membership in the cluster of nodes; empty in single-node mode. */
    Optional<LocalMember> localMember();

    /** The nodes that replicate the log. On a single node, this node is the only member. */
    default NodeCluster nodeCluster() {
        return localMember().orElseThrow().nodeCluster();
    }

    default LogProgress progress() {
        return LogProgress.of(nodeCluster().status());
    }

    /** Publishes the codes of this node's failed health checks, for nodes that cannot query it directly. */
    default void reportProblems(List<String> problems) {}

    /** Completes when this node has applied everything that was committed before it became the leader. */
    CompletionStage<Void> caughtUp();

    /** Transfers leadership to another node, if there is one. The returned stage always succeeds, within seconds. */
    CompletionStage<Void> transferLeadership();

    /** Called once the node can probe servers. */
    default void onProbingStarted(ServerQueries servers) {}

    /** Starts the channel to the other nodes. The node's guardian (its root actor) calls this once. */
    default PeerChannel startPeerChannel(ActorContext<?> guardian) {
        return new NoPeers(node());
    }
}
