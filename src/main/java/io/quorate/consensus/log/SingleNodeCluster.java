package io.quorate.consensus.log;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The {@link NodeCluster} of a standalone node. The node is the leader once its log is replayed, and no members can be
 * added.
 */
final class SingleNodeCluster implements NodeCluster {

    private static final String NOT_IN_RAFT_CLUSTER =
            "this node is not part of a Raft cluster: set RaftEnabled and RaftNodes on all nodes,"
                    + " then restart them";

    private final String nodeName;
    private final SingleNodeLog log;

    SingleNodeCluster(String nodeName, SingleNodeLog log) {
        this.nodeName = nodeName;
        this.log = log;
    }

    @Override
    public NodeClusterStatus status() {
        boolean isLeader = log.leadership().isLeader();
        return new NodeClusterStatus(
                Optional.empty(),
                nodeName,
                isLeader ? "Leader" : "Candidate",
                log.leadership().epoch(),
                log.leadership().leader(),
                Optional.empty(),
                isLeader,
                List.of(new NodeClusterStatus.MemberStatus(
                        nodeName,
                        nodeName,
                        Optional.empty(),
                        true,
                        true,
                        isLeader,
                        Optional.empty(),
                        Optional.empty(),
                        0,
                        Map.of())),
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                isLeader ? Optional.of(Duration.ZERO) : Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty());
    }

    @Override
    public boolean holdsLeaderLease() {
        return log.leadership().isLeader();
    }

    @Override
    public CompletionStage<Void> readBarrier() {
        return holdsLeaderLease()
                ? CompletableFuture.completedFuture(null)
                : failWithUnavailable("the log of this node is not running");
    }

    @Override
    public CompletionStage<Void> add(String id, String address, Map<String, String> labels) {
        return failWithUnavailable(NOT_IN_RAFT_CLUSTER);
    }

    @Override
    public CompletionStage<Void> promote(String id) {
        return failWithUnavailable(NOT_IN_RAFT_CLUSTER);
    }

    @Override
    public CompletionStage<Void> remove(String id) {
        return failWithUnavailable(NOT_IN_RAFT_CLUSTER);
    }

    @Override
    public CompletionStage<Void> setPriority(String id, int priority) {
        return failWithUnavailable(NOT_IN_RAFT_CLUSTER);
    }

    @Override
    public CompletionStage<String> transferLeadership(Optional<String> to) {
        return failWithUnavailable(NOT_IN_RAFT_CLUSTER);
    }

    @Override
    public CompletionStage<Long> takeSnapshot() {
        return failWithUnavailable("a standalone node takes a snapshot automatically every 1000 changes");
    }

    private static <T> CompletionStage<T> failWithUnavailable(String reason) {
        return CompletableFuture.failedFuture(new LogUnavailable(reason));
    }
}
