package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs one server's steps in order, and its rollback steps if one fails. Used once. */
final class ServerStepsRun {

    private static final int MAX_ATTEMPTS = 3;

    private final ServerSteps serverSteps;
    private final Context context;
    private final Tasks tasks;
    private final List<StepReport> reports = new ArrayList<>();
    private final List<StepReport> rollbackReports = new ArrayList<>();
    private volatile boolean isAbandoned;
    private volatile boolean isRollbackForbidden;

    /** The collaborators and state shared by the runs on all servers of one plan. */
    record Context(
            ServerWriters writers,
            Tasks tasks,
            Timeouts timeouts,
            StepGuard guard,
            Consumer<StepReport> listener,
            StepResults results,
            StepStateStore stateStore,
            Eraser eraser,
            WriteGate gate,
            Plan plan) {
        ServerConnections connections() {
            return writers.readers();
        }
    }

    ServerStepsRun(ServerSteps serverSteps, Context context) {
        this.serverSteps = serverSteps;
        this.context = context;
        this.tasks = context.tasks();
    }

    /** Returns when the steps have ended or the sum of their time limits has passed. Failures are in the report. */
    ServerStepsReport run() {
        Duration limit = Stream.concat(serverSteps.steps().stream(), serverSteps.rollback().stream())
                .map(step -> step.timeout().plus(context.timeouts().grace().multipliedBy(2)))
                .reduce(Duration.ZERO, Duration::plus);
        // The steps run on a separate thread, because a call can hang even after the watchdog has closed its
        // connection.
        CompletableFuture<ServerStepsReport> pendingReport = tasks.fork(this::runSteps);
        try {
            return tasks.await(pendingReport, limit).orElseGet(() -> abandon("the step did not finish"));
        } catch (CancellationException interrupted) {
            abandon(interrupted.toString());
            throw interrupted;
        } catch (RuntimeException e) {
            return abandon(e.toString());
        }
    }

    private ServerStepsReport runSteps() {
        boolean hasSucceeded = true;
        for (Step step : serverSteps.steps()) {
            hasSucceeded = hasSucceeded && runAndRecord(step, reports);
        }
        if (!hasSucceeded && mayRollBack()) {
            // All rollback steps are attempted even if some fail, because the last step restarts replication.
            serverSteps.rollback().forEach(step -> runAndRecord(step, rollbackReports));
        }
        return report();
    }

    private boolean runAndRecord(Step step, List<StepReport> target) {
        if (isAbandoned) {
            return false;
        }
        StepReport report = runStep(step);
        if (!addUnlessAbandoned(report, target)) {
            return false;
        }
        context.listener().accept(report);
        return report.outcome().isSuccessful();
    }

    /** There is nothing to roll back unless a step that changes the server was attempted. */
    private synchronized boolean mayRollBack() {
        return !isAbandoned
                && !isRollbackForbidden
                && reports.stream().anyMatch(report -> report.step().changesServer())
                && !reports.get(reports.size() - 1).outcome().isRejectedByGuard();
    }

    private synchronized boolean addUnlessAbandoned(StepReport report, List<StepReport> target) {
        if (!isAbandoned) {
            target.add(report);
        }
        return !isAbandoned;
    }

    /** Reports the current step as failed. If its call returns later, no further step runs. */
    private synchronized ServerStepsReport abandon(String reason) {
        isAbandoned = true;
        boolean hasFailed =
                reports.stream().anyMatch(report -> !report.outcome().isSuccessful());
        if (!hasFailed && reports.size() < serverSteps.steps().size()) {
            Step current = serverSteps.steps().get(reports.size());
            reports.add(new StepReport(
                    current, tasks.instant(), Duration.ZERO, new StepOutcome.Failed(reason, current.changesServer())));
        }
        return report();
    }

    private synchronized ServerStepsReport report() {
        return new ServerStepsReport(serverSteps, reports, rollbackReports);
    }

    private StepReport runStep(Step step) {
        Instant startedAt = tasks.instant();
        Verdict verdict = step.changesServer() ? context.guard().awaitDecision(tasks) : Verdict.allowed();
        StepOutcome outcome = verdict instanceof Verdict.Objection objection
                ? new StepOutcome.RejectedByGuard(objection.reason())
                : call(step, context.writers().to(step.key()));
        return new StepReport(step, startedAt, Duration.between(startedAt, tasks.instant()), outcome);
    }

