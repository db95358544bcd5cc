package io.quorate.recovery.plan.takeover;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.move.Relocate;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What becomes of the primary's other replicas: below the target before the window, or after it where the primary waits
 * for their acknowledgements; those that cannot be moved stay, which only a downtime excuses.
 */
final class Siblings {

    private final Pair pair;
    private final Situation situation;
    private final boolean isByGtid;
    private final List<Strand> early = new ArrayList<>();
    private final List<Strand> late = new ArrayList<>();
    private final List<Plan> oneByOne = new ArrayList<>();
    private final List<InstanceKey> gathered = new ArrayList<>();
    private final SortedMap<InstanceKey, String> left = new TreeMap<>();
    private final List<Refusal> obstacles = new ArrayList<>();
    private Prediction prediction;

    Siblings(Pair pair, Situation situation) {
        this.pair = pair;
        this.situation = situation;
        this.isByGtid = pair.link().usesGtid();
        this.prediction = Prediction.of(pair.primary().key(), pair.target().key())
                .cutting(pair.target().key());
        situation.replicasOf(pair.primary().key()).stream()
                .filter(member -> !member.key().equals(pair.target().key()))
                .forEach(this::add);
    }

    private void add(Member sibling) {
        new Relocate(sibling.key(), pair.target().key())
                .plan(situation)
                .fold(
                        ready -> {
                            move(sibling, ready.plan());
                            return true;
                        },
                        refusal -> {
                            leave(sibling, refusal);
                            return false;
                        });
    }

    private void move(Member sibling, Plan plan) {
        List<Strand> strands = plan.stages().stream()
                .flatMap(stage -> stage.strands().stream())
                .toList();
        boolean isSimple = strands.stream().allMatch(strand -> strand.key().equals(sibling.key()));
        prediction = prediction.moving(sibling.key(), pair.target().key());
        if (isByGtid && isSimple) {
            (isWaitedFor(sibling) ? late : early).addAll(strands);
        } else {
            oneByOne.add(plan);
        }
        if (!(isByGtid && isSimple && isWaitedFor(sibling))) {
            gathered.add(sibling.key());
        }
    }

    /** Commits of the primary would hang if all went whose acknowledgements it waits for. */
    private boolean isWaitedFor(Member sibling) {
        SemiSync primary = pair.primary().instance().map(Instance::semiSync).orElse(SemiSync.NONE);
        SemiSync target = pair.target().instance().map(Instance::semiSync).orElse(SemiSync.NONE);
        boolean isEnough = target.replicaEnabled() && primary.waitForReplicas() <= 1;
        boolean gives =
                sibling.instance().map(i -> i.semiSync().replicaEnabled()).orElse(false);
        return primary.sourceEnabled() && !isEnough && gives;
    }

    private void leave(Member sibling, Refusal refusal) {
        left.put(sibling.key(), refusal.sentence());
        if (!sibling.isSetAsideAt(situation.now())) {
            obstacles.add(new Refusal(
                            refusal.code() == RefusalCode.TOO_COMPLEX
                                    ? RefusalCode.TOO_COMPLEX
                                    : RefusalCode.CANNOT_REPLICATE,
                            sibling.key() + " cannot be placed below "
                                    + pair.target().key() + ": " + refusal.reason(),
                            (refusal.remedy().isEmpty() ? "" : refusal.remedy() + ", or ")
                                    + "run begin-downtime on it to leave it behind")
                    .because(Cause.SIBLING_NOT_MOVABLE.of(pair.target().key())));
        }
    }

    List<Plan> gathering() {
        List<Plan> plans = new ArrayList<>(oneByOne);
        if (!early.isEmpty()) {
            plans.add(stage("Place the other replicas below " + pair.target().key(), early));
        }
        return plans;
    }

    Plan following() {
        return late.isEmpty()
                ? Plan.NOTHING
                : stage(
                        "Place the semi-sync replicas of " + pair.primary().key() + " below "
                                + pair.target().key(),
                        late);
    }

    private Plan stage(String purpose, List<Strand> strands) {
        List<Strand> lost = strands.stream()
                .map(s -> new Strand(s.key(), Strand.IfItFails.LOSE_IT, s.steps(), s.otherwise()))
                .toList();
        return Plan.of(new Stage(purpose, lost, situation.policy().atOnce()));
    }

    List<InstanceKey> gathered() {
        return gathered;
    }

    SortedMap<InstanceKey, String> left() {
        return left;
    }

    List<Refusal> obstacles() {
        return obstacles;
    }

    Prediction prediction() {
        return prediction.leaving(left);
    }
}
