package io.quorate.control.observe.readmodel;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.Transition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * An in-memory log for tests on real threads. It applies each proposal immediately, even while this node is a
 * follower. The test decides which node is the leader.
 */
public final class FakeLog implements ReplicatedLog {

    private static final Duration WAIT_LIMIT = Duration.ofSeconds(60);

    private final String node;
    private final List<Change> proposedChanges = new ArrayList<>();
    private final List<Change> acceptedChanges = new ArrayList<>();
    private final List<Consumer<ReplicatedState>> appliedListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Leadership>> leadershipListeners = new CopyOnWriteArrayList<>();
    private ReplicatedState state = ReplicatedState.EMPTY;
    private Leadership leadership;
    private final Map<String, CompletionStage<Outcome>> outcomesByRequestId = new HashMap<>();
    private boolean available = true;
    private boolean isOutcomeUnknown;
    private int newestSupportedFormat = Formats.CURRENT;
    private final Set<Class<?>> changeTypesToRejectOnce = new HashSet<>();

    public FakeLog() {
        this("node1", 1);
    }

    /** The log of a node that is the leader in the given epoch. */
    public FakeLog(String node, long epoch) {
        this.node = node;
        this.leadership = new Leadership(true, epoch, Optional.of(node));
    }

    @Override
    public synchronized CompletionStage<Outcome> propose(Change change) {
        if (!available) {
            return CompletableFuture.failedFuture(new LogUnavailable("no leader is known"));
        }
        if (isOutcomeUnknown) {
            return CompletableFuture.failedFuture(
                    new OutcomeUnknown("the leader changed", new IllegalStateException("changed")));
        }
        if (!supports(change.format())) {
            return CompletableFuture.failedFuture(new LogUnavailable("a member does not support the format"));
        }
        if (changeTypesToRejectOnce.remove(change.getClass())) {
            return CompletableFuture.failedFuture(new LogUnavailable("too many proposals are pending"));
        }
        proposedChanges.add(change);
        Transition transition = change.applyTo(state);
        state = transition.state();
        if (transition.outcome().isDone()) {
            acceptedChanges.add(change);
            notifyAll();
        }
        appliedListeners.forEach(listener -> listener.accept(state));
        return CompletableFuture.completedFuture(transition.outcome());
    }

    @Override
    public synchronized CompletionStage<Outcome> propose(Change change, String requestId) {
        CompletionStage<Outcome> earlierOutcome = outcomesByRequestId.get(requestId);
        if (earlierOutcome != null) {
            return earlierOutcome;
        }
        CompletionStage<Outcome> outcome = propose(change);
        if (available) {
            outcomesByRequestId.put(requestId, outcome);
        }
        return outcome;
    }

    @Override
    public synchronized ReplicatedState state() {
        return state;
    }

    /** Replaces the state, as a snapshot does. */
    public synchronized void install(ReplicatedState newState) {
        state = newState;
        appliedListeners.forEach(listener -> listener.accept(state));
    }

    @Override
    public synchronized Leadership leadership() {
        return leadership;
    }

    @Override
    public Subscription onApplied(Consumer<ReplicatedState> listener) {
        appliedListeners.add(listener);
        return () -> appliedListeners.remove(listener);
    }

    @Override
    public Subscription onLeadership(Consumer<Leadership> listener) {
        leadershipListeners.add(listener);
        return () -> leadershipListeners.remove(listener);
    }

    @Override
    public synchronized boolean supports(int requiredFormat) {
        return requiredFormat <= newestSupportedFormat;
    }

    /** Sets the newest format that all members support. */
    public synchronized void limitFormat(int newestFormat) {
        newestSupportedFormat = newestFormat;
    }

    /** All changes so far, including those that the state machine refused, oldest first. */
    public synchronized List<Change> proposedChanges() {
        return List.copyOf(proposedChanges);
    }

    /** The changes that the state machine did not refuse, oldest first. */
    public synchronized List<Change> acceptedChanges() {
        return List.copyOf(acceptedChanges);
    }

    /** The class names of {@link #acceptedChanges}, without the timeline steps. */
    public synchronized List<String> changeTypes() {
        return acceptedChanges.stream()
                .filter(change -> !(change instanceof RecoveryChange.RecordSteps))
                .map(change -> change.getClass().getSimpleName())
                .toList();
    }

    /** The messages in a recovery's timeline. */
    public synchronized List<String> steps(String uid) {
        return state.recoveries().stepsOf(uid).stream()
                .map(step -> step.message())
                .toList();
    }

    /** Waits until the recovery's timeline has this message. */
    public synchronized void awaitStep(String uid, String message) {
        long deadlineNanos = System.nanoTime() + WAIT_LIMIT.toNanos();
        while (!steps(uid).contains(message)) {
            long remainingMillis =
                    Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis();
            if (remainingMillis <= 0) {
                throw new AssertionError(
                        "timed out waiting for the timeline step: " + message + "; the timeline has: " + steps(uid));
            }
            try {
                wait(remainingMillis);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            }
        }
    }

    /** Makes this node the leader, and ends the effect of {@link #loseQuorum}. */
    public synchronized void becomeLeader(long epoch) {
        available = true;
        setLeadership(new Leadership(true, epoch, Optional.of(node)));
    }

    /** Another node leads the next epoch, and accepts this node's proposals. */
    public synchronized void loseLeadership() {
        setLeadership(new Leadership(false, leadership.epoch() + 1, Optional.of("n2")));
    }

    public synchronized void setLeadership(Leadership newLeadership) {
        leadership = newLeadership;
        leadershipListeners.forEach(listener -> listener.accept(newLeadership));
    }

    /**
     * Notifies listeners that this node is the leader. {@link #leadership} reports that only after
     * {@link #confirmLeadership}.
     */
    public synchronized void announceUnconfirmedLeadership(long epoch) {
        leadership = new Leadership(false, epoch, Optional.of(node));
        leadershipListeners.forEach(listener -> listener.accept(new Leadership(true, epoch, leadership.leader())));
    }

    public synchronized void confirmLeadership() {
        leadership = new Leadership(true, leadership.epoch(), leadership.leader());
    }

    /** Rejects the next change of this type with {@code LogUnavailable}. */
    public synchronized void rejectNext(Class<? extends Change> changeType) {
        changeTypesToRejectOnce.add(changeType);
    }

    /** Fails all later proposals with {@code OutcomeUnknown}. */
    public synchronized void makeOutcomesUnknown() {
        isOutcomeUnknown = true;
    }

    /** Gives up leadership and fails all proposals with {@code LogUnavailable}, until {@link #becomeLeader}. */
    public synchronized void loseQuorum() {
        available = false;
        setLeadership(Leadership.NONE);
    }
}
