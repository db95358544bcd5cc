package io.quorate.control.act.recovery.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.converge.RepointSteps;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ServerStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Runs a recovery's steps on replicas so that a stuck replica delays neither the other replicas nor the recovery. The
 * steps of a stuck replica continue in the background until the recovery ends. If the caller then passes the replica to
 * {@link #retryLater}, the leader keeps retrying after the recovery.
 */
public final class ReplicaMoves {

    private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    /** Which of a replica's steps must end within the grace period. A replica that takes longer counts as stuck. */
    public enum GraceScope {
        ALL_STEPS,
        /**
         * Only the step that stops replication must end in time; the later steps are awaited without a time limit. For
         * callers that need the outcome because they try another source after a failure.
         */
        UNTIL_STOPPED
    }

    /**
     * The outcome of a plan.
     *
     * @param report covers the replicas whose steps have ended
     * @param deferred the other replicas, each with the reason
     */
    public record MoveOutcome(PlanReport report, Map<InstanceKey, String> deferred) {
        private static final MoveOutcome EMPTY = new MoveOutcome(new PlanReport(List.of(), Map.of()), Map.of());

        private static MoveOutcome deferring(InstanceKey key, String reason) {
            return new MoveOutcome(EMPTY.report, Map.of(key, reason));
        }

        private MoveOutcome mergedWith(MoveOutcome other) {
            Map<InstanceKey, String> allDeferred = new TreeMap<>(deferred);
            allDeferred.putAll(other.deferred);
            return new MoveOutcome(report.then(other.report), allDeferred);
        }
    }

    private final RecoveryContext context;
    private final Tasks tasks;
    private final GraceScope graceScope;

    public ReplicaMoves(RecoveryContext context, GraceScope graceScope) {
        this.context = context;
        this.tasks = context.tasks();
        this.graceScope = graceScope;
    }

    /**
     * Runs a plan in which no replica's steps depend on those of another replica.
     *
     * @param positions the replicas' last known positions; if a position shows that the replica was blocked, the
     *     replica is checked again before its steps run
     */
    public MoveOutcome run(Plan plan, Map<InstanceKey, ReplicaPosition> positions) {
        MoveOutcome combinedOutcome = MoveOutcome.EMPTY;
        for (Stage stage : plan.stages()) {
            for (MoveOutcome replicaOutcome : tasks.inParallel(
                    stage.stepsPerServer(), stage.maxConcurrency(), steps -> moveUnlessBlocked(steps, positions))) {
                combinedOutcome = combinedOutcome.mergedWith(replicaOutcome);
            }
        }
        return combinedOutcome;
    }

    private MoveOutcome moveUnlessBlocked(ServerSteps steps, Map<InstanceKey, ReplicaPosition> positions) {
        ReplicaPosition position = positions.get(steps.key());
        if (position == null) {
            return move(steps);
        }
        Optional<Blockage> blockage = position.blockage().flatMap(earlier -> Blockages.find(position, context));
        if (blockage.isEmpty()) {
            return move(RepointSteps.avoidingBacklog(steps, position));
        }

        return RepointSteps.avoidingBlockage(blockage.get(), steps, position.channels())
                .map(this::move)
                .orElseGet(
                        () -> MoveOutcome.deferring(steps.key(), blockage.get().describe()));
    }

    private MoveOutcome move(ServerSteps steps) {
        RecoveryActivity activity = context.services().activity();
        CompletableFuture<Boolean> requiredStepsEnded = new CompletableFuture<>();
        Consumer<StepReport> listener = step -> {
            if (graceScope == GraceScope.UNTIL_STOPPED
                    && step.step() instanceof Step.StopReplication
                    && !step.outcome().isEffectUnknown()) {
                requiredStepsEnded.complete(true);
            }
        };
        activity.beginMove(steps.key());
        CompletionStage<PlanReport> report = tasks.fork(() -> {
            try {
                return context.runWithListener(Plan.of(Stage.of("Move " + steps.key(), steps)), listener);
            } finally {
                activity.endMove(steps.key());
                requiredStepsEnded.complete(true);
            }
        });
        return tasks.waitFor(requiredStepsEnded, GRACE_PERIOD)
                ? new MoveOutcome(tasks.await(report), Map.of())
                : MoveOutcome.deferring(
                        steps.key(), "its steps did not finish within " + GRACE_PERIOD.toSeconds() + " s");
    }

    /** Whether the replica answered, but could not stop or could not finish applying. */
    public static boolean isStuck(ServerStepsReport replica) {
        return replica.failure()
                .filter(failedStep -> failedStep.step() instanceof Step.StopReplication
                        || failedStep.step() instanceof Step.AwaitRelayLogsApplied)
                .filter(failedStep -> !failedStep.outcome().isEffectUnknown()
                        && !failedStep.outcome().isRejectedByGuard())
                .isPresent();
    }

    /** Whether the server's last probe timed out. */
    public static boolean isHung(Member server) {
        return server.observation()
                .failure()
                .filter(failure -> failure.kind() == ProbeFailure.Kind.TIMEOUT)
                .isPresent();
    }

    /**
     * Marks these replicas for repointing in the background, and returns at once. The returned stage completes when
     * each mark is committed or its failure is recorded in the timeline, and never completes exceptionally.
     */
    public CompletionStage<Void> retryLater(Map<InstanceKey, String> reasons) {
        if (context.lease().check().isRefused()) {
            // The proposal would reach the next leader, which may have moved these replicas already.
            return CompletableFuture.completedFuture(null);
        }
        StatusWriter statusWriter = new StatusWriter(context.services().log(), tasks);
        List<CompletableFuture<?>> commits = new ArrayList<>();
        reasons.forEach((key, reason) -> commits.add(statusWriter
                .commit(
                        context.request().uid(),
                        key,
                        ServerStatus.Event.REPOINT_PENDING,
                        "repointing " + key + " is retried in the background: " + reason)
                .exceptionally(error -> {
                    context.record(
                            "failed to schedule a retry for " + key + "; relocate it manually: " + error.getMessage());
                    return Outcome.done();
                })
                .toCompletableFuture()));
        return CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new));
    }
}
