package io.quorate.consensus.raft.actor;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.quorate.consensus.raft.actor.storage.LogWriter;
import io.quorate.consensus.raft.actor.storage.SnapshotLoader;
import io.quorate.consensus.raft.actor.storage.SnapshotWriter;
import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Turns messages, ticks, requests and acknowledgements into inputs for the Raft core; {@link CoreDriver} carries out
 * the outputs. Never waits for the disk, the network or the state machine.
 *
 * <p>Requests are batched: the actor collects them, sends itself a {@link Flush}, and passes them to the core as one
 * input when the flush arrives.
 */
final class RaftActor extends AbstractBehavior<RaftActor.Command> {

    sealed interface Command {}

    /**
     * Appends an encoded {@link LogCommand}, locally or through the leader. Answered when it is applied on this node.
     */
    record Propose(Optional<RequestId> request, Bytes data, CompletableFuture<Bytes> answer) implements Command {}

    /** As {@link Propose}, but may wait for {@link #GROUP_COMMIT_DELAY} to share its commit with later proposals. */
    record ProposeInGroup(Propose proposal) implements Command {}

    /** Answered when all previously acknowledged writes are applied on this node. */
    record ReadBarrier(CompletableFuture<Void> answer) implements Command {}

    record RequestMembershipChange(MembershipChange change, CompletableFuture<Void> answer) implements Command {}

    record TransferLeadership(Optional<NodeId> to, CompletableFuture<NodeId> answer) implements Command {}

    record TakeSnapshot(CompletableFuture<Long> answer) implements Command {}

    /** Names the members to avoid when choosing the next leader. Replaces the previous set. */
    record AvoidAsLeader(Set<NodeId> nodes) implements Command {}

    record Inbound(WireMessage message) implements Command {}

    record FromLogWriter(LogWriter.Event event) implements Command {}

    record FromSnapshotWriter(SnapshotWriter.Answer answer) implements Command {}

    record FromSnapshotLoader(SnapshotLoader.Answer answer) implements Command {}

    record FromApplier(Applier.Event event) implements Command {}

    record ChildStopped(String name) implements Command {}

    record LeaderPortClosed(NodeId leader) implements Command {}

    enum Tick implements Command {
        INSTANCE
    }

    enum Flush implements Command {
        INSTANCE
    }

    static final Duration GROUP_COMMIT_DELAY = Duration.ofMillis(25);

    private final TimerScheduler<Command> timers;
    private final CoreDriver driver;
    private final Deadlines deadlines;
    private final PendingRequests requests;
    private final Forwarding forwarding;
    private final PeriodicTasks periodicTasks;
    private final LeaderPortCheck leaderPortCheck;
    private final List<Propose> proposals = new ArrayList<>();
    private final List<Input.Proposal> forwardedProposals = new ArrayList<>();
    private final List<CompletableFuture<Void>> barriers = new ArrayList<>();
    private boolean isFlushScheduled;

