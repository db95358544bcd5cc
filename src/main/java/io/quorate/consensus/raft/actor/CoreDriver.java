package io.quorate.consensus.raft.actor;

import akka.actor.typed.ActorRef;
import io.quorate.consensus.raft.actor.storage.LogWriter;
import io.quorate.consensus.raft.actor.storage.SnapshotLoader;
import io.quorate.consensus.raft.actor.storage.SnapshotWriter;
import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftCore;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.RaftTransition;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes inputs to the Raft core and carries out its outputs: writes, messages, entries to apply and replies. As Raft
 * requires, a vote or acknowledgement is sent only after the state that it depends on is on disk. For the
 * {@link RaftActor}'s thread only.
 */
final class CoreDriver {

    private static final Logger LOG = LoggerFactory.getLogger(CoreDriver.class);

    /**
     * For a large state, the next snapshot is taken only after the log has grown by the size of the last snapshot
     * divided by this number.
     */
    private static final int STATE_TO_LOG_RATIO = 4;

    record Children(
            ActorRef<LogWriter.Command> logWriter,
            ActorRef<Applier.Command> applier,
            ActorRef<SnapshotWriter.Command> snapshotWriter,
            ActorRef<SnapshotWriter.Answer> snapshotWriterAnswers,
            ActorRef<Applier.Event> applierEvents,
            LongConsumer loadSnapshot) {}

    private final RaftNodeSettings settings;
    private RaftCore core;
    private final PublishedState<?> publishedState;
    private final Children children;
    private final PeerRouter router;
    private final MembershipPlanner planner;
    private final PendingRequests requests = new PendingRequests();
    private final ChangeQueue changes = new ChangeQueue();
    private final WriteQueue writeQueue = new WriteQueue();
    private final AppendLatencyMonitor appendMonitor = new AppendLatencyMonitor();
    private final SnapshotTransfers snapshots;

    private RaftState state;
    private long lastIndexSentToApplier;
    private boolean isSnapshotInProgress;

    /** Size of the latest snapshot that this process has stored; 0 before the first one. */
    private long lastSnapshotBytes;

    /** A captured snapshot that waits until all its entries are durable in this node's log. */
    private Optional<Applier.Captured> deferredSnapshot = Optional.empty();

    /** The snapshot of this node's own state that is being stored. */
    private Optional<SnapshotMeta> snapshotBeingStored = Optional.empty();

    private final List<CompletableFuture<Long>> snapshotWaiters = new ArrayList<>();
    private Optional<SnapshotMeta> receivedSnapshotMeta = Optional.empty();
    private Optional<StoredSnapshot> receivedSnapshot = Optional.empty();
    private Optional<String> failure = Optional.empty();

    CoreDriver(
            RaftNodeSettings settings,
            RaftCore core,
            RaftState initialState,
            PublishedState<?> publishedState,
            Children children,
            PeerRouter router,
            MembershipPlanner planner) {
        this.settings = settings;
        this.core = core;
        this.publishedState = publishedState;
        this.children = children;
        this.router = router;
        this.planner = planner;
        this.snapshots = new SnapshotTransfers(settings.snapshotBytesPerSecond(), System.nanoTime());
        this.state = initialState;
        this.lastIndexSentToApplier = initialState.appliedIndex();
        publishedState.publish(initialState);
        router.update(initialState);
    }

    RaftNodeSettings settings() {
        return settings;
    }

    RaftState state() {
        return state;
    }

    PublishedState<?> publishedState() {
        return publishedState;
    }

    PeerRouter router() {
        return router;
    }

    MembershipPlanner planner() {
        return planner;
    }

    PendingRequests requests() {
        return requests;
    }

    SnapshotTransfers snapshots() {
        return snapshots;
    }

    ActorRef<Applier.Command> applier() {
        return children.applier();
    }

    /** The reason why the node must stop; empty while it works. */
    Optional<String> failure() {
        return failure;
    }

    boolean isLeader() {
        return state.role() == Role.LEADER;
    }

    /** Submits a membership change, which is retried while an earlier change is pending. */
    void submitChange(long requestNumber, MembershipChange change) {
        step(changes.add(requestNumber, change, System.nanoTime()));
    }

    void retryChanges() {
        changes.retries().forEach(this::step);
    }

