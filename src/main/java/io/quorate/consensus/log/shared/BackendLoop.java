package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.Lease;
import io.quorate.consensus.journal.shared.LeaseTable;
import io.quorate.consensus.journal.shared.NodeTable;
import io.quorate.consensus.journal.shared.SharedJournal;
import io.quorate.consensus.journal.shared.SharedLogPosition;
import io.quorate.consensus.journal.shared.SharedStore;
import io.quorate.consensus.journal.store.JournalDamagedException;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs the log on a shared backend. Each round first reads the lease and the new entries. The node then
 * writes entries as the leader, tries to take the lease, or forwards its proposals to the leader. A backend failure
 * after start-up makes the node unhealthy until a round succeeds.
 */
final class BackendLoop implements Runnable {

    /** Called on the log's thread. */
    interface Listener {
        void onApplied(ReplicatedState state);

        void onRoundEnded();

        void onRewound(SharedLog.Rewind rewind);
    }

    private record Transfer(String successor, CompletableFuture<Void> completion) {}

    private static final Logger LOG = LoggerFactory.getLogger(BackendLoop.class);
    private static final long POLL_MILLIS = 50;
    private static final long REPLY_POLL_MILLIS = 10;
    private static final long RETRY_MILLIS = 200;
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    final Election election;
    final NodeRegistry nodes;
    final AppliedLog appliedLog;
    final ProposalQueue queue = new ProposalQueue();
    final CompletableFuture<Void> ready = new CompletableFuture<>();

    /** Completes when the thread has ended. Fails if the thread ended without being asked to. */
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final SharedStore store;
    private final SharedJournal journal;
    private final LeaderWriter writer;
    private final Forwarder forwarder;
    private final Listener listener;
    private final Duration maxReadAge;
    private final Semaphore wakeUpSignal = new Semaphore(0);
    private final AtomicReference<CompletableFuture<Void>> nextRead = new AtomicReference<>(new CompletableFuture<>());
    private final Queue<Transfer> transfers = new ConcurrentLinkedQueue<>();

    private volatile boolean isStopping;
    private volatile boolean isLeadershipDisabled;
    private volatile Optional<String> failure = Optional.empty();
    private volatile Optional<String> writerConflict = Optional.empty();
    private volatile long lastReadNanos = System.nanoTime();
    private long lastHeartbeatNanos;
    private int consecutiveFailures;

    BackendLoop(SharedStore store, NodeTable.Identity self, Duration lease, InstantSource clock, Listener listener) {
        this.store = store;
        this.listener = listener;
        this.maxReadAge = lease.multipliedBy(2);
        this.journal = new SharedJournal(store);
        this.election = new Election(self.token(), lease);
        this.nodes = new NodeRegistry(self);
        this.appliedLog = new AppliedLog(listener::onApplied);
        this.writer = new LeaderWriter(store, election, appliedLog, queue, clock);
        this.forwarder = new Forwarder(store, queue, self.token());
    }

    @Override
    public void run() {
        try {
            store.open();
            while (!isStopping) {
                attemptRound();
                listener.onRoundEnded();
                if (election.leader(System.nanoTime()).isPresent()
                        || writerConflict.isPresent()
                        || failure.isPresent()) {
                    ready.complete(null);
                }
                waitForNextRound();
            }
            deregister();
            ended.complete(null);
        } catch (InterruptedException | RuntimeException e) {
            if (!(e instanceof JournalException)) {
                LOG.error("The shared log stopped", e);
            }
            ready.completeExceptionally(e);
            ended.completeExceptionally(e);
        } finally {
            isStopping = true;
            writer.resign();
            store.close();
            LogUnavailable stoppedError = new LogUnavailable(SharedLog.STOPPED_MESSAGE);
            forwarder.abandon(stoppedError);
            queue.rejectAll(SharedLog.STOPPED_MESSAGE);
            ready.completeExceptionally(stoppedError);
            ended.completeExceptionally(stoppedError);
            listener.onRoundEnded();
        }
    }

