package io.quorate.consensus.log;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.RecoveryFailed;
import akka.persistence.typed.SnapshotAdapter;
import akka.persistence.typed.SnapshotCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;
import akka.persistence.typed.javadsl.SignalHandler;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The log of a standalone node, kept in its own journal. The node is the leader as soon as the journal is replayed. A
 * refused change is written only if it has a request ID.
 *
 * <p>If the journal fails, the actor stops because the durable state is unknown. Pending changes then fail with
 * {@link OutcomeUnknown} and later changes with {@link LogUnavailable}, and {@link #failed()} completes so that the
 * node can shut down.
 */
public final class SingleNodeLog implements ReplicatedLog {

    public sealed interface Command {}

    /** Tells the actor that proposals are queued. */
    private enum Drain implements Command {
        INSTANCE
    }

    private record Proposal(long number, Change change, int bytes, Optional<RequestId> requestId) {}

    /** The maximum number of changes written with one fsync. */
    private static final int MAX_BATCH_SIZE = 200;

    private static final int SNAPSHOT_EVERY_CHANGES = 1_000;
    private static final int RETAINED_SNAPSHOTS = 2;

    /**
     * A snapshot is also taken after this many bytes of changes, because a replay may hold all events since the last
     * snapshot in memory.
     */
    private static final long SNAPSHOT_EVERY_BYTES = 16 * 1024 * 1024;

    private final String nodeName;
    private final InstantSource clock;
    private final ProposalPipeline pipeline;
    private final CompletableFuture<ReplicatedState> ready = new CompletableFuture<>();
    private final CompletableFuture<String> failed = new CompletableFuture<>();
    private final List<Consumer<ReplicatedState>> stateListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Leadership>> leadershipListeners = new CopyOnWriteArrayList<>();
    private final ConcurrentMap<Long, CompletableFuture<Bytes>> pendingResults = new ConcurrentHashMap<>();
    private final AtomicLong proposalCounter = new AtomicLong();
    private final Queue<Proposal> queuedProposals = new ConcurrentLinkedQueue<>();

    /** Whether a {@code Drain} was sent that the actor has not processed yet. */
    private final AtomicBoolean isDrainScheduled = new AtomicBoolean();

    private volatile ReplicatedState state = ReplicatedState.EMPTY;
    private volatile Leadership leadership = Leadership.NONE;
    private volatile Optional<ActorRef<Command>> actor = Optional.empty();

    // Guarded by this.
    private boolean isRunning;
    private boolean isLeadershipAllowed = true;
    private long lastEpoch;

    /**
     * Creates the log.
     *
     * @param nodeName the name under which this node is reported as the leader
     * @param clock provides the epoch numbers; each start of the node begins a new epoch
     */
    public SingleNodeLog(String nodeName, InstantSource clock, StoreQuota quota) {
        this.nodeName = nodeName;
        this.clock = clock;
        this.pipeline = new ProposalPipeline(this, this::commit, () -> quota, clock);
    }

    /** Uses the default quota. */
    public SingleNodeLog(String nodeName, InstantSource clock) {
        this(nodeName, clock, StoreQuota.configured(0));
    }

    /** The actor that owns the journal. Spawn it once. It takes proposals before the node becomes the leader. */
    public Behavior<Command> behavior() {
        return Behaviors.setup(context -> {
            actor = Optional.of(context.getSelf());
            return new Writer();
        });
    }

    /** Completes with the state when the journal has been replayed, or fails with the reason. */
    public CompletionStage<ReplicatedState> ready() {
        return ready;
    }

    /** Completes with the reason if the log stops unexpectedly. */
    public CompletionStage<String> failed() {
        return failed;
    }

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return pipeline.propose(change, Optional.empty());
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return pipeline.propose(change, Optional.of(requestId));
    }

    @Override
    public CompletionStage<Outcome> proposeForClient(Change change, Optional<String> requestId) {
        return pipeline.proposeForClient(change, requestId);
    }

    private CompletionStage<Bytes> commit(ValidatedChange validatedChange, Optional<RequestId> requestId) {
        CompletableFuture<Bytes> resultFuture = new CompletableFuture<>();
        ActorRef<Command> actorRef = actor.orElse(null);
        if (actorRef == null || failed.isDone()) {
            resultFuture.completeExceptionally(new LogUnavailable("the log of this node is not running"));
            return resultFuture;
        }
        long number = proposalCounter.incrementAndGet();
        pendingResults.put(number, resultFuture);
        queuedProposals.add(new Proposal(
                number, validatedChange.change(), validatedChange.encoded().size(), requestId));
        scheduleDrain(actorRef);
        if (failed.isDone()) {
            // The actor stopped concurrently and may have missed this proposal.
            failPendingResults();
        }
        return resultFuture;
    }

    private void scheduleDrain(ActorRef<Command> actorRef) {
        if (isDrainScheduled.compareAndSet(false, true)) {
            actorRef.tell(Drain.INSTANCE);
        }
    }

    @Override
    public ReplicatedState state() {
        return state;
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public Subscription onApplied(Consumer<ReplicatedState> listener) {
        Consumer<ReplicatedState> guardedListener = new GuardedListener<>(listener);
        stateListeners.add(guardedListener);
        return () -> stateListeners.remove(guardedListener);
    }

    @Override
    public Subscription onLeadership(Consumer<Leadership> listener) {
        Consumer<Leadership> guardedListener = new GuardedListener<>(listener);
        leadershipListeners.add(guardedListener);
        return () -> leadershipListeners.remove(guardedListener);
    }

    private void failPendingResults() {
        pendingResults
                .values()
                .forEach(resultFuture -> resultFuture.completeExceptionally(new OutcomeUnknown(
                        "the log stopped before it confirmed the change", new IllegalStateException("stopped"))));
        pendingResults.clear();
    }

    /** Suspends or resumes leadership. Resuming begins a new epoch; proposals are accepted either way. */
    public synchronized void setLeadershipAllowed(boolean isAllowed) {
        isLeadershipAllowed = isAllowed;
        updateLeadership();
    }

    private synchronized void setRunning(boolean running) {
        isRunning = running;
        updateLeadership();
    }

    private void updateLeadership() {
        boolean isLeader = isRunning && isLeadershipAllowed;
        if (isLeader && !leadership.isLeader()) {
            lastEpoch = Math.max(lastEpoch + 1, clock.millis());
            publishLeadership(new Leadership(true, lastEpoch, Optional.of(nodeName)));
        } else if (!isLeader && leadership.isLeader()) {
            publishLeadership(Leadership.NONE);
        }
    }

    private void publishLeadership(Leadership next) {
        leadership = next;
        leadershipListeners.forEach(listener -> listener.accept(next));
    }

    /** The progress of the log, counted in proposals since this node started. */
    public LogProgress progress() {
        long proposalCount = proposalCounter.get();
        return new LogProgress(proposalCount - pendingResults.size(), proposalCount);
    }

    public NodeCluster nodeCluster() {
        return new SingleNodeCluster(nodeName, this);
    }

    /** The event-sourced actor. Its events are changes, wrapped with the request ID if the client supplied one. */
    private final class Writer extends EventSourcedBehavior<Command, Object, JournalState> {

        private long bytesSinceSnapshot;

        Writer() {
            super(PersistenceId.ofUniqueId("cluster-state"));
        }

        @Override
        public JournalState emptyState() {
            return JournalState.EMPTY;
        }

        @Override
        public CommandHandler<Command, Object, JournalState> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(Drain.class, (currentState, drain) -> onDrain(currentState))
                    .build();
        }

        /** Writes the proposals that arrived during the previous write as one batch. */
        private Effect<Object, JournalState> onDrain(JournalState currentState) {
            isDrainScheduled.set(false);
            ChangeBatch batch = new ChangeBatch(currentState, clock.millis());
            Map<Long, Bytes> outcomes = new LinkedHashMap<>();
            while (outcomes.size() < MAX_BATCH_SIZE && !queuedProposals.isEmpty()) {
                Proposal proposal = queuedProposals.remove();
                int eventCountBefore = batch.events().size();
                outcomes.put(proposal.number(), batch.add(proposal.change(), proposal.requestId()));
                if (batch.events().size() > eventCountBefore) {
                    bytesSinceSnapshot += proposal.bytes();
                }
            }
            List<Object> events = batch.events();
            if (!queuedProposals.isEmpty()) {
                actor.ifPresent(SingleNodeLog.this::scheduleDrain);
            }
            return events.isEmpty()
                    ? Effect().none().thenRun(() -> outcomes.forEach(this::completeProposal))
                    : Effect().persist(events).thenRun((JournalState appliedState) -> {
                        state = appliedState.state();
                        outcomes.forEach(this::completeProposal);
                        stateListeners.forEach(listener -> listener.accept(appliedState.state()));
                    });
        }

        private void completeProposal(long number, Bytes outcome) {
            CompletableFuture<Bytes> resultFuture = pendingResults.remove(number);
            if (resultFuture != null) {
                resultFuture.complete(outcome);
            }
        }

        @Override
        public EventHandler<JournalState, Object> eventHandler() {
            return newEventHandlerBuilder().forAnyState().onAnyEvent(JournalState::applyEvent);
        }

        @Override
        public SnapshotAdapter<JournalState> snapshotAdapter() {
            return new SnapshotAdapter<>() {
                @Override
                public Object toJournal(JournalState journalState) {
                    return journalState;
                }

                @Override
                public JournalState fromJournal(Object stored) {
                    return JournalState.fromSnapshot(stored);
                }
            };
        }

        @Override
        public SignalHandler<JournalState> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(RecoveryCompleted.instance(), this::onReplayed)
                    .onSignal(RecoveryFailed.class, (currentState, signal) -> onReplayFailed(signal))
                    .onSignal(SnapshotCompleted.class, (currentState, signal) -> bytesSinceSnapshot = 0)
                    .onSignal(PostStop.instance(), currentState -> onStopped())
                    .build();
        }

        private void onReplayed(JournalState journalState) {
            ReplicatedState replayedState = journalState.state();
            state = replayedState;
            // Take leadership first, so that callers waiting on ready find a leader.
            setRunning(true);
            ready.complete(replayedState);
            stateListeners.forEach(listener -> listener.accept(replayedState));
        }

        private void onReplayFailed(RecoveryFailed signal) {
            String reason = String.valueOf(signal.getFailure().getMessage());
            ready.completeExceptionally(new LogUnavailable(reason));
            failed.complete(reason);
        }

        private void onStopped() {
            setRunning(false);
            failed.complete("the log has stopped");
            failPendingResults();
        }

        @Override
        public boolean shouldSnapshot(JournalState journalState, Object event, long sequenceNr) {
            return bytesSinceSnapshot
                    >= Math.max(
                            SNAPSHOT_EVERY_BYTES,
                            journalState.state().keyValues().bytes());
        }

        @Override
        public RetentionCriteria retentionCriteria() {
            return RetentionCriteria.snapshotEvery(SNAPSHOT_EVERY_CHANGES, RETAINED_SNAPSHOTS)
                    .withDeleteEventsOnSnapshot();
        }
    }
}