    /**
     * Gives this node a new incarnation (storage identity), which the leader must admit as if the node's storage had
     * been wiped. The switch need not wait for the disk: the log writer stores the new incarnation before any later
     * entry, and the new incarnation does not count towards a quorum until the leader has admitted it.
     */
    void renewIncarnation() {
        Incarnation newIncarnation = new Incarnation(UUID.randomUUID());
        children.logWriter().tell(new LogWriter.RenewIncarnation(newIncarnation));
        core = new RaftCore(settings.raft(), settings.node(), newIncarnation);
        router.setIncarnation(newIncarnation);
        planner.setIncarnation(newIncarnation);
        step(new Input.IncarnationRenewed());
    }

    /** Runs one step of the core and carries out its output. */
    void step(Input input) {
        if (failure.isPresent()) {
            return;
        }
        RaftTransition transition;
        try {
            transition = core.step(state, System.nanoTime(), input);
        } catch (IllegalStateException | IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.debug("The Raft core rejected {}", input, e);
            failure = Optional.of("Raft invariant violated: " + e.getMessage());
            return;
        }
        RaftState previousState = state;
        state = transition.state();
        if (state.configurationIndex() != previousState.configurationIndex() || previousState.commitIndex() == 0) {
            router.update(state);
        }
        publishedState.publish(state);
        perform(transition.output());
    }

    private void perform(Output output) {
        writeQueue.add(output);
        Optional<WriteQueue.Batch> batch = writeQueue.nextBatch(System.nanoTime());
        batch.filter(b -> !b.writes().isEmpty()).ifPresent(this::write);
        output.sendNow().forEach(this::send);
        output.proposalResults().forEach(requests::complete);
        output.snapshotToRestore().ifPresent(this::restoreSnapshot);
        output.applyUpToIndex().ifPresent(this::apply);
        output.readAnswers().forEach(answer -> requests.complete(answer, this::answerReader));
        output.leadership().ifPresent(this::publishLeadership);
        output.membershipChangeAnswers().stream()
                .filter(answer -> !changes.shouldRetry(answer, System.nanoTime()))
                .forEach(requests::complete);
        output.leadershipTransferAnswers().forEach(requests::complete);
        output.receivedSnapshotChunk().ifPresent(this::receiveChunk);
        output.snapshotTransfersToStop().forEach(snapshots::stop);
        output.snapshotTransfersToStart().forEach(this::startSnapshotTransfer);
        if (output.wantsSnapshot() && isSnapshotWorthwhile()) {
            takeSnapshot(Optional.empty());
        }
        // The batch has no writes and all earlier batches are durable, so its messages can be sent now.
        batch.filter(b -> b.writes().isEmpty()).ifPresent(b -> onWritten(b.token()));
    }

    private void write(WriteQueue.Batch batch) {
        appendMonitor.begin(System.nanoTime());
        children.logWriter().tell(new LogWriter.Append(batch.token(), batch.writes()));
    }

    private void send(Output.Outbound message) {
        router.send(message.to(), new Payload.Protocol(message.message()), System.nanoTime());
    }

    /** Call periodically. Logs a slow disk, and fails the node if a write hangs. */
    void checkDisk(long now) {
        appendMonitor.check(now).ifPresent(this::logLatency);
        publishedState.publish(appendMonitor.latency());
        if (failure.isEmpty() && writeQueue.isHung(now)) {
            failure = Optional.of("A write to the Raft journal has been pending for 10 seconds");
        }
    }

    private void logLatency(AppendLatencyMonitor.Notice notice) {
        if (notice.isSlow()) {
            LOG.warn("{}", notice.message());
        } else {
            LOG.info("{}", notice.message());
        }
    }

    /** Handles a batch that is on disk, and starts writing the next batch at once. */
    void onWritten(long token) {
        appendMonitor.finish(System.nanoTime()).ifPresent(this::logLatency);
        writeQueue.onWritten(token).forEach(this::send);
        Optional<WriteQueue.Batch> next = writeQueue.nextBatch(System.nanoTime());
        next.filter(batch -> !batch.writes().isEmpty()).ifPresent(this::write);
        step(new Input.Persisted(token));
        storeCapturedSnapshot();
        next.filter(batch -> batch.writes().isEmpty()).ifPresent(batch -> onWritten(batch.token()));
    }

