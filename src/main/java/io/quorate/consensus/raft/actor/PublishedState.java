package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The values that the node's actors publish, so that other threads can read them without sending a message. The values
 * are immutable and held in volatile fields.
 */
final class PublishedState<S> {

    /**
     * The state applied on this node.
     *
     * @param index the last applied entry
     * @param timestampMillis the timestamp that the leader gave that entry
     */
    record View<S>(S state, long index, long timestampMillis, RaftMetadata metadata) {}

    /** Empty until the journal has been replayed. */
    private volatile Optional<RaftState> raftState = Optional.empty();

    private volatile View<S> view;
    private volatile MembershipView membershipView = MembershipView.NONE;
    private volatile DiskLatency diskLatency = DiskLatency.UNKNOWN;
    private volatile Optional<String> removalMessage = Optional.empty();
    private volatile Set<NodeId> refusedPeers = Set.of();
    private volatile boolean stopped;
    private volatile LeaderInfo leaderInfo = LeaderInfo.NONE;
    private final CompletableFuture<S> readyFuture = new CompletableFuture<>();
    private final CompletableFuture<String> failureFuture = new CompletableFuture<>();
    private final List<Consumer<S>> applyListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<LeaderInfo>> leaderListeners = new CopyOnWriteArrayList<>();

    PublishedState(S emptyState) {
        view = new View<>(emptyState, 0, 0, RaftMetadata.EMPTY);
    }

    Optional<RaftState> raftState() {
        return raftState;
    }

    void publish(RaftState state) {
        raftState = Optional.of(state);
    }

    MembershipView membershipView() {
        return membershipView;
    }

    void publish(MembershipView updated) {
        membershipView = updated;
    }

    DiskLatency diskLatency() {
        return diskLatency;
    }

    void publish(DiskLatency updated) {
        diskLatency = updated;
    }

    /** A message for the operator if this node was removed from the Raft cluster; empty for a member. */
    Optional<String> removalMessage() {
        return removalMessage;
    }

    void publishRemovalMessage(Optional<String> message) {
        removalMessage = message;
    }

    Set<NodeId> refusedPeers() {
        return refusedPeers;
    }

    void publishRefusedPeers(Set<NodeId> nodes) {
        refusedPeers = Set.copyOf(nodes);
    }

    /** Marks the node as stopped, clears its leadership and reports the reason. */
    void markStopped(String reason) {
        stopped = true;
        publish(new LeaderInfo(false, leaderInfo.term(), Optional.empty()));
        readyFuture.completeExceptionally(new NotProposed(reason));
        failureFuture.complete(reason);
    }

    boolean isStopped() {
        return stopped;
    }

    View<S> view() {
        return view;
    }

    void publish(View<S> updated) {
        view = updated;
    }

    void notifyApplied() {
        S state = view.state();
        applyListeners.forEach(listener -> listener.accept(state));
    }

    LeaderInfo leaderInfo() {
        return leaderInfo;
    }

    void publish(LeaderInfo updated) {
        leaderInfo = updated;
        leaderListeners.forEach(listener -> listener.accept(updated));
    }

    CompletableFuture<S> readyFuture() {
        return readyFuture;
    }

    CompletableFuture<String> failureFuture() {
        return failureFuture;
    }

    List<Consumer<S>> applyListeners() {
        return applyListeners;
    }

    List<Consumer<LeaderInfo>> leaderListeners() {
        return leaderListeners;
    }
}