    private RaftActor(
            ActorContext<Command> context, TimerScheduler<Command> timers, CoreDriver driver, Deadlines deadlines) {
        super(context);
        this.timers = timers;
        this.deadlines = deadlines;
        this.driver = driver;
        this.requests = driver.requests();
        this.forwarding = new Forwarding(driver);
        this.periodicTasks = new PeriodicTasks(
                driver, forwarding, new AkkaClusterFormation(context.getSystem(), driver.settings()), deadlines);
        ActorRef<Command> self = context.getSelf();
        this.leaderPortCheck = new LeaderPortCheck(
                driver.settings().raft().heartbeat(),
                context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig("quorate.ping-io")),
                leader -> self.tell(new LeaderPortClosed(leader)));
        driver.step(new Input.Rejoining());
    }

    static Behavior<Command> create(
            ActorContext<Command> context, CoreDriver driver, Deadlines deadlines, Duration tickInterval) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.INSTANCE, tickInterval);
            return new RaftActor(context, timers, driver, deadlines);
        });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Inbound.class, this::onInbound)
                .onMessage(Propose.class, this::onPropose)
                .onMessage(ProposeInGroup.class, message -> onProposeInGroup(message.proposal()))
                .onMessage(Flush.class, flush -> onFlush())
                .onMessage(FromLogWriter.class, message -> onLogWriterEvent(message.event()))
                .onMessage(FromApplier.class, message -> onApplierEvent(message.event()))
                .onMessage(Tick.class, tick -> onTick())
                .onMessage(ReadBarrier.class, this::onBarrier)
                .onMessage(RequestMembershipChange.class, this::onChangeMembership)
                .onMessage(TransferLeadership.class, this::onTransferLeadership)
                .onMessage(TakeSnapshot.class, this::onTakeSnapshot)
                .onMessage(FromSnapshotWriter.class, message -> onSnapshotWriterAnswer(message.answer()))
                .onMessage(
                        FromSnapshotLoader.class, fromSnapshotLoader -> onSnapshotLoaded(fromSnapshotLoader.answer()))
                .onMessage(LeaderPortClosed.class, this::onLeaderPortClosed)
                .onMessage(AvoidAsLeader.class, this::onAvoidAsLeader)
                .onMessage(ChildStopped.class, stopped -> fail("The " + stopped.name() + " has stopped"))
                .onSignal(PostStop.class, stop -> onStop())
                .build();
    }

    // ---- requests ----

    private Behavior<Command> onPropose(Propose propose) {
        proposals.add(propose);
        return scheduleFlush();
    }

    private Behavior<Command> onProposeInGroup(Propose propose) {
        if (proposals.isEmpty()) {
            timers.startSingleTimer(Flush.INSTANCE, GROUP_COMMIT_DELAY);
        }
        proposals.add(propose);
        return this;
    }

    private Behavior<Command> onBarrier(ReadBarrier barrier) {
        barriers.add(barrier.answer());
        return scheduleFlush();
    }

    private Behavior<Command> scheduleFlush() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            getContext().getSelf().tell(Flush.INSTANCE);
        }
        return this;
    }

    private Behavior<Command> onFlush() {
        isFlushScheduled = false;
        List<Input.Proposal> batch = new ArrayList<>(forwardedProposals);
        forwardedProposals.clear();
        for (Propose propose : proposals) {
            forwarding.route(propose).ifPresent(batch::add);
        }
        proposals.clear();
        if (!batch.isEmpty()) {
            driver.step(new Input.Propose(batch, System.currentTimeMillis()));
        }
        if (!barriers.isEmpty()) {
            long requestNumber = requests.add(barriers);
            barriers.clear();
            driver.step(new Input.ReadIndex(requestNumber));
        }
        return continueUnlessFailed();
    }

    private Behavior<Command> onChangeMembership(RequestMembershipChange change) {
        periodicTasks.recordInitialNodeList();
        forwarding.changeMembership(change.change(), change.answer());
        return continueUnlessFailed();
    }

    private Behavior<Command> onTransferLeadership(TransferLeadership transfer) {
        forwarding.transferLeadership(transfer.to(), transfer.answer());
        return continueUnlessFailed();
    }

    private Behavior<Command> onTakeSnapshot(TakeSnapshot request) {
        driver.takeSnapshot(Optional.of(request.answer()));
        return this;
    }

    private Behavior<Command> onAvoidAsLeader(AvoidAsLeader request) {
        driver.step(new Input.AvoidAsTransferTargets(request.nodes()));
        return continueUnlessFailed();
    }

    // ---- other nodes ----

    private Behavior<Command> onLeaderPortClosed(LeaderPortClosed closed) {
        driver.step(new Input.Unreachable(closed.leader()));
        return continueUnlessFailed();
    }

    private Behavior<Command> onInbound(Inbound inbound) {
        WireMessage message = inbound.message();
        WireMessage.Header header = message.header();
        long now = System.nanoTime();
        if (!driver.router().accepts(message, now)) {
            return this;
        }
        switch (message.payload()) {
            case Payload.Protocol protocol -> {
                if (periodicTasks.isCompetingBootstrap(protocol.message())) {
                    return this;
                }
                if (protocol.message() instanceof SnapshotAck ack) {
                    driver.snapshots().onAck(header.from(), ack, now);
                }
                driver.step(new Input.Received(header.from(), header.incarnation(), protocol.message()));
                driver.sendSnapshotChunks();
            }
            case Payload.ForwardedProposal forwardedProposal -> {
                forwardedProposals.add(forwarding.toLocalProposal(header.from(), forwardedProposal));
                return scheduleFlush();
            }
            case Payload.Hello hello -> periodicTasks.onHello(header, hello);
            case Payload.RemovalNotice notice -> periodicTasks.onRemovalNotice(header, notice);
            case Payload.MembershipReport membershipReport ->
                driver.publishedState().publish(new MembershipView(Optional.of(membershipReport), now));
            default -> {
                if (message.payload() instanceof Payload.ChangeRequest) {
                    periodicTasks.recordInitialNodeList();
                }
                forwarding.onMessage(header.from(), message.payload());
            }
        }
        return continueUnlessFailed();
    }

    // ---- disk, snapshots, state machine ----

    private Behavior<Command> onLogWriterEvent(LogWriter.Event event) {
        if (event instanceof LogWriter.Written written) {
            driver.onWritten(written.token());
            return continueUnlessFailed();
        }
        return fail(event instanceof LogWriter.Failed failed ? failed.reason() : "The Raft log writer restarted");
    }

    private Behavior<Command> onApplierEvent(Applier.Event event) {
        if (event instanceof Applier.AppliedTo applied) {
            driver.step(new Input.Applied(applied.index()));
            return continueUnlessFailed();
        }
        if (event instanceof Applier.Captured captured) {
            driver.onSnapshotCaptured(captured);
            return this;
        }
        return fail(((Applier.Failed) event).reason());
    }

    private Behavior<Command> onSnapshotWriterAnswer(SnapshotWriter.Answer answer) {
        if (answer instanceof SnapshotWriter.Stored stored) {
            driver.onSnapshotStored(stored.meta(), stored.bytes());
            return continueUnlessFailed();
        }
        driver.onSnapshotStoreFailed((SnapshotWriter.StoreFailed) answer);
        return this;
    }

    private Behavior<Command> onSnapshotLoaded(SnapshotLoader.Answer answer) {
        driver.onSnapshotLoadResult(answer);
        return continueUnlessFailed();
    }

    private Behavior<Command> onTick() {
        long now = System.nanoTime();
        deadlines.failExpired(now);
        driver.checkDisk(now);
        driver.step(new Input.Tick());
        driver.retryChanges();
        driver.sendSnapshotChunks();
        periodicTasks.onTick();
        if (driver.state().role() == Role.FOLLOWER) {
            driver.state().leader().ifPresent(leader -> leaderPortCheck.onTick(leader, driver.router(), now));
        }
        return continueUnlessFailed();
    }

    // ---- shutdown ----

    /**
     * Keeps the current behavior if the driver has not failed. After a failure such as a violated invariant, stops the
     * node, because its votes and acknowledgements can no longer be trusted.
     */
    private Behavior<Command> continueUnlessFailed() {
        Optional<String> failure = driver.failure();
        return failure.isPresent() ? fail(failure.get()) : this;
    }

    private Behavior<Command> fail(String reason) {
        // Stop before logging, because logging may block on the disk that has failed.
        driver.stop(reason);
        getContext().getLog().error("This node leaves the Raft cluster until it is restarted: {}", reason);
        return Behaviors.stopped();
    }

    private Behavior<Command> onStop() {
        driver.stop("the Raft node has stopped");
        proposals.forEach(p -> p.answer().completeExceptionally(new NotProposed("the Raft node has stopped")));
        barriers.forEach(b -> b.completeExceptionally(new NotProposed("the Raft node has stopped")));
        forwarding.failAll();
        return this;
    }
}
