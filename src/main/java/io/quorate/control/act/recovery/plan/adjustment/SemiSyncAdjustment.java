package io.quorate.control.act.recovery.plan.adjustment;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.plan.AccountCheck;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Ready;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.control.act.operations.plan.server.CommitRelease;
import io.quorate.control.act.operations.plan.server.SemiSyncBalance;
import io.quorate.control.act.operations.plan.server.SwitchSemiSync;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Enables semi-sync on as many replicas as the primary needs acknowledgements from. With
 * {@code EnforceExactSemiSyncReplicas}, exactly that many of the best replicas end up with semi-sync. With
 * {@code RecoverLockedSemiSyncMaster}, semi-sync is enabled on further replicas until that number is reached, and any
 * surplus semi-sync replicas are left as they are.
 *
 * <p>The plan enables semi-sync on the chosen replicas before it disables semi-sync on the others, so that the primary
 * never blocks. It also disables the source side of semi-sync on replicas, where that setting would block the applier.
 *
 * @param key the primary
 */
public record SemiSyncAdjustment(InstanceKey key, SemiSyncRule rule) implements Adjustment {

    @Override
    public List<InstanceKey> serversToProbe(Topology knownTopology) {
        List<InstanceKey> keys = new ArrayList<>(List.of(key));
        knownTopology.replicasOf(key).stream()
                .filter(Member::isLastCheckValid)
                .map(Member::key)
                .forEach(keys::add);
        return keys;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext.requireReachable(key).plan(primary -> plan(primary, planContext));
    }

    private PlanningResult plan(Instance primary, PlanContext planContext) {
        SemiSync semiSync = primary.semiSync();
        List<SemiSyncBalance.SemiSyncChange> requiredChanges = requiredChanges(semiSync, planContext);
        if (!semiSync.sourceEnabled() || semiSync.waitForReplicas() == 0 || requiredChanges.isEmpty()) {
            // A release would not cure a surplus of replicas, and must not be reported as its recovery.
            boolean hasSurplus = rule == SemiSyncRule.EXACT
                    && semiSync.sourceClients() - countUnreachableClients(planContext) > semiSync.waitForReplicas();
            return CommitRelease.plan(primary, planContext.replicasOf(key))
                    .filter(step -> !hasSurplus)
                    .<PlanningResult>map(step -> new Ready(
                            Plan.of(releaseStage(step, ServerSteps.FailurePolicy.ABORT)), Prediction.UNCHANGED))
                    .orElseGet(
                            () -> Refusal.of(RefusalCode.NO_SUITABLE_SERVER, describeNoChange(semiSync, planContext)));
        }
        // Commits could hang if a replica were disabled although its replacement cannot be enabled.
        List<InstanceKey> missingReplicas = requiredChanges.stream()
                .filter(change -> change.enable() && plan(change, planContext).isEmpty())
                .map(SemiSyncBalance.SemiSyncChange::key)
                .toList();
        if (!missingReplicas.isEmpty() && semiSync.sourceClients() > semiSync.waitForReplicas()) {
            return Refusal.of(
                    RefusalCode.WRONG_STATE,
                    "semi-sync cannot be enabled on " + missingReplicas
                            + ", so the surplus replicas keep it; enable-semi-sync-replica shows the reason");
        }
        List<Stage> stages = new ArrayList<>();
        addStageIfNotEmpty(stages, "Disable source-side semi-sync on replicas", disableSourceSideSteps(planContext));
        addStageIfNotEmpty(
                stages,
                "Enable semi-sync on replicas",
                stepsForChanges(requiredChanges, /* isEnabling= */ true, planContext));
        if (balance(planContext).countSemiSyncReplicas(semiSync) < semiSync.waitForReplicas()) {
            stages.add(releaseStage(new ClientStep.ReleaseCommits(key), ServerSteps.FailurePolicy.REPORT_ONLY));
        }
        addStageIfNotEmpty(
                stages,
                "Disable semi-sync on the other replicas",
                missingReplicas.isEmpty()
                        ? stepsForChanges(requiredChanges, /* isEnabling= */ false, planContext)
                        : List.of());
        return new Ready(new Plan(stages), Prediction.UNCHANGED);
    }

