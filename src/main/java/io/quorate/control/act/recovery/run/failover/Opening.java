package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.gate.Readings;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.run.LateReturnWatch;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The phase of a {@link PrimaryFailover} that makes the candidate writable. Any other server that turns out to take writes is
 * set read-only first. Used once.
 */
final class Opening {

    /** After this time, the old primary is pinged again before a step that cannot be undone. */
    static final Duration PING_VALIDITY = Duration.ofMillis(800);

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;
    private final FailoverState state;
    private final FailedPrimary oldPrimary;
    private final LivePrimary livePrimary;
    private final ChosenCandidate candidate;
    private long pingedAt;

    Opening(
            RecoveryContext context,
            DeadPrimaryPlanner planner,
            FailoverState state,
            FailedPrimary oldPrimary,
            LivePrimary livePrimary,
            ChosenCandidate candidate) {
        this.context = context;
        this.planner = planner;
        this.state = state;
        this.oldPrimary = oldPrimary;
        this.livePrimary = livePrimary;
        this.candidate = candidate;
    }

    /** Returns false if another candidate must be chosen. */
    boolean run() throws FailoverAborted {
        FailoverAborted.throwIfInterrupted(state.acknowledgers.commit(candidate.plan.semiSyncRoles()));
        if (candidate.plan.makeWritable().isEmpty() || candidate.restartLoss.isPresent()) {
            return true;
        }
        if (oldPrimary.isReachable()) {
            stopWritesOf(state.failure.failed());
        }
        pingedAt = context.tasks().nanoTime();
        LateReturnWatch watch = LateReturnWatch.start(
                context, oldPrimary::isReachable, state.fencing().setReturnedPrimaryReadOnly());
        PlanReport report;
        try (watch) {
            report = finishIfInDoubt(attempt(candidate.plan.makeWritable()));
        }
        if (!report.ranToCompletion() && watch.foundWritableAt().isPresent()) {
            state.hasPrimaryReturnedLate = true;
            state.primaryWritableAt = watch.foundWritableAt();
            state.recordError(
                    state.failure.failed() + " came back while " + candidate.key()
                            + " may have been writable, so Quorate tried to set it read-only. If no server is writable in the end, compare the two servers and run set-writeable on one of them");
        }
        return new CandidateSteps(context, state).evaluateReport(candidate, report);
    }

    private PlanReport attempt(Plan plan) throws FailoverAborted {
        Set<InstanceKey> stoppedWriters = new HashSet<>();
        while (true) {
            WriteGate gate = context.writeGate(Readings.afterCatchUp(state.failure.topology(), candidate.executedGtids)
                    .withPrimaryDown(this::isPrimaryDown));
            PlanReport report = context.run(plan, context.guard(), gate);
            state.progress.addParticipants(report);
            candidate.mayBeWritable |= gate.obstacle().equals(Optional.of(candidate.key()))
                    || report.abortingFailure()
                            .filter(CandidateSteps::mayBeWritable)
                            .isPresent();
            Optional<InstanceKey> otherWriter = gate.obstacle().filter(server -> !server.equals(candidate.key()));
            if (otherWriter.isEmpty() || !stoppedWriters.add(otherWriter.get())) {
                return report;
            }
            stopWritesOf(otherWriter.get());
        }
    }

    private boolean isPrimaryDown() {
        if (state.hasPrimaryReturnedLate || livePrimary.hasConfirmedReadOnly()) {
            return false;
        }
        return context.tasks().nanoTime() - pingedAt <= PING_VALIDITY.toNanos() || !oldPrimary.isReachable();
    }

    private void stopWritesOf(InstanceKey server) throws FailoverAborted {
        boolean isOldPrimary = server.equals(state.failure.failed());
        if (isOldPrimary) {
            context.record("the primary came back too late: " + server + " is reachable again");
            state.hasPrimaryReturnedLate = true;
            if (oldPrimary.isWritable()) {
                state.primaryWritableAt = Optional.of(context.tasks().instant());
            }
        }
        PlanReport report = context.run(
                isOldPrimary
                        ? state.fencing().setReturnedPrimaryReadOnly()
                        : state.fencing().fence(server));
        FailoverAborted.throwIfInterrupted(report.mayContinue());
        if (!report.failures().isEmpty() && isOldPrimary && !candidate.mayBeWritable) {

            throw new FailoverAborted(
                    Undo.REPLICAS_ONLY,
                    report.failures().get(0).describeState() + "; " + candidate.key()
                            + " is not promoted, because the old primary may still accept writes");
        }
    }

    /**
     * Returns the report that decides about the candidate. An old primary that has returned meanwhile may have taken writes, and
     * rules out a second attempt.
     */
    private PlanReport finishIfInDoubt(PlanReport report) throws FailoverAborted {
        boolean isInDoubt = report.abortingFailure()
                .flatMap(ServerStepsReport::failure)
                .filter(step -> candidate.mayBeWritable || step.outcome().isEffectUnknown())
                .isPresent();
        if (!isInDoubt || !report.mayContinue().isAllowed()) {
            return report;
        }
        Optional<Plan> remainingSteps =
                new CandidateRecheck(context, state.failure.topology(), candidate, this::isOnlyChoice).remainingSteps();
        if (remainingSteps.isEmpty() || oldPrimary.isReachable()) {
            return report;
        }
        PlanReport second = attempt(remainingSteps.get());
        return second.ranToCompletion() || !second.mayContinue().isAllowed() ? second : report;
    }

    /** Whether giving up the candidate would leave the cluster without a primary. */
    private boolean isOnlyChoice() {
        return !context.request().primaryMayBeRunning()
                && state.measurement.positions().containsKey(candidate.key())
                && planner.decide(state.failure, state.measurement.withFailure(candidate.key(), "it is unreachable"))
                        instanceof Refusal
                && !oldPrimary.isReachable();
    }
}