    private void waitForNextRound() throws InterruptedException {
        if (consecutiveFailures > 1) {
            Thread.sleep(RETRY_MILLIS);
        } else if (consecutiveFailures == 0 && !(queue.size() > 0 && election.holdsEpoch(System.nanoTime()))) {
            var _ = wakeUpSignal.tryAcquire(
                    forwarder.isAwaitingReply() ? REPLY_POLL_MILLIS : POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        wakeUpSignal.drainPermits();
    }

    private void attemptRound() {
        CompletableFuture<Void> readCompleted = nextRead.getAndSet(new CompletableFuture<>());
        try {
            readBackend();
            readCompleted.complete(null);
            actOnLease();
            failure.ifPresent(previousFailure -> LOG.info("The backend is available again [{}]", store.name()));
            failure = Optional.empty();
            consecutiveFailures = 0;
        } catch (JournalException e) {
            if (e instanceof JournalDamagedException && !ready.isDone()) {
                throw e;
            }
            String reason = String.valueOf(e.getMessage());
            readCompleted.completeExceptionally(new LogUnavailable(reason));
            forwarder.abandon(e);
            // A single failure is routine: a lost race for the lease on Galera, or a connection that a proxy closed.
            if (++consecutiveFailures == 2) {
                LOG.warn("The backend is unavailable; retrying: {}", reason);
            }
            failure = Optional.of(reason).filter(failureReason -> consecutiveFailures > 1);
        }
    }

    private void readBackend() {
        boolean isNewConnection = store.connect();
        if (isNewConnection) {
            forwarder.abandon(new IllegalStateException("the connection was replaced"));
        }
        // Write the heartbeat first. The write fails on a read-only replica, which keeps this node from reading that
        // replica's stale log.
        if (isNewConnection || System.nanoTime() - lastHeartbeatNanos >= HEARTBEAT_NANOS) {
            sendHeartbeat();
        }
        Optional<byte[]> reply = forwarder.poll(election.lease().epoch());
        // On NDB, a reply can become visible before the lease of the same commit.
        Lease lease = reply.isPresent() ? LeaseTable.read(store) : LeaseTable.poll(store, election.lease());
        if (lease.epoch() != election.lease().epoch()) {
            nodes.refresh(store);
        }
        election.observe(lease, store.serverIdentity(), System.nanoTime());
        if (!lease.logEnd().equals(appliedLog.position())) {
            catchUp();
        }
        lastReadNanos = System.nanoTime();
        reply.ifPresent(forwarder::complete);
    }

    private void sendHeartbeat() {
        nodes.writeHeartbeat(store, appliedLog.position().index());
        nodes.refresh(store);
        if (election.holdsEpoch(System.nanoTime())) {
            nodes.removeObsolete(store);
        }
        checkOtherWriters();
        lastHeartbeatNanos = System.nanoTime();
    }

    private void checkOtherWriters() {
        Optional<String> conflict = store.writerConflict().or(this::outdatedNodeProblem);
        if (!conflict.equals(writerConflict)) {
            conflict.ifPresent(reason -> LOG.warn("This node cannot be the leader: {}", reason));
        }
        writerConflict = conflict;
    }

    private void catchUp() {
        SharedLogPosition previousPosition = appliedLog.position();
        SharedJournal.Tail tail = journal.readAfter(previousPosition);
        election.observe(tail.lease(), store.serverIdentity(), System.nanoTime());
        if (tail.isDiverged()) {
            writer.resign();
        }
        ReplicatedState previousState = appliedLog.journalState().state();
        appliedLog.apply(tail);
        if (tail.isDiverged()) {
            listener.onRewound(new SharedLog.Rewind(
                    previousPosition.index(), appliedLog.position().index(), previousState));
        }
    }

    private void actOnLease() {
        long now = System.nanoTime();
        Optional<String> leader = election.leader(now);
        Optional<String> successor = requestedSuccessor(leader);
        if (election.holdsEpoch(now)) {
            if (isLeadershipDisabled || writerConflict.isPresent() || successor.isPresent()) {
                writer.release(successor.orElse(""));
            } else {
                writer.commitAndRenew();
            }
            return;
        }
        writer.resign();
        if (!isLeadershipDisabled && writerConflict.isEmpty() && election.mayAcquire(now)) {
            checkOtherWriters();
            if (writerConflict.isEmpty()) {
                writer.acquire();
            }
        } else if (leader.isPresent() && !forwarder.isAwaitingReply()) {
            long epoch = election.lease().epoch();
            successor.ifPresentOrElse(
                    token -> forwarder.sendTransfer(epoch, token), () -> forwarder.sendChanges(epoch));
        }
    }

    private Optional<String> requestedSuccessor(Optional<String> leader) {
        transfers.stream()
                .filter(transfer -> leader.equals(Optional.of(transfer.successor())))
                .forEach(transfer -> transfer.completion().complete(null));
        transfers.removeIf(transfer -> transfer.completion().isDone());
        Transfer nextTransfer = transfers.peek();
        // If the successor is down, there is no leader for one lease duration. Fail the transfer, because a second
        // attempt would cause the same gap again.
        if (nextTransfer != null
                && nextTransfer.successor().equals(election.lease().successor())
                && !nextTransfer.successor().equals(nodes.self().token())
                && election.timeSinceLeaseChange(System.nanoTime()).toMillis()
                        > election.lease().durationMillis() * 4 / 5) {
            nextTransfer
                    .completion()
                    .completeExceptionally(new LogUnavailable("node " + nodes.nameOf(nextTransfer.successor())
                            + " did not take the lease; check its health"));
            return Optional.empty();
        }
        return Optional.ofNullable(nextTransfer).map(Transfer::successor);
    }

    private void deregister() {
        try {
            store.connect();
            if (election.holdsEpoch(System.nanoTime())) {
                writer.release("");
            }
            NodeTable.remove(store, nodes.self().token());
        } catch (JournalException e) {
            LOG.info(
                    "Failed to deregister from the backend; a lease that this node holds will expire: {}",
                    e.getMessage());
        }
    }

    // ---- callable from any thread ----

    /**
     * Describes a running node that would exit at this node's first write. That node reads the backend directly, so
     * this one neither leads nor writes. Once the format has switched, such a node exits during its own start.
     */
    Optional<String> outdatedNodeProblem() {
        return appliedLog.journalState().state().format() >= Formats.MINIMUM
                ? Optional.empty()
                : nodes.activeNodes()
                        .filter(node -> node.logFormat() < Formats.MINIMUM)
                        .min(Comparator.comparing(NodeTable.Identity::name))
                        .map(node -> "node " + node.name() + " does not support log format " + Formats.MINIMUM + ". "
                                + Formats.UPGRADE_REMEDY);
    }

    void wake() {
        wakeUpSignal.release();
    }

    /** Completes after the next read of the backend that begins after this call. */
    CompletableFuture<Void> nextRead() {
        CompletableFuture<Void> readCompleted =
                Objects.requireNonNull(nextRead.get()).copy();
        wake();
        return readCompleted;
    }

    CompletableFuture<Void> transferTo(String token) {
        Transfer transfer = new Transfer(token, new CompletableFuture<>());
        transfers.add(transfer);
        wake();
        return transfer.completion();
    }

    void disableLeadership() {
        isLeadershipDisabled = true;
        wake();
    }

    void stop() {
        isStopping = true;
        wake();
    }

    boolean isStopping() {
        return isStopping;
    }

    long snapshotIndex() {
        return writer.snapshotIndex();
    }

    Optional<String> problem() {
        if (isStopping) {
            return Optional.of(SharedLog.STOPPED_MESSAGE);
        }
        if (failure.isEmpty() && System.nanoTime() - lastReadNanos > maxReadAge.toNanos()) {
            return Optional.of(store.name() + " is not responding; check the server and the network");
        }
        return failure.or(() -> writerConflict);
    }
}