    /** The primary counts a frozen replica for as long as its connection lasts. */
    private long countUnreachableClients(PlanContext planContext) {
        return planContext.replicasOf(key).stream()
                .filter(replica -> !replica.isLastCheckValid()
                        && SemiSyncCluster.semiSync(replica).mayAcknowledge())
                .count();
    }

    private Stage releaseStage(Step release, ServerSteps.FailurePolicy failurePolicy) {
        return Stage.of("Release waiting commits", ServerSteps.of(key, failurePolicy, release));
    }

    private List<SemiSyncBalance.SemiSyncChange> requiredChanges(SemiSync semiSync, PlanContext planContext) {
        SemiSyncBalance balance = balance(planContext);
        return rule == SemiSyncRule.EXACT
                ? balance.changesToEnableExactly(semiSync.waitForReplicas())
                : balance.changesToEnableAtLeast(semiSync.waitForReplicas(), balance.countSemiSyncReplicas(semiSync));
    }

    private SemiSyncBalance balance(PlanContext planContext) {
        return SemiSyncBalance.of(planContext.replicasOf(key), key);
    }

    private String describeNoChange(SemiSync semiSync, PlanContext planContext) {
        SemiSyncBalance balance = balance(planContext);
        return key + " waits for " + Plurals.of(semiSync.waitForReplicas(), "acknowledgement") + " and has "
                + Plurals.of(balance.countSemiSyncReplicas(semiSync), "replica") + " with semi-sync; "
                + (balance.eligible().isEmpty()
                        ? "no other running replica has a semi-sync priority (DetectSemiSyncEnforcedQuery)"
                        : "none of the running replicas with a semi-sync priority (" + eligibleReplicaNames(balance)
                                + ") needs a change");
    }

    private static String eligibleReplicaNames(SemiSyncBalance balance) {
        List<String> eligibleReplicaNames =
                balance.eligible().stream().map(c -> c.key().toString()).toList();
        return String.join(", ", eligibleReplicaNames);
    }

    private static void addStageIfNotEmpty(List<Stage> stages, String purpose, List<ServerSteps> serverSteps) {
        if (!serverSteps.isEmpty()) {
            stages.add(new Stage(purpose, serverSteps));
        }
    }

    private List<ServerSteps> disableSourceSideSteps(PlanContext planContext) {
        return planContext.replicasOf(key).stream()
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .filter(replica ->
                        replica.semiSync().priority() > 0 && replica.semiSync().sourceEnabled())
                .map(replica -> ServerSteps.of(
                        replica.key(),
                        ServerSteps.FailurePolicy.REPORT_ONLY,
                        new Step.SetSemiSync(replica.key(), Side.SOURCE, false)))
                .toList();
    }

    private static List<ServerSteps> stepsForChanges(
            List<SemiSyncBalance.SemiSyncChange> requiredChanges, boolean isEnabling, PlanContext planContext) {
        return requiredChanges.stream()
                .filter(change -> change.enable() == isEnabling)
                .flatMap(change -> plan(change, planContext).stream())
                .flatMap(plan -> plan.stages().stream())
                .flatMap(stage -> stage.stepsPerServer().stream())
                .toList();
    }

    private static Optional<Plan> plan(SemiSyncBalance.SemiSyncChange change, PlanContext planContext) {
        return new SwitchSemiSync(change.key(), Side.REPLICA, change.enable())
                .plan(planContext)
                .<PlanningResult>fold(ready -> AccountCheck.check(ready, planContext.topology()), refusal -> refusal)
                .fold(ready -> Optional.of(ready.plan()), refusal -> Optional.empty());
    }
}
