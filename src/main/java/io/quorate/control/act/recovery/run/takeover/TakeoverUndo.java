package io.quorate.control.act.recovery.run.takeover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.Procedure.ProcedureResult;
import io.quorate.control.act.recovery.run.RecoveryContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reverts what a {@link PlannedTakeover} did before its point of no return, in reverse order. */
final class TakeoverUndo {

    private static final Duration PREEMPTED_PROBE_TIMEOUT = Duration.ofMillis(500);

    private final RecoveryContext context;
    private final TakeoverPlan plan;

    private final TakeoverPreflight preflight;
    private final TakeoverStepRunner runner;
    private final Runnable releaseProxies;

    TakeoverUndo(
            RecoveryContext context,
            TakeoverPlan plan,
            TakeoverPreflight preflight,
            TakeoverStepRunner runner,
            Runnable releaseProxies) {
        this.context = context;
        this.plan = plan;

        this.preflight = preflight;
        this.runner = runner;
        this.releaseProxies = releaseProxies;
    }

    /**
     * @param writeOutage null if the statement that sets the primary read-only was not attempted
     */
    ProcedureResult run(TakeoverAborted aborted, @Nullable Deadline writeOutage, boolean hasDisabledEvents) {
        String reason = aborted.reason();
        if (aborted.kind() == TakeoverAborted.Kind.INTERRUPTED) {
            return interrupted(reason);
        }
        if (aborted.kind() == TakeoverAborted.Kind.TARGET_MAY_BE_WRITABLE) {
            return new ProcedureResult(
                    runner.fail(reason + ". " + new PausedWrites(context).defer()), Optional.empty());
        }
        if (writeOutage != null) {
            reason = new OutageRollback(context, plan, runner.progress(), writeOutage).run(reason, aborted.kind());
            if (!ResumedTakeover.mayContinue(context)) {
                return interrupted(reason);
            }
            reason = "the takeover was rolled back: " + reason;
        }
        releaseProxies.run();
        if (hasDisabledEvents) {
            runner.runAndReport(plan.events().restorePlan());
        }
        runner.recordError(reason);
        restoreReplicas();
        return new ProcedureResult(runner.progress().failureResult(), runner.interruption());
    }

    private void restoreReplicas() {
        context.intent().settle(List.of(plan.primary()));
        // A failover must not wait for probes of a primary that hangs.
        if (!context.intent().unsettled().isEmpty()
                && (context.preemption().isEmpty()
                        || context.probe(plan.primary(), PREEMPTED_PROBE_TIMEOUT)
                                .isPresent())) {
            runner.rollBack(plan.target(), preflight.probe(context.request().topology()));
        }
    }

    private ProcedureResult interrupted(String reason) {
        return new ProcedureResult(runner.fail("interrupted: " + reason), Optional.of(reason));
    }
}
