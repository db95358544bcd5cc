package io.quorate.control.act.recovery.run.takeover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.Procedure.ProcedureResult;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.UndoStore;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reverts what a {@link PlannedTakeover} did before its point of no return, in reverse order. */
final class TakeoverUndo {

    private static final Duration PREEMPTED_PROBE_TIMEOUT = Duration.ofMillis(500);

    private final RecoveryContext context;
    private final TakeoverPlan plan;
    private final TakeoverPolicy policy;
    private final TakeoverPreflight preflight;
    private final TakeoverStepRunner runner;
    private final Runnable releaseProxies;

    TakeoverUndo(
            RecoveryContext context,
            TakeoverPlan plan,
            TakeoverPolicy policy,
            TakeoverPreflight preflight,
            TakeoverStepRunner runner,
            Runnable releaseProxies) {
        this.context = context;
        this.plan = plan;
        this.policy = policy;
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
                    runner.fail(reason + ". " + new UndoStore(context).deferTakeover(context.startedAt())),
                    Optional.empty());
        }
        if (writeOutage != null) {
            reason = new WriteRestore(context, plan, runner.progress(), writeOutage).run(reason, aborted.kind());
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
        moveReplicasBack();
        return new ProcedureResult(runner.progress().failureResult(), runner.interruption());
    }

    /** Moves back the replicas that this takeover has moved below the target. */
    private void moveReplicasBack() {
        // A failover must not wait for probes of a primary that hangs.
        if (plan.replicasMovedBeforeSwitch().isEmpty()
                || (context.preemption().isPresent()
                        && context.probe(plan.primary(), PREEMPTED_PROBE_TIMEOUT)
                                .isEmpty())) {
            return;
        }
        Topology currentTopology = preflight.probe(context.request().topology());
        PlanContext planContext = new PlanContext(
                currentTopology, policy.operations(), context.tasks().instant());
        List<Plan> moves = plan.replicasMovedBeforeSwitch().stream()
                .filter(replica ->
                        currentTopology.sourceOf(replica).map(Member::key).equals(Optional.of(plan.target())))
                .flatMap(replica -> planMoveBack(replica, planContext).stream())
                .toList();
        context.tasks().inParallel(moves, context::run).forEach(runner::add);
    }

    private Optional<Plan> planMoveBack(InstanceKey replica, PlanContext planContext) {
        return new Relocate(replica, plan.primary())
                .plan(planContext)
                .fold(ready -> Optional.of(ready.plan()), refusal -> {
                    runner.progress()
                            .addError(replica + " cannot be moved back below the primary: " + refusal.message());
                    return Optional.empty();
                });
    }

    private ProcedureResult interrupted(String reason) {
        return new ProcedureResult(runner.fail("interrupted: " + reason), Optional.of(reason));
    }
}
