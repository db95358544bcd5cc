package io.quorate.raft.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.raft.actor.transport.ArteryTransport;
import io.quorate.raft.actor.transport.RaftTransport;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.log.Bytes;
import io.quorate.raft.core.log.RequestId;
import io.quorate.raft.core.membership.MembershipChange;
import io.quorate.raft.core.membership.NodeId;
import java.time.Duration;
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
     * @param stampMillis the timestamp that the leader gave that entry
     */
    public record Applied<S>(S state, long index, long stampMillis) {}

    private final RaftNodeSettings settings;
    private final StateMachine<S> machine;
    private final Function<ActorContext<?>, RaftTransport> transportFactory;
    private final PublishedState<S> published;
    private final Deadlines deadlines;
    private volatile Optional<ActorRef<RaftActor.Command>> actor = Optional.empty();

    public RaftNode(RaftNodeSettings settings, StateMachine<S> machine) {
        this(settings, machine, ArteryTransport::start);
    }

    /** Uses the given transport instead of Artery. */
    public RaftNode(
            RaftNodeSettings settings,
            StateMachine<S> machine,
            Function<ActorContext<?>, RaftTransport> transportFactory) {
        this.settings = settings;
        this.machine = machine;
        this.transportFactory = transportFactory;
        this.published = new PublishedState<>(machine.empty());
        this.deadlines = new Deadlines(settings.proposalTimeout());
    }

    /** Spawn this behavior once. It stops on its own only if the node fails ({@link #failed}). */
    public Behavior<Void> behavior() {
        return Behaviors.setup(context -> {
            ActorRef<RaftActor.Command> ref = context.spawn(
                    Startup.create(settings, machine, published, transportFactory.apply(context), deadlines),
                    "replica",
                    DispatcherSelector.fromConfig("quorate.raft-replica"));
            context.watch(ref);
            actor = Optional.of(ref);
            return Behaviors.receive(Void.class)
                    .onSignal(Terminated.class, terminated -> {
                        published.markStopped("the Raft node has stopped");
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
        return published.ready();
    }

    /** Completes with the reason if the node stops unexpectedly. */
    public CompletionStage<String> failed() {
        return published.failed();
    }

    /**
     * Proposes a command. Completes with the state machine's result when the command is committed and applied on this
     * node. Proposals from one thread to one node are applied in order.
     *
     * @param command at most {@link #MAX_COMMAND_BYTES}; a larger command fails with {@code IllegalArgumentException}
     * @param request a proposal with an ID that was already applied gets the earlier result and is not applied again
     */
    public CompletableFuture<Bytes> propose(Bytes command, Optional<RequestId> request) {
        if (command.size() > MAX_COMMAND_BYTES) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "the command has " + command.size() + " bytes, but the limit is " + MAX_COMMAND_BYTES));
        }
        Bytes data = new LogCommand.ForStateMachine(command).encode();
        return ask(answer -> new RaftActor.Propose(request, data, answer));
    }

    /** The latest state applied on this node. */
    public S state() {
        return published.view().state();
    }

    public Applied<S> applied() {
        PublishedState.View<S> view = published.view();
        return new Applied<>(view.state(), view.index(), view.stampMillis());
    }

    /** The state of the Raft core; empty until the journal has been replayed, and after the node has stopped. */
    public Optional<RaftState> raft() {
        return published.isStopped() ? Optional.empty() : published.raft();
    }

    /**
     * The leader's view of the members; empty while no leader is known. A follower returns the leader's last report,
     * which is normally at most about a second old, and adds the age of the report to each member's age.
     */
    public List<MemberActivity> memberActivity() {
        return raft().map(state -> published
                        .membershipView()
                        .activity(state, settings.node(), settings.raft().electionTimeout(), System.nanoTime()))
                .orElse(List.of());
    }

    public DiskLatency disk() {
        return published.disk();
    }

    /** A message with the remedy if this node was removed from the Raft cluster; empty for a member. */
    public Optional<String> removed() {
        return published.removed();
    }

    public boolean isStopped() {
        return published.isStopped();
    }

    public LeaderInfo leaderInfo() {
        return published.leaderInfo();
    }

    /** Whether this node is the leader and its lease is valid now. Reads the monotonic clock and sends no message. */
    public boolean leadsNow() {
        Optional<RaftState> state = published.raft();
        return !published.isStopped() && state.isPresent() && state.get().leadsAt(System.nanoTime());
    }

    /** Completes when the local state includes every write that any node acknowledged before this call. */
    public CompletableFuture<Void> readBarrier() {
        return ask(RaftActor.Barrier::new);
    }

    /** Changes the membership. A follower forwards the request to the leader. */
    public CompletableFuture<Void> change(MembershipChange change) {
        return ask(answer -> new RaftActor.Change(change, answer));
    }

    /** Transfers leadership to the given node, or else to the most up-to-date one. Completes with the new leader. */
    public CompletableFuture<NodeId> transfer(Optional<NodeId> to) {
        return ask(answer -> new RaftActor.Transfer(to, answer));
    }

    /** Stores a snapshot of the current state and completes with its index. */
    public CompletableFuture<Long> snapshot() {
        return ask(RaftActor.TakeSnapshot::new);
    }

    /** Gives up leadership, if this node has it, and starts no election for the given time. */
    public void abstain(Duration time) {
        actor.ifPresent(ref -> ref.tell(new RaftActor.Abstain(time)));
    }

    /**
     * Names the nodes to avoid as the next leader. This node transfers leadership to one of them only on explicit
     * request, or if no other node can take over.
     */
    public void avoid(Set<NodeId> nodes) {
        actor.ifPresent(ref -> ref.tell(new RaftActor.Avoid(nodes)));
    }

    /**
     * Calls the listener with the state after each applied batch, on one of the node's threads. Returns an action that
     * unsubscribes.
     */
    public Runnable onApplied(Consumer<S> listener) {
        published.appliedListeners().add(listener);
        return () -> published.appliedListeners().remove(listener);
    }

    /**
     * Calls the listener when the leader or term changes, on one of the node's threads. Returns an action that
     * unsubscribes.
     */
    public Runnable onLeaderChange(Consumer<LeaderInfo> listener) {
        published.leaderListeners().add(listener);
        return () -> published.leaderListeners().remove(listener);
    }

    private <T> CompletableFuture<T> ask(Function<CompletableFuture<T>, RaftActor.Command> commandFactory) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Optional<ActorRef<RaftActor.Command>> ref = actor;
        if (ref.isEmpty() || published.isStopped()) {
            answer.completeExceptionally(new NotProposed("the Raft node is not running"));
            return answer;
        }
        deadlines.add(answer, System.nanoTime());
        ref.get().tell(commandFactory.apply(answer));
        if (published.isStopped()) {
            // The actor stopped concurrently and may have missed this request.
            deadlines.failAll("the Raft node has stopped");
        }
        return answer;
    }
}
