package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.AwaitedEvidence;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks that a new primary can commit, and reports or postpones the semi-sync that its promotion could not enable. */
final class SuccessorCommits {

    private final RecoveryContext context;
    private final Progress progress;
    private final PrimaryFailure failure;
    private final Measurement measurement;
    private final RecoveryPlan plan;
    private final InstanceKey successor;

    SuccessorCommits(RecoveryContext context, FailoverState state, RecoveryPlan plan) {
        this.context = context;
        this.progress = state.progress;
        this.failure = state.failure;
        this.measurement = state.measurement;
        this.plan = plan;
        this.successor = plan.successor();
    }

    void recordMissingSemiSync() {
        plan.semiSyncRoles().ifPresentOrElse(this::reportDurability, this::deferSemiSync);
    }

    /** Warns if the new primary of a lossless cluster will commit without a replica. */
    private void reportDurability(SemiSyncRoles roles) {
        if (roles.record().isPresent() && roles.count() == 0) {
            String warning =
                    successor + " commits without semi-sync until it has the plugins and an acknowledging replica";
            progress.addError(warning);
            context.record(warning);
        }
    }

    /**
     * If the old primary used semi-sync and it might be off on the successor, stores the old settings in a tag on the
     * successor. The leader applies them once enough semi-sync replicas are connected.
     */
    private void deferSemiSync() {
        Optional<SemiSync> oldSemiSync = failure.topology()
                .member(failure.failed())
                .flatMap(PrimaryRole::withIntendedSemiSync)
                .map(Instance::semiSync)
                .filter(SemiSync::sourceEnabled);
        // In a resumed recovery, neither the plan nor the topology shows whether the promotion has enabled semi-sync,
        // so the tag is always set.
        if (oldSemiSync.isEmpty()
                || !context.policy().promotion().appliesMySqlPromotion()
                || !(isResumed() || isSemiSyncOff())) {
            return;
        }
        context.records().put(successor, new PendingSemiSync(SemiSyncSettings.of(oldSemiSync.get())));
        if (!isResumed()) {
            String warning = successor + " commits without semi-sync until it has the plugins and enough acknowledging"
                    + " replicas; semi-sync is then enabled, unless you remove its tag " + PendingSemiSync.TAG;
            progress.addError(warning);
            context.record(warning);
        }
    }

    /**
     * Checks in the background that the successor can commit, and returns the problems found. Sends no query if
     * semi-sync is off and no lock blocked the successor before its promotion.
     */
    CompletionStage<List<String>> startCommitCheck(PlanReport report, Set<InstanceKey> deferred) {
        if (!context.policy().promotion().appliesMySqlPromotion()) {
            return CompletableFuture.completedFuture(List.of());
        }
        boolean expectsReplicas =
                report.servers().stream().anyMatch(steps -> steps.hasCompleted(Step.StartReplication.class))
                        || deferred.stream().anyMatch(context.services().activity()::isMoving);
        CommitCheck check = new CommitCheck(context, successor);
        return context.tasks().fork(() -> {
            Verdict canCommit = check.checkNoLock(measurement)
                    .and(() -> mayUseSemiSync() ? check.checkAcknowledgements(expectsReplicas) : Verdict.allowed());
            canCommit.objection().ifPresent(context::record);
            return canCommit.objection().stream().toList();
        });
    }

    /** The problems of {@link #startCommitCheck} fail the result only until a later probe shows that they have passed. */
    RecoveryRecord.Result withProblems(RecoveryRecord.Result result, List<String> problems) {
        boolean wasBlocked = Optional.ofNullable(measurement.positions().get(successor))
                .filter(position -> position.blockage().isPresent())
                .isPresent();
        return problems.isEmpty()
                ? result
                : result.withBlockedCommits(
                        problems.getFirst(),
                        wasBlocked ? AwaitedEvidence.FIRST_COMMIT : AwaitedEvidence.ABLE_TO_COMMIT);
    }

    boolean mayUseSemiSync() {
        return isResumed()
                || plan.semiSyncRoles().map(roles -> roles.count() > 0).orElseGet(() -> !isSemiSyncOff());
    }

    private boolean isResumed() {
        return context.request().inheritedIntent().isPresent();
    }

    /** Whether the successor is known to have had semi-sync off, and the promotion did not enable it. */
    private boolean isSemiSyncOff() {
        boolean isEnabledByPlan = plan.promotion().stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .flatMap(server -> server.steps().stream())
                .anyMatch(Step.SetSemiSync.class::isInstance);
        return !isEnabledByPlan
                && failure.topology()
                        .instance(successor)
                        .filter(server -> !server.semiSync().sourceEnabled())
                        .isPresent();
    }
}
