package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.recovery.plan.Freeze;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.PlanResult;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The phases of a {@link PrimaryFailover} that freeze the replicas and choose a candidate among them. */
final class CandidateSelection {

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;
    private final FailoverState state;
    private final FailedPrimary oldPrimary;
    private final LivePrimary livePrimary;
    private final PhaseTimer phaseTimer;
    private final BlockedCandidates blockedCandidates;
    private final ApplierRetry applierRetry;
    private final StalledAcknowledgers stalledAcknowledgers;

    CandidateSelection(
            RecoveryContext context,
            DeadPrimaryPlanner planner,
            FailoverState state,
            FailedPrimary oldPrimary,
            LivePrimary livePrimary,
            PhaseTimer phaseTimer) {
        this.context = context;
        this.planner = planner;
        this.state = state;
        this.oldPrimary = oldPrimary;
        this.livePrimary = livePrimary;
        this.phaseTimer = phaseTimer;
        this.blockedCandidates = new BlockedCandidates(context, planner);
        this.applierRetry = new ApplierRetry(context, state);
        this.stalledAcknowledgers = new StalledAcknowledgers(context, state);
    }

    /** Runs again each time that a candidate has failed. */
    ChosenCandidate next() throws FailoverAborted {
        freeze();
        return select();
    }

    /** Stops the replicas' I/O threads and reads their positions, which are then final. */
    private void freeze() throws FailoverAborted {
        do {
            phaseTimer.enter(FailoverPhase.FREEZE);
            Set<InstanceKey> notApplyingReplicas = new HashSet<>(state.blockedReplicas.keySet());
            notApplyingReplicas.addAll(state.measurement.stalledCandidates().keySet());
            PlanReport report = context.run(state.freeze
                    .withoutRelayLogWait(notApplyingReplicas)
                    .planWithout(state.measurement.failures().keySet()));
            state.progress.addParticipants(report);
            FailoverAborted.throwIfInterrupted(report.mayContinue());
            Measurement earlier = state.measurement;
            state.measurement = earlier.refreshedWith(Measurements.of(report)).withBlockages(state.blockedReplicas);
            new IndirectReplicas(context, planner, state).dropSourcesThatLostTransactions(earlier);
            stalledAcknowledgers.silence();
        } while (addStartedReplicas()
                || oldPrimary.waitIfOnlyStalled(state.measurement)
                || new IndirectReplicas(context, planner, state).addToFreeze()
                || applierRetry.run());
        state.measurement = AcknowledgerRecheck.run(context, state.failure, state.measurement);
    }

    /** Adds the replicas that an operator has started since they were read. Returns whether the freeze has grown. */
    private boolean addStartedReplicas() throws FailoverAborted {
        Map<InstanceKey, ReplicaPosition> positions = new TreeMap<>(state.failure.reprobedPositions());
        state.measurement.positions().forEach((key, position) -> {
            if (!state.freeze.stoppedReplicas().contains(key)) {
                positions.put(key, position);
            }
        });
        if (positions.equals(state.failure.reprobedPositions())) {
            return false;
        }
        PrimaryFailure failure = state.failure.withReprobedPositions(positions);
        Freeze freeze = planner.freeze(failure);
        if (state.freeze.stoppedReplicas().containsAll(freeze.stoppedReplicas())) {
            return false;
        }
        state.growFreeze(failure, freeze);
        return true;
    }

    /**
     * Chooses the candidate. If waiting for a blocked replica would give a better candidate, waits and then freezes the
     * replicas again.
     */
    private ChosenCandidate select() throws FailoverAborted {
        while (true) {
            phaseTimer.enter(FailoverPhase.SELECT);
            PlanResult decision = planner.decide(state.failure, state.measurement);
            if (decision instanceof Refusal refusal) {
                if (!canAwaitIoThreads()) {
                    throw new FailoverAborted(Undo.RESTORE_WRITES, refusal);
                }
                awaitIoThreadsInNextFreeze("no other replica may be promoted");
            } else if (decision instanceof RecoveryPlan plan && !waitForBetterCandidate(plan)) {
                return new ChosenCandidate(plan);
            }
            freeze();
        }
    }

    /** Returns false if the plan should be carried out now. */
    private boolean waitForBetterCandidate(RecoveryPlan plan) throws FailoverAborted {
        Verdict verdict = blockedCandidates
                .mayRunNow(state.failure, plan, state.measurement)
                .and(() -> Verdict.all(livePrimary.unstoppedAcknowledgers().stream()
                        .filter(replica -> !state.blockedReplicas.containsKey(replica))
                        .map(replica -> Verdict.refused(replica + " could acknowledge further commits"))));
        if (verdict instanceof Verdict.Objection objection && canAwaitIoThreads()) {
            awaitIoThreadsInNextFreeze(objection.reason());
            return true;
        }
        List<ReplicaPosition> awaitedReplicas =
                blockedCandidates.replicasWorthAwaiting(state.failure, plan, state.measurement);
        if (awaitedReplicas.isEmpty()) {
            return false;
        }
        try (FailedPrimary.ReturnPoll poll = oldPrimary.pollForReturn()) {
            blockedCandidates.awaitAnyUnblocked(awaitedReplicas, poll).forEach(state.blockedReplicas::remove);
            FailoverAborted.throwIfPrimaryIsBack(poll.mayWait());
        }
        return true;
    }

    /**
     * Whether an I/O thread is still connecting, and a further freeze could wait for it to stop. The first freeze does
     * not wait for a thread that is connecting to a hung primary.
     */
    private boolean canAwaitIoThreads() {
        return !state.measurement.connectingReplicas().isEmpty() && state.freeze.hasBlockingAlternative();
    }

    private void awaitIoThreadsInNextFreeze(String reason) {
        for (InstanceKey replica : state.measurement.connectingReplicas()) {
            context.record("the I/O thread of " + replica + " has not stopped. If it is waiting for a response from "
                    + state.failure.failed() + ", STOP REPLICA takes up to a minute; " + reason);
        }
        state.freeze = state.freeze.asBlocking();
    }
}