    private void apply(long lastIndex) {
        if (lastIndex > lastIndexSentToApplier) {
            children.applier().tell(new Applier.Apply(state.log().slice(lastIndexSentToApplier + 1, lastIndex)));
            lastIndexSentToApplier = lastIndex;
        }
    }

    private void answerReader(long index, CompletableFuture<Void> reader) {
        if (publishedState.view().index() >= index) {
            reader.complete(null);
        } else {
            children.applier().tell(new Applier.AwaitIndex(index, reader));
        }
    }

    private void publishLeadership(Output.Leadership leadership) {
        boolean isSelf = leadership.role() == Role.LEADER;
        LeaderInfo leaderInfo = new LeaderInfo(isSelf, leadership.term(), leadership.leader());
        if (!leaderInfo.equals(publishedState.leaderInfo())) {
            LOG.info(
                    "{} in term {}, leader {}: {}",
                    leadership.role(),
                    leadership.term(),
                    leadership.leader().map(NodeId::text).orElse("unknown"),
                    leadership.reason());
            publishedState.publish(leaderInfo);
        }
        if (!isSelf) {
            snapshots.stopAll();
        }
    }

    // ---- snapshots ----

    /**
     * Whether the log has grown enough, relative to the size of the last snapshot, to justify a new snapshot. Frequent
     * snapshots of a large state would slow down appends.
     */
    private boolean isSnapshotWorthwhile() {
        long minLogBytes = lastSnapshotBytes / STATE_TO_LOG_RATIO;
        return minLogBytes <= settings.raft().snapshotBytes()
                || state.log().totalBytes(state.durableState().snapshotIndex() + 1, state.appliedIndex())
                        >= minLogBytes;
    }

    /** Starts a snapshot of the applied state, unless one is in progress. */
    void takeSnapshot(Optional<CompletableFuture<Long>> waiter) {
        waiter.ifPresent(snapshotWaiters::add);
        if (!isSnapshotInProgress) {
            isSnapshotInProgress = true;
            children.applier().tell(new Applier.Capture(children.applierEvents()));
        }
    }

    void onSnapshotCaptured(Applier.Captured captured) {
        long newestIndex = state.snapshot().map(SnapshotMeta::index).orElse(0L);
        SnapshotMeta meta = captured.meta().orElse(null);
        if (meta == null || meta.index() <= newestIndex) {
            completeSnapshotWaiters(newestIndex);
        } else {
            deferredSnapshot = Optional.of(captured);
            storeCapturedSnapshot();
        }
    }

    /**
     * Stores the captured snapshot once all its entries are on this node's disk. The applied state may be ahead of the
     * durable log, and the journal can only refer to entries that it holds.
     */
    private void storeCapturedSnapshot() {
        deferredSnapshot
                .flatMap(Applier.Captured::meta)
                .filter(meta -> meta.index() <= state.durableIndex())
                .ifPresent(meta -> {
                    children.snapshotWriter()
                            .tell(new SnapshotWriter.Save(
                                    meta, deferredSnapshot.orElseThrow().encoder(), children.snapshotWriterAnswers()));
                    snapshotBeingStored = Optional.of(meta);
                    deferredSnapshot = Optional.empty();
                });
    }

    private void completeSnapshotWaiters(long index) {
        isSnapshotInProgress = false;
        snapshotWaiters.forEach(waiter -> waiter.complete(index));
        snapshotWaiters.clear();
    }

    /**
     * Handles a snapshot that is on disk. The previous snapshot is kept in case the node stops before the journal
     * refers to the new one.
     */
    void onSnapshotStored(SnapshotMeta meta, long bytes) {
        lastSnapshotBytes = bytes;
        state.snapshot()
                .ifPresent(previousSnapshot ->
                        children.snapshotWriter().tell(new SnapshotWriter.RemoveBefore(previousSnapshot.index())));
        if (receivedSnapshotMeta.equals(Optional.of(meta))) {
            step(new Input.SnapshotReceived(meta));
            receivedSnapshotMeta = Optional.empty();
            receivedSnapshot = Optional.empty();
        } else if (snapshotBeingStored.equals(Optional.of(meta))) {
            snapshotBeingStored = Optional.empty();
            step(new Input.SnapshotTaken(meta));
            completeSnapshotWaiters(meta.index());
        }
        // Otherwise this is a former leader's snapshot, which a newer leader's snapshot replaced while it was being
        // stored.
    }

