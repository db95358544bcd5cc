package io.quorate.recovery.plan.adjustment;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Plurals;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.operations.plan.AccountCheck;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import io.quorate.operations.plan.PlanningResult.Ready;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.SemiSyncRule;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.ServerSteps;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.SetSemiSync.Side;
import io.quorate.operations.plan.server.SemiSyncBalance;
import io.quorate.operations.plan.server.SwitchSemiSync;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Enables semi-sync on as many replicas as the primary needs acknowledgements from. With
 * {@code EnforceExactSemiSyncReplicas}, exactly that many of the best replicas end up with semi-sync. With
 * {@code RecoverLockedSemiSyncMaster}, replicas are only added until the number is reached.
 *
 * <p>The plan enables replicas before it disables others, so that it never blocks the primary. It also disables the
 * source side of semi-sync on replicas, because that setting would block their appliers.
 *
 * @param key the primary
 */
public record SemiSyncAdjustment(InstanceKey key, SemiSyncRule rule) implements Adjustment {

    @Override
    public List<InstanceKey> serversToProbe(Topology known) {
        List<InstanceKey> keys = new ArrayList<>(List.of(key));
        known.replicasOf(key).stream()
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
        List<SemiSyncBalance.Switch> switches = switches(semiSync, planContext);
        if (!semiSync.sourceEnabled() || semiSync.waitForReplicas() == 0 || switches.isEmpty()) {
            return Refusal.of(RefusalCode.NOBODY, describeNoChange(semiSync, planContext));
        }
        List<Stage> stages = new ArrayList<>();
        add(stages, "Disable source-side semi-sync on replicas", disableSourceSide(planContext));
        add(stages, "Enable semi-sync on replicas", servers(switches, true, planContext));
        if (balance(planContext).countSemiSyncReplicas(semiSync) < semiSync.waitForReplicas()) {
            Step release = new Step.Perform(key, new ServerAction.ReleaseCommits());
            stages.add(Stage.of(
                    "Release waiting commits", ServerSteps.of(key, ServerSteps.FailurePolicy.REPORT_ONLY, release)));
        }
        add(stages, "Disable semi-sync on the other replicas", servers(switches, false, planContext));
        return new Ready(new Plan(stages), Prediction.UNCHANGED);
    }

    private List<SemiSyncBalance.Switch> switches(SemiSync semiSync, PlanContext planContext) {
        SemiSyncBalance balance = balance(planContext);
        return rule == SemiSyncRule.EXACT
                ? balance.switchesForExactly(semiSync.waitForReplicas())
                : balance.switchesForAtLeast(semiSync.waitForReplicas(), balance.countSemiSyncReplicas(semiSync));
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
                        : "none of the running replicas with a semi-sync priority (" + names(balance)
                                + ") needs a change");
    }

    private static String names(SemiSyncBalance balance) {
        List<String> names =
                balance.eligible().stream().map(c -> c.key().toString()).toList();
        return String.join(", ", names);
    }

    private static void add(List<Stage> stages, String purpose, List<ServerSteps> servers) {
        if (!servers.isEmpty()) {
            stages.add(new Stage(purpose, servers));
        }
    }

    private List<ServerSteps> disableSourceSide(PlanContext planContext) {
        return planContext.replicasOf(key).stream()
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .filter(i -> i.semiSync().priority() > 0 && i.semiSync().sourceEnabled())
                .map(i -> ServerSteps.of(
                        i.key(),
                        ServerSteps.FailurePolicy.REPORT_ONLY,
                        new Step.SetSemiSync(i.key(), Side.SOURCE, false)))
                .toList();
    }

    private static List<ServerSteps> servers(
            List<SemiSyncBalance.Switch> switches, boolean on, PlanContext planContext) {
        return switches.stream()
                .filter(s -> s.on() == on)
                .flatMap(s -> plan(s, planContext).stream())
                .flatMap(plan -> plan.stages().stream())
                .flatMap(stage -> stage.stepsPerServer().stream())
                .toList();
    }

    private static Optional<Plan> plan(SemiSyncBalance.Switch change, PlanContext planContext) {
        return new SwitchSemiSync(change.key(), Side.REPLICA, change.on())
                .plan(planContext)
                .<PlanningResult>fold(ready -> AccountCheck.check(ready, planContext.topology()), refusal -> refusal)
                .fold(ready -> Optional.of(ready.plan()), refusal -> Optional.empty());
    }
}
