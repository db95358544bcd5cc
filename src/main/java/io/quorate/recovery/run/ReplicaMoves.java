package io.quorate.recovery.run;

import io.quorate.concurrent.Tasks;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ServerStatus;
import io.quorate.operations.executor.PlanReport;
import io.quorate.operations.executor.ServerStepsReport;
import io.quorate.operations.executor.StepReport;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.ServerSteps;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.run.StatusWriter;
import io.quorate.recovery.plan.ReplicaPosition;
import io.quorate.recovery.plan.retry.RepointSteps;
import io.quorate.statemachine.Outcome;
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

    private static final Duration GRACE = Duration.ofSeconds(3);

    /** Which of a replica's steps must end within the grace period. A replica that takes longer counts as stuck. */
    public enum Limit {
        ALL_STEPS,
        /**
         * Only stopping replication must end in time; the later steps are awaited however long they take. For callers
         * that need the outcome because they try another source after a failure.
         */
        UNTIL_STOPPED
    }

    /**
     * The outcome of a plan.
     *
     * @param report covers the replicas whose steps have ended
     * @param deferred the other replicas, each with the reason
     */
    public record Moved(PlanReport report, Map<InstanceKey, String> deferred) {

        private static final Moved NOTHING = new Moved(new PlanReport(List.of(), Map.of()), Map.of());

        private static Moved deferring(InstanceKey key, String reason) {
            return new Moved(NOTHING.report, Map.of(key, reason));
        }

        private Moved and(Moved other) {
            Map<InstanceKey, String> all = new TreeMap<>(deferred);
            all.putAll(other.deferred);
            return new Moved(report.then(other.report), all);
        }
    }

    private final RecoveryContext context;
    private final Tasks tasks;
    private final Limit limit;

    public ReplicaMoves(RecoveryContext context, Limit limit) {
        this.context = context;
        this.tasks = context.tasks();
        this.limit = limit;
    }

    /**
     * Runs a plan in which no replica's steps depend on those of another replica.
     *
     * @param positions the replicas' last known positions; a replica that was blocked then is checked again before its
     *     steps run
     */
    public Moved run(Plan plan, Map<InstanceKey, ReplicaPosition> positions) {
        Moved all = Moved.NOTHING;
        for (Stage stage : plan.stages()) {
            for (Moved replica : tasks.inParallel(
                    stage.stepsPerServer(), stage.maxConcurrency(), steps -> moveUnlessBlocked(steps, positions))) {
                all = all.and(replica);
            }
        }
        return all;
    }

    private Moved moveUnlessBlocked(ServerSteps steps, Map<InstanceKey, ReplicaPosition> positions) {
        ReplicaPosition position = positions.get(steps.key());
        if (position == null || position.blockage().isEmpty()) {
            return move(steps);
        }
        Optional<Blockage> blockage = Blockages.find(position, context);
        if (blockage.isEmpty()) {
            return move(steps);
        }
        return RepointSteps.avoidingBlockage(blockage.get(), steps, position.channels())
                .map(this::move)
                .orElseGet(() -> Moved.deferring(steps.key(), blockage.get().describe()));
    }

    private Moved move(ServerSteps steps) {
        RecoveryActivity activity = context.services().activity();
        CompletableFuture<Boolean> notStuck = new CompletableFuture<>();
        Consumer<StepReport> listener = step -> {
            if (limit == Limit.UNTIL_STOPPED
                    && step.step() instanceof Step.StopReplication
                    && !step.outcome().isEffectUnknown()) {
                notStuck.complete(true);
            }
        };
        activity.beginMove(steps.key());
        CompletionStage<PlanReport> report = tasks.fork(() -> {
            try {
                return context.runObserved(Plan.of(Stage.of("Move " + steps.key(), steps)), listener);
            } finally {
                activity.endMove(steps.key());
                notStuck.complete(true);
            }
        });
        return tasks.waitFor(notStuck, GRACE)
                ? new Moved(tasks.await(report), Map.of())
                : Moved.deferring(steps.key(), "its steps did not finish within " + GRACE.toSeconds() + " s");
    }

    /** Whether the replica answered, but could not stop or could not finish applying. */
    public static boolean isStuck(ServerStepsReport replica) {
        return replica.failure()
                .filter(failed -> failed.step() instanceof Step.StopReplication
                        || failed.step() instanceof Step.AwaitRelayLogsApplied)
                .filter(failed ->
                        !failed.outcome().isEffectUnknown() && !failed.outcome().isFenced())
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
        StatusWriter statuses = new StatusWriter(context.services().log(), tasks);
        List<CompletableFuture<?>> commits = new ArrayList<>();
        reasons.forEach((key, reason) -> commits.add(statuses.commit(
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
