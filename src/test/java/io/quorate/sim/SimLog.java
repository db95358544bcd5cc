package io.quorate.sim;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** One process's view of the {@link SimRaft}. A follower's proposals are forwarded to the leader. */
final class SimLog implements ReplicatedLog {

    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);
    private static final int LATENCY_RANDOM_KEY = "commit".hashCode();

    /** What happens to a proposal whose proposer gets {@link OutcomeUnknown}. */
    enum LostOutcome {
        COMMITTED,
        DROPPED
    }

    private static final class Proposal {
        final Change change;
        final Optional<String> requestId;
        final CompletableFuture<Outcome> result = new CompletableFuture<>();
        long dueAt;
        long timeoutAt;
        /** The epoch of the leader that made this proposal; 0 if a follower made it and forwarded it to the leader. */
        long epoch;

        boolean isReplicated;
        LostOutcome lostOutcome;
        int index;
        Outcome outcome;

        Proposal(Change change, Optional<String> requestId) {
            this.change = change;
            this.requestId = requestId;
        }
    }

    private final SimRaft raft;
    private final EventLoop loop;
    private final String node;
    private final SimTasks tasks;
    private final Deque<Proposal> uncommittedProposals = new ArrayDeque<>();
    private final Deque<Proposal> unappliedProposals = new ArrayDeque<>();
    private final List<Consumer<ReplicatedState>> onApplied = new CopyOnWriteArrayList<>();
    private final List<Consumer<Leadership>> onLeadership = new CopyOnWriteArrayList<>();
    private final NavigableMap<Long, Long> leaseExpiryHistory = new TreeMap<>();
    private Leadership knownLeadership = Leadership.NONE;
    private int appliedIndex;
    private long leaseUntil;
    private long lastHeartbeatAt;
    private long laggingUntil;
    private LostOutcome nextLostOutcome;

    SimLog(SimRaft raft, EventLoop loop, String node, SimTasks tasks, int appliedIndex) {
        this.raft = raft;
        this.loop = loop;
        this.node = node;
        this.tasks = tasks;
        this.appliedIndex = appliedIndex;
    }

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return submit(new Proposal(storable(change), Optional.empty()));
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return submit(new Proposal(storable(change), Optional.of(requestId)));
    }

    private Change storable(Change change) {
        Change supported = supports(change.format()) ? change : change.forOlderNodes();
        return supports(Formats.V10)
                ? supported
                : StateCodec.decodeChange(StateCodec.encode(supported, raft.supportedFormat));
    }

    private CompletionStage<Outcome> submit(Proposal proposal) {
        if (tasks.isCrashed()) {
            return proposal.result;
        }
        if (!supports(proposal.change.format())) {
            loop.fail(new InvariantViolation(Invariant.NO_EXCEPTION, "an older node cannot apply " + proposal.change));
        }
        raft.notifyProposed(node, proposal.change);
        if (knownLeadership.leader().isEmpty()) {
            fail(proposal, new LogUnavailable("there is no leader"));
            return proposal.result;
        }
        // One commit in sixteen waits for a slow disk.
        long maxLatency = loop.randomLong(LATENCY_RANDOM_KEY + 1, 0, 16) == 0 ? 80_000_000 : 4_000_000;
        long latency = loop.randomLong(LATENCY_RANDOM_KEY, 500_000, maxLatency);
        proposal.dueAt = loop.now() + latency;
        proposal.timeoutAt = loop.now() + PROPOSAL_TIMEOUT.toNanos();
        proposal.epoch = knownLeadership.isLeader() ? knownLeadership.epoch() : 0;
        proposal.isReplicated = raft.isConnected(this);
        proposal.lostOutcome = nextLostOutcome;
        nextLostOutcome = null;
        uncommittedProposals.add(proposal);
        loop.environmentTasks().after(Duration.ofNanos(latency), this::commitDueProposals);
        return proposal.result;
    }

    /** Commits in the order of the proposals. */
    private void commitDueProposals() {
        while (!uncommittedProposals.isEmpty()
                && uncommittedProposals.peek().dueAt <= loop.now()
                && !tasks.isCrashed()) {
            Proposal proposal = uncommittedProposals.peek();
            if (raft.canCommit() && raft.isConnected(this)) {
                uncommittedProposals.remove();
                if (proposal.epoch == 0 || proposal.epoch == raft.epoch()) {
                    commit(proposal);
                } else {
                    fail(proposal, new LogUnavailable("another leader took over before the proposal was committed"));
                }
            } else if (loop.now() >= proposal.timeoutAt) {
                fail(uncommittedProposals.remove(), unknownOutcome());
            } else {
                return;
            }
        }
    }

    /** Commits a random prefix of this node's proposals, as if the new leader had received only those. */
    void commitRandomPrefixOfProposals() {
        while (!uncommittedProposals.isEmpty()
                && uncommittedProposals.peek().isReplicated
                && uncommittedProposals.peek().epoch == raft.epoch()
                && loop.randomLong(LATENCY_RANDOM_KEY + uncommittedProposals.size(), 0, 3) > 0) {
            commit(uncommittedProposals.remove());
        }
    }

    private void commit(Proposal proposal) {
        if (proposal.lostOutcome != LostOutcome.DROPPED) {
            proposal.outcome = raft.commit(node, proposal.change, proposal.requestId);
            proposal.index = raft.lastIndex();
        }
        if (proposal.lostOutcome != null) {
            fail(proposal, unknownOutcome());
            return;
        }
        unappliedProposals.add(proposal);
        if (raft.isConnected(this)) {
            scheduleApply(knownLeadership.isLeader());
        }
    }

    private static OutcomeUnknown unknownOutcome() {
        return new OutcomeUnknown("the leader did not answer", new TimeoutException());
    }

    private void fail(Proposal proposal, RuntimeException failure) {
        loop.trace().add(node, () -> proposal.change.getClass().getSimpleName() + " failed: " + failure);
        tasks.after(Duration.ZERO, () -> proposal.result.completeExceptionally(failure));
    }

    /** Applies newly committed entries. A follower applies them only after a message delay. */
    void scheduleApply(boolean isLeader) {
        int index = raft.lastIndex();
        if (appliedIndex < index || !unappliedProposals.isEmpty()) {
            long delay = isLeader ? 0 : loop.randomLong(node.hashCode(), 200_000, 20_000_000);
            long lag = isLeader ? 0 : laggingUntil - loop.now();
            tasks.after(Duration.ofNanos(Math.max(delay, lag)), () -> applyUpTo(index));
        }
    }

    private void applyUpTo(int index) {
        completeAppliedProposals();
        while (appliedIndex < index && !tasks.isCrashed()) {
            ReplicatedState state = raft.stateAt(++appliedIndex);
            onApplied.forEach(listener -> listener.accept(state));
            completeAppliedProposals();
        }
    }

    private void completeAppliedProposals() {
        while (!unappliedProposals.isEmpty() && unappliedProposals.peek().index <= appliedIndex) {
            Proposal appliedProposal = unappliedProposals.remove();
            appliedProposal.result.complete(appliedProposal.outcome);
        }
    }

    /** A new leader applies the whole log before it acts. */
    void onHeartbeat(Leadership currentLeadership) {
        lastHeartbeatAt = loop.now();
        scheduleApply(currentLeadership.isLeader());
        updateLeadership(currentLeadership);
    }

    /** @param heartbeatCutoffNanos if the last heartbeat is older than this, the node forgets its leader */
    void tick(long heartbeatCutoffNanos) {
        if (lastHeartbeatAt < heartbeatCutoffNanos && knownLeadership.leader().isPresent()) {
            updateLeadership(new Leadership(false, knownLeadership.epoch(), Optional.empty()));
        }
        commitDueProposals();
    }

    private void updateLeadership(Leadership newLeadership) {
        if (!newLeadership.equals(knownLeadership)) {
            tasks.after(Duration.ZERO, () -> {
                if (!newLeadership.equals(knownLeadership)) {
                    knownLeadership = newLeadership;
                    setLease(leaseUntil);
                    onLeadership.forEach(listener -> listener.accept(newLeadership));
                }
            });
        }
    }

    void setLease(long expiryNanos) {
        leaseUntil = expiryNanos;
        leaseExpiryHistory.put(loop.now(), knownLeadership.isLeader() ? expiryNanos : 0);
    }

    /** Whether the lease was valid at some time in the interval. */
    boolean hadLease(long from, long to) {
        Long lastChangeBeforeInterval = leaseExpiryHistory.floorKey(from);
        return leaseExpiryHistory
                .subMap(lastChangeBeforeInterval == null ? from : lastChangeBeforeInterval, true, to, true)
                .values()
                .stream()
                .anyMatch(expiryNanos -> expiryNanos > from);
    }

    @Override
    public boolean supports(int format) {
        return format <= raft.supportedFormat;
    }

    @Override
    public ReplicatedState state() {
        return raft.stateAt(appliedIndex);
    }

    @Override
    public Leadership leadership() {
        return knownLeadership.isLeader() && loop.now() >= leaseUntil
                ? new Leadership(false, knownLeadership.epoch(), knownLeadership.leader())
                : knownLeadership;
    }

    @Override
    public Subscription onApplied(Consumer<ReplicatedState> listener) {
        onApplied.add(listener);
        return () -> onApplied.remove(listener);
    }

    @Override
    public Subscription onLeadership(Consumer<Leadership> listener) {
        onLeadership.add(listener);
        return () -> onLeadership.remove(listener);
    }

    @Override
    public Subscription onCurrentAndFutureLeadership(Consumer<Leadership> listener) {
        Subscription subscription = onLeadership(listener);
        listener.accept(knownLeadership);
        return subscription;
    }

    String node() {
        return node;
    }

    SimTasks tasks() {
        return tasks;
    }

    int appliedIndex() {
        return appliedIndex;
    }

    // Faults

    void loseNextOutcome(LostOutcome outcome) {
        nextLostOutcome = outcome;
    }

    /** Keeps this node from applying log entries for the given time, as long as it is a follower. */
    void pauseApplying(Duration duration) {
        laggingUntil = loop.now() + duration.toNanos();
    }
}
