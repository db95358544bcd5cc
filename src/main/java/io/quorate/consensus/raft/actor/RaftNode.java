package io.quorate.consensus.raft.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.consensus.raft.actor.transport.ArteryTransport;
import io.quorate.consensus.raft.actor.transport.RaftTransport;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One node of a Raft cluster. The guardian of an actor system named {@code quorate} starts it by spawning
 * {@link #behavior} under the name {@link #NAME}. The system's configuration must include {@link AkkaSettings#of}. All
 * methods are thread-safe and non-blocking.
 *
 * <p>Futures fail with {@link NotProposed} if the request certainly had no effect, and with {@link OutcomeUnclear} if
 * the outcome is unknown. They complete on the node's threads, so callbacks must be quick.
 *
 * @param <S> the state machine's state
 */
public final class RaftNode<S> {

    /** A command and its header must fit into one message ({@code maximum-frame-size}). */
    public static final int MAX_COMMAND_BYTES = 1152 * 1024;

    /** The actor's name below {@code /user}. Other nodes send to this path. */
    public static final String NAME = "raft";

    /**
     * A state and its position in the log.
     *
     * @param index the last applied entry
     * @param timestampMillis the timestamp that the leader gave that entry
     */
    public record StateAtIndex<S>(S state, long index, long timestampMillis) {}

    private final RaftNodeSettings settings;
    private final StateMachine<S> stateMachine;
    private final Function<ActorContext<?>, RaftTransport> transportFactory;
    private final PublishedState<S> publishedState;
    private final Deadlines deadlines;
    private volatile Optional<ActorRef<RaftActor.Command>> actor = Optional.empty();

    public RaftNode(RaftNodeSettings settings, StateMachine<S> stateMachine) {
        this(settings, stateMachine, ArteryTransport::start);
    }

    /** Uses the given transport instead of Artery. */
    public RaftNode(
            RaftNodeSettings settings,
            StateMachine<S> stateMachine,
            Function<ActorContext<?>, RaftTransport> transportFactory) {
        this.settings = settings;
        this.stateMachine = stateMachine;
        this.transportFactory = transportFactory;
        this.publishedState = new PublishedState<>(stateMachine.empty());
        this.deadlines = new Deadlines(settings.proposalTimeout());
    }

    /** Spawn this behavior once. It stops on its own only if the node fails ({@link #failed}). */
    public Behavior<Void> behavior() {
        return Behaviors.setup(context -> {
            ActorRef<RaftActor.Command> ref = context.spawn(
                    Startup.create(settings, stateMachine, publishedState, transportFactory.apply(context), deadlines),
                    "replica",
                    DispatcherSelector.fromConfig("quorate.raft-replica"));
            context.watch(ref);
            actor = Optional.of(ref);
            return Behaviors.receive(Void.class)
                    .onSignal(Terminated.class, terminated -> {
                        publishedState.markStopped("the Raft node has stopped");
                        deadlines.failAll("the Raft node has stopped");
                        return Behaviors.stopped();
                    })
                    .build();
        });
    }

    public RaftNodeSettings settings() {
        return settings;
    }

    /**
     * Completes when the journal has been replayed and the node takes part in the Raft cluster. There may be no leader
     * yet.
     */
    public CompletionStage<S> ready() {
        return publishedState.readyFuture();
    }

    /** Completes with the reason if the node stops unexpectedly. */
    public CompletionStage<String> failed() {
        return publishedState.failureFuture();
    }

    /**
     * Proposes a command. Completes with the state machine's result when the command is committed and applied on this
     * node. Proposals from one thread to one node are applied in order.
     *
     * @param command at most {@link #MAX_COMMAND_BYTES}; a larger command fails with {@code IllegalArgumentException}
     * @param requestId a proposal with an ID that was already applied gets the earlier result and is not applied again
     */
    public CompletableFuture<Bytes> propose(Bytes command, Optional<RequestId> requestId) {
        return propose(command, requestId, proposal -> proposal);
    }

    /** As {@link #propose}, but waits a moment for further proposals, so that they share one write and one message. */
    public CompletableFuture<Bytes> proposeInGroup(Bytes command, Optional<RequestId> requestId) {
        return propose(command, requestId, RaftActor.ProposeInGroup::new);
    }

    private CompletableFuture<Bytes> propose(
            Bytes command, Optional<RequestId> requestId, Function<RaftActor.Propose, RaftActor.Command> toMessage) {
        if (command.size() > MAX_COMMAND_BYTES) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "the command has " + command.size() + " bytes, but the limit is " + MAX_COMMAND_BYTES));
        }
        Bytes data = new LogCommand.ForStateMachine(command).encode();
        return ask(result -> toMessage.apply(new RaftActor.Propose(requestId, data, result)));
    }

    /** The latest state applied on this node. */
    public S state() {
        return publishedState.view().state();
    }

    public StateAtIndex<S> stateAtIndex() {
        PublishedState.View<S> view = publishedState.view();
        return new StateAtIndex<>(view.state(), view.index(), view.timestampMillis());
    }

    /** The state of the Raft core; empty until the journal has been replayed, and after the node has stopped. */
    public Optional<RaftState> raftState() {
        return publishedState.isStopped() ? Optional.empty() : publishedState.raftState();
    }

    /**
     * The leader's view of the members; empty while no leader is known. A follower returns the leader's last report,
     * which is normally at most about a second old, and adds the age of the report to each
     * {@link MemberActivity#timeSinceResponse}.
     */
    public List<MemberActivity> memberActivity() {
        return raftState()
                .map(state -> publishedState
                        .membershipView()
                        .activity(state, settings.node(), settings.raft().electionTimeout(), System.nanoTime()))
                .orElse(List.of());
    }

    public DiskLatency diskLatency() {
        return publishedState.diskLatency();
    }

    /** If this node was removed from the Raft cluster, a message that tells the operator what to do; else empty. */
    public Optional<String> removalMessage() {
        return publishedState.removalMessage();
    }

    /** The running nodes that {@link StateMachine#checkPeer} refuses. */
    public Set<NodeId> refusedPeers() {
        return publishedState.refusedPeers();
    }

    public boolean isStopped() {
        return publishedState.isStopped();
    }

    public LeaderInfo leaderInfo() {
        return publishedState.leaderInfo();
    }

    /** Whether this node is the leader and its lease is valid now. Reads the monotonic clock and sends no message. */
    public boolean holdsLeaderLease() {
        Optional<RaftState> state = publishedState.raftState();
        return !publishedState.isStopped() && state.isPresent() && state.get().holdsLeaseAt(System.nanoTime());
    }

    /** Completes when the local state includes every write that any node acknowledged before this call. */
    public CompletableFuture<Void> readBarrier() {
        return ask(RaftActor.ReadBarrier::new);
    }

    /** Changes the membership. A follower forwards the request to the leader. */
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        return ask(result -> new RaftActor.RequestMembershipChange(change, result));
    }

    /** Transfers leadership, to the most up-to-date node if {@code to} is empty. Completes with the new leader. */
    public CompletableFuture<NodeId> transferLeadership(Optional<NodeId> to) {
        return ask(result -> new RaftActor.TransferLeadership(to, result));
    }

    /** Stores a snapshot of the current state and completes with its index. */
    public CompletableFuture<Long> takeSnapshot() {
        return ask(RaftActor.TakeSnapshot::new);
    }

    /**
     * Names the nodes to avoid as the next leader. This node transfers leadership to one of them only on explicit
     * request, or if no other node can take over.
     */
    public void avoidAsTransferTargets(Set<NodeId> nodes) {
        actor.ifPresent(ref -> ref.tell(new RaftActor.AvoidAsLeader(nodes)));
    }

    /**
     * Calls the listener with the state after each applied batch, on one of the node's threads. Returns an action that
     * unsubscribes.
     */
    public Runnable onApplied(Consumer<S> listener) {
        publishedState.applyListeners().add(listener);
        return () -> publishedState.applyListeners().remove(listener);
    }

    /**
     * Calls the listener when the leader or term changes, on one of the node's threads. Returns an action that
     * unsubscribes.
     */
    public Runnable onLeaderChange(Consumer<LeaderInfo> listener) {
        publishedState.leaderListeners().add(listener);
        return () -> publishedState.leaderListeners().remove(listener);
    }

    private <T> CompletableFuture<T> ask(Function<CompletableFuture<T>, RaftActor.Command> commandFactory) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Optional<ActorRef<RaftActor.Command>> ref = actor;
        if (ref.isEmpty() || publishedState.isStopped()) {
            result.completeExceptionally(new NotProposed("the Raft node is not running"));
            return result;
        }
        deadlines.add(result, System.nanoTime());
        ref.get().tell(commandFactory.apply(result));
        if (publishedState.isStopped()) {
            // The actor stopped concurrently and may have missed this request.
            deadlines.failAll("the Raft node has stopped");
        }
        return result;
    }
}