    void onSnapshotStoreFailed(SnapshotWriter.StoreFailed storeFailure) {
        LOG.error(
                "The snapshot of entry {} could not be stored: {}",
                storeFailure.meta().index(),
                storeFailure.reason());
        if (receivedSnapshotMeta.equals(Optional.of(storeFailure.meta()))) {
            receivedSnapshotMeta = Optional.empty();
            receivedSnapshot = Optional.empty();
            snapshots.resetReceiver();
        } else if (snapshotBeingStored.equals(Optional.of(storeFailure.meta()))) {
            snapshotBeingStored = Optional.empty();
            isSnapshotInProgress = false;
            snapshotWaiters.forEach(waiter -> waiter.completeExceptionally(new NotProposed(storeFailure.reason())));
            snapshotWaiters.clear();
        }
    }

    private void restoreSnapshot(SnapshotMeta meta) {
        if (!receivedSnapshotMeta.equals(Optional.of(meta)) || receivedSnapshot.isEmpty()) {
            throw new IllegalStateException("the snapshot of entry " + meta.index() + " is required but missing");
        }
        children.applier().tell(new Applier.Restore(meta, receivedSnapshot.get()));
        lastIndexSentToApplier = meta.index();
    }

    private void receiveChunk(SnapshotChunk chunk) {
        Optional<NodeId> leader = state.leader();
        snapshots.onChunk(chunk).ifPresent(progress -> {
            SnapshotAck ack = new SnapshotAck(
                    state.term(),
                    chunk.snapshot().index(),
                    progress.nextOffset(),
                    /* installed= */ false,
                    chunk.round());
            leader.ifPresent(to -> router.send(to, new Payload.Protocol(ack), System.nanoTime()));
            progress.completedSnapshot().ifPresent(completeSnapshot -> {
                StoredSnapshot bytes = new StoredSnapshot(completeSnapshot.content());
                receivedSnapshotMeta = Optional.of(completeSnapshot.snapshot());
                receivedSnapshot = Optional.of(bytes);
                children.snapshotWriter()
                        .tell(new SnapshotWriter.Save(
                                completeSnapshot.snapshot(), () -> bytes, children.snapshotWriterAnswers()));
            });
        });
    }

    private void startSnapshotTransfer(NodeId to) {
        SnapshotMeta newestSnapshot = state.snapshot()
                .orElseThrow(() -> new IllegalStateException("cannot send a snapshot, because this node has none"));
        LOG.info("Node {} needs the snapshot of entry {}", to, newestSnapshot.index());
        snapshots.begin(to, newestSnapshot).ifPresent(children.loadSnapshot()::accept);
    }

    void onSnapshotLoadResult(SnapshotLoader.Answer answer) {
        if (answer instanceof SnapshotLoader.Loaded loaded) {
            snapshots.onLoaded(loaded.snapshot());
            sendSnapshotChunks();
        } else {
            SnapshotLoader.LoadFailed loadFailure = (SnapshotLoader.LoadFailed) answer;
            LOG.warn("The snapshot of entry {} cannot be sent: {}", loadFailure.index(), loadFailure.reason());
            snapshots.onLoadFailed().forEach(to -> step(new Input.SnapshotSendFailed(to)));
        }
    }

    /** Sends as many snapshot chunks as the rate limit and each receiver's window of unacknowledged chunks allow. */
    void sendSnapshotChunks() {
        if (snapshots.isSending()) {
            long now = System.nanoTime();
            for (SnapshotTransfers.OutgoingChunk outgoing : snapshots.nextChunks(now, state.term(), state.round())) {
                router.send(outgoing.to(), new Payload.Protocol(outgoing.chunk()), now);
            }
        }
    }

    // ---- shutdown ----

    /** Marks the node as stopped, clears its leadership and fails all pending requests. */
    void stop(String reason) {
        failure = Optional.of(failure.orElse(reason));
        publishedState.markStopped(reason);
        requests.failAll(reason);
        snapshotWaiters.forEach(waiter -> waiter.completeExceptionally(new NotProposed(reason)));
        snapshotWaiters.clear();
    }
}
