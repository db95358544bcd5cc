package io.quorate.recovery.plan.adjustment;

import io.quorate.model.Amount;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.operations.plan.AccountCheck;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Ready;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.SemiSyncRule;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.SetSemiSync.Side;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.server.SemiSyncBalance;
import io.quorate.operations.plan.server.SwitchSemiSync;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lets as many replicas acknowledge as the primary waits for: exactly as many, the best ones ({@code
 * EnforceExactSemiSyncReplicas}), or only those that are missing ({@code RecoverLockedSemiSyncMaster}). Replicas are
 * switched on before others are switched off, so that the primary is never kept waiting by it. A replica that would wait
 * for acknowledgements itself is made to stop that.
 *
 * @param key the primary
 */
public record SemiSyncAdjustment(InstanceKey key, SemiSyncRule rule) implements Adjustment {

    @Override
    public List<InstanceKey> concerned(Topology known) {
        List<InstanceKey> keys = new ArrayList<>(List.of(key));
        known.replicasOf(key).stream()
                .filter(Member::isLastCheckValid)
                .map(Member::key)
                .forEach(keys::add);
        return keys;
    }

    @Override
    public Planned plan(Situation situation) {
        return situation.live(key).plan(primary -> plan(primary, situation));
    }

    private Planned plan(Instance primary, Situation situation) {
        SemiSync semiSync = primary.semiSync();
        List<SemiSyncBalance.Switch> switches = switches(semiSync, situation);
        if (!semiSync.sourceEnabled() || semiSync.waitForReplicas() == 0 || switches.isEmpty()) {
            return Refusal.of(RefusalCode.NOBODY, nothing(semiSync, situation));
        }
        List<Stage> stages = new ArrayList<>();
        add(stages, "Disable source-side semi-sync on replicas", waiting(situation));
        add(stages, "Enable semi-sync on replicas", strands(switches, true, situation));
        if (balance(situation).acknowledging(semiSync) < semiSync.waitForReplicas()) {
            Step release = new Step.Perform(key, new ServerAction.ReleaseCommits());
            stages.add(Stage.of("Release waiting commits", Strand.of(key, Strand.IfItFails.NOTE, release)));
        }
        add(stages, "Disable semi-sync on the other replicas", strands(switches, false, situation));
        return new Ready(new Plan(stages), Prediction.SAME);
    }

    private List<SemiSyncBalance.Switch> switches(SemiSync semiSync, Situation situation) {
        SemiSyncBalance balance = balance(situation);
        return rule == SemiSyncRule.EXACT
                ? balance.exactly(semiSync.waitForReplicas())
                : balance.enough(semiSync.waitForReplicas(), balance.acknowledging(semiSync));
    }

    private SemiSyncBalance balance(Situation situation) {
        return SemiSyncBalance.of(situation.replicasOf(key), key);
    }

    private String nothing(SemiSync semiSync, Situation situation) {
        SemiSyncBalance balance = balance(situation);
        return key + " waits for " + Amount.of(semiSync.waitForReplicas(), "acknowledgement") + " and has "
                + Amount.of(balance.acknowledging(semiSync), "replica") + " with semi-sync; "
                + (balance.possible().isEmpty()
                        ? "no other running replica has a semi-sync priority (DetectSemiSyncEnforcedQuery)"
                        : "none of the running replicas with a semi-sync priority (" + names(balance)
                                + ") needs a change");
    }

    private static String names(SemiSyncBalance balance) {
        List<String> names =
                balance.possible().stream().map(c -> c.key().toString()).toList();
        return String.join(", ", names);
    }

    private static void add(List<Stage> stages, String purpose, List<Strand> strands) {
        if (!strands.isEmpty()) {
            stages.add(new Stage(purpose, strands));
        }
    }

    private List<Strand> waiting(Situation situation) {
        return situation.replicasOf(key).stream()
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .filter(i -> i.semiSync().priority() > 0 && i.semiSync().sourceEnabled())
                .map(i -> Strand.of(i.key(), Strand.IfItFails.NOTE, new Step.SetSemiSync(i.key(), Side.SOURCE, false)))
                .toList();
    }

    private static List<Strand> strands(List<SemiSyncBalance.Switch> switches, boolean on, Situation situation) {
        return switches.stream()
                .filter(s -> s.on() == on)
                .flatMap(s -> plan(s, situation).stream())
                .flatMap(plan -> plan.stages().stream())
                .flatMap(stage -> stage.strands().stream())
                .toList();
    }

    private static Optional<Plan> plan(SemiSyncBalance.Switch one, Situation situation) {
        return new SwitchSemiSync(one.key(), Side.REPLICA, one.on())
                .plan(situation)
                .<Planned>fold(ready -> AccountCheck.of(ready, situation.topology()), refusal -> refusal)
                .fold(ready -> Optional.of(ready.plan()), refusal -> Optional.empty());
    }
}
