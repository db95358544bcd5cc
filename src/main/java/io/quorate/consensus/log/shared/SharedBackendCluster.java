package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.Lease;
import io.quorate.consensus.journal.shared.NodeTable;
import io.quorate.consensus.journal.shared.NodeTable.Identity;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.OutcomeUnknown;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The nodes of a shared backend. They join by connecting, so there is no membership to change. */
final class SharedBackendCluster implements NodeCluster {

    private final BackendLoop loop;

    SharedBackendCluster(BackendLoop loop) {
        this.loop = loop;
    }

    @Override
    public boolean isRaft() {
        return false;
    }

    @Override
    public NodeClusterStatus status() {
        long now = System.nanoTime();
        Lease lease = loop.election.lease();
        boolean holdsLease = loop.election.holdsEpoch(now);
        Optional<Identity> leader = loop.election.leader(now).flatMap(loop.nodes::byToken);
        return new NodeClusterStatus(
                Optional.empty(),
                loop.nodes.self().name(),
                holdsLease ? "Leader" : "Follower",
                lease.epoch(),
                leader.map(Identity::name),
                leader.flatMap(SharedBackendCluster::uri),
                leader.isPresent() && loop.problem().isEmpty(),
                loop.nodes.members().stream().map(row -> member(row, leader)).toList(),
                0,
                0,
                lease.logEnd().index(),
                lease.epoch(),
                lease.logEnd().index(),
                loop.appliedLog.position().index(),
                loop.snapshotIndex(),
                0,
                leader.map(leaderIdentity -> holdsLease ? Duration.ZERO : loop.election.timeSinceLeaseChange(now)),
                loop.queue.size(),
                Optional.empty(),
                Optional.empty());
    }

    private static NodeClusterStatus.MemberStatus member(NodeTable.Heartbeat row, Optional<Identity> leader) {
        Identity node = row.node();
        return new NodeClusterStatus.MemberStatus(
                node.name(),
                node.name(),
                uri(node),
                /* voter= */ true,
                /* admitted= */ true,
                row.isActive(),
                Optional.of(row.age()),
                Optional.of(row.appliedIndex()),
                0,
                Map.of(
                        "version",
                        node.version(),
                        "token",
                        node.token(),
                        "problems",
                        row.problems(),
                        "leader",
                        Boolean.toString(leader.equals(Optional.of(node)))));
    }

    private static Optional<String> uri(Identity node) {
        return Optional.of(node.uri()).filter(uri -> !uri.isEmpty());
    }

    @Override
    public boolean holdsLeaderLease() {
        return loop.election.leadership(System::nanoTime, token -> token).isLeader();
    }

    @Override
    public CompletionStage<Void> readBarrier() {
        return runIfHealthy(
                loop::nextRead, timeout -> new LogUnavailable("the backend database did not answer in time"));
    }

    /**
     * Accepts a node's name, or the token that identifies one process. Nodes on one host may have the same name; in
     * that case this node's own name always refers to this node.
     */
    @Override
    public CompletionStage<String> transferLeadership(Optional<String> to) {
        Identity self = loop.nodes.self();
        String holder = loop.election.lease().holder();
        Optional<Identity> successor = Stream.concat(Stream.of(self), loop.nodes.activeNodes())
                .filter(node -> to.map(name -> name.equals(node.name()) || name.equals(node.token()))
                        .orElseGet(() -> !node.token().equals(holder)))
                .findFirst();
        if (successor.isEmpty() && to.isPresent()) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException("there is no active node named " + to.get()));
        }
        Identity targetNode = successor.orElse(self);
        return runIfHealthy(
                        () -> loop.transferTo(targetNode.token()),
                        timeout -> new OutcomeUnknown(
                                "node " + targetNode.name() + " has not taken the lease yet", timeout))
                .thenApply(done -> targetNode.name());
    }

    private CompletionStage<Void> runIfHealthy(
            Supplier<CompletableFuture<Void>> work, UnaryOperator<Throwable> onTimeout) {
        Optional<String> problem = loop.problem();
        if (problem.isPresent()) {
            return CompletableFuture.failedFuture(new LogUnavailable(problem.get()));
        }
        return work.get()
                .orTimeout(ProposalQueue.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException ? onTimeout.apply(failure) : failure));
    }

    @Override
    public CompletionStage<Void> add(String id, String address, Map<String, String> labels) {
        return failBecauseRaftIsRequired();
    }

    @Override
    public CompletionStage<Void> promote(String id) {
        return failBecauseRaftIsRequired();
    }

    @Override
    public CompletionStage<Void> remove(String id) {
        return failBecauseRaftIsRequired();
    }

    @Override
    public CompletionStage<Void> setPriority(String id, int priority) {
        return failBecauseRaftIsRequired();
    }

    @Override
    public CompletionStage<Long> takeSnapshot() {
        return failBecauseRaftIsRequired();
    }

    private static <T> CompletionStage<T> failBecauseRaftIsRequired() {
        return CompletableFuture.failedFuture(new IllegalArgumentException(
                "this request needs Raft; nodes of a shared backend join and leave by starting and stopping"));
    }
}