    private StepOutcome call(Step step, ServerWriter connection) {
        StepWatchdogs watchdogs = new StepWatchdogs(context, step.timeout());
        StepCalls calls = new StepCalls(
                connection,
                context.connections().withListener(watchdogs::watch),
                context,
                () -> isRollbackForbidden = true);
        try (watchdogs) {
            watchdogs.watch(step.key(), connection);
            runOrRepeat(step, calls, connection);
            return new StepOutcome.Succeeded(calls.note());
        } catch (StepFailure failure) {
            return calls.wasRejectedByGuard()
                    ? new StepOutcome.RejectedByGuard(failure.reason())
                    : new StepOutcome.Failed(failure.reason(), /* isEffectUnknown= */ false);
        } catch (ServerException e) {
            if (e.isNotAdmitted() && context.guard().check() instanceof Verdict.Objection objection) {
                return new StepOutcome.RejectedByGuard(objection.reason());
            }
            return new StepOutcome.Failed(
                    String.valueOf(e.getMessage()),
                    step.changesServer() && mayHaveTakenEffect(e),
                    e.isChangeUnconfirmed() ? context.writers().checkLease() : Verdict.allowed());
        }
    }

    /** Repeats a step whose statement was lost or not sent, once the earlier attempt can no longer take effect. */
    private void runOrRepeat(Step step, StepCalls calls, ServerWriter connection) throws ServerException, StepFailure {
        // Reported in place of any later failure, which would hide that this call may have taken effect.
        ServerException lostCall = null;
        Deadline stepTime = tasks.deadline(step.timeout());
        for (int attempt = 1; ; attempt++) {
            int earlierLosses = context.writers().lostCallCount(step.key());
            try {
                calls.run(step);
                return;
            } catch (StepFailure failure) {
                if (lostCall != null && step.changesServer()) {
                    throw lostCall;
                }
                boolean hasLostReading = context.writers().lostCallCount(step.key()) > earlierLosses;
                if (hasLostReading && mayRepeat(step, attempt, connection)) {
                    continue;
                }
                throw failure;
            } catch (ServerException e) {
                boolean isLost = context.writers().lostCallCount(step.key()) > earlierLosses;
                if ((isLost || e.isChangeUnconfirmed())
                        && StepEffects.isConfirmed(step, connection, stepTime::elapsed)) {
                    return;
                }
                lostCall = isLost ? e : lostCall;
                if ((isLost || e.isNotAdmitted()) && mayRepeat(step, attempt, connection)) {
                    continue;
                }
                throw Objects.requireNonNullElse(lostCall, e);
            }
        }
    }

    private boolean mayRepeat(Step step, int attempt, ServerWriter connection) {
        if (attempt >= MAX_ATTEMPTS || !StepEffects.isRepeatable(step)) {
            return false;
        }
        boolean isSafe = context.guard().awaitDecision(tasks).isAllowed() && isServerReadyToRepeat(step, connection);
        // Reading the server can take seconds.
        return isSafe && !isAbandoned && context.guard().allows();
    }

    private static boolean isServerReadyToRepeat(Step step, ServerWriter connection) {
        try {
            return connection.isSettled() && !StepEffects.wouldNowDiscardRelayLogs(step, connection);
        } catch (ServerException unreachable) {
            return false;
        }
    }

    /**
     * Whether the statement may have taken effect despite the exception. A MySQL error number proves that the server
     * rejected the statement, unless the error ended the connection.
     */
    private static boolean mayHaveTakenEffect(ServerException e) {
        if (e.isChangeUnconfirmed()) {
            return true;
        }
        if (e.isNotAdmitted()) {
            return false;
        }
        return switch (e.failure().kind()) {
            case TIMEOUT, REFUSED -> true;
            case SERVER_ERROR -> e.errorNumber() == 0;
            case UNKNOWN_HOST, ACCESS_DENIED, TOO_MANY_CONNECTIONS, TLS -> false;
        };
    }
}
