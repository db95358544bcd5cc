package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Several replicas moved below one server, each on its own: one that cannot be moved, or fails, keeps none of the others
 * from it, and is named with the reason.
 */
final class Many {

    private final Situation situation;
    private final InstanceKey below;
    private final List<Strand> strands = new ArrayList<>();
    private final SortedMap<InstanceKey, String> left = new TreeMap<>();
    private final List<String> risks = new ArrayList<>();
    private Prediction prediction = Prediction.SAME;
    private RefusalCode firstCode = RefusalCode.NOBODY;
    private List<Cause.Detail> firstCauses = List.of();

    Many(Situation situation, InstanceKey below) {
        this.situation = situation;
        this.below = below;
    }

    /** One more, by GTID. */
    void addByGtid(InstanceKey replica, Instance source) {
        Checked<GtidMove> move = situation.replica(replica).then(r -> GtidMove.check(situation, r, source));
        move.value().ifPresent(m -> {
            risks.addAll(m.risks(situation.policy()));
            add(m.strand(situation.policy(), IfItFails.LOSE_IT));
        });
        move.refusal().ifPresent(why -> leave(replica, why));
    }

    /** One more, by what stands in its log. */
    void addByMatching(InstanceKey replica, Instance source) {
        Checked<MatchMove> move = situation.replica(replica).then(r -> MatchMove.check(situation, r, source));
        move.value().ifPresent(m -> {
            risks.addAll(m.risks(situation));
            add(m.strand(situation, IfItFails.LOSE_IT));
        });
        move.refusal().ifPresent(why -> leave(replica, why));
    }

    /** One more: by GTID, or, where only that is possible, by what stands in its log. */
    void addByGtidOrMatching(InstanceKey replica, Instance source) {
        boolean isMatched = situation
                .replica(replica)
                .value()
                .filter(r -> MatchMove.isPossible(r, source))
                .isPresent();
        if (isMatched) {
            addByMatching(replica, source);
        } else {
            addByGtid(replica, source);
        }
    }

    /** One more, where its place does not change: by GTID, or at the same coordinates. */
    void addInPlace(InstanceKey replica, InstanceKey source) {
        Checked<Repoint.Pair> pair = situation.replica(replica).then(r -> Repoint.checked(r, source, situation));
        pair.value().ifPresent(p -> {
            risks.addAll(Repoint.risks(p, situation));
            add(Repoint.strand(p, situation, IfItFails.LOSE_IT));
        });
        pair.refusal().ifPresent(why -> leave(replica, why));
    }

    void add(Strand strand) {
        strands.add(strand);
        prediction = prediction.moving(strand.key(), below);
    }

    void leave(InstanceKey replica, Refusal why) {
        if (left.isEmpty()) {
            firstCode = why.code();
            firstCauses = why.causes();
        }
        left.put(replica, why.sentence());
    }

    /** Whose replicas they become, for answers that name it. */
    Many choosing(InstanceKey chosen) {
        prediction = prediction.choosing(chosen);
        return this;
    }

    boolean isEmpty() {
        return strands.isEmpty() && left.isEmpty();
    }

    /** As many side by side as is allowed. */
    Stage stage(String purpose) {
        return new Stage(purpose, strands, situation.policy().atOnce());
    }

    Prediction prediction() {
        return prediction.leaving(left).risking(risks);
    }

    /** Refused when all are left where they are; an empty plan when there are none at all. */
    Planned planned(String purpose) {
        return planned(Plan.of(stage(purpose)));
    }

    /** The same with a plan that holds more than the moves. */
    Planned planned(Plan plan) {
        if (strands.isEmpty() && !left.isEmpty()) {
            List<String> reasons = new ArrayList<>();
            for (Map.Entry<InstanceKey, String> one : left.entrySet()) {
                reasons.add(one.getKey() + ": " + one.getValue());
            }
            return Refusal.of(firstCode, "none of them can be moved: " + String.join("; ", reasons))
                    .because(Cause.NONE_MOVABLE.of(left.size()))
                    .because(firstCauses);
        }
        return new Planned.Ready(strands.isEmpty() ? Plan.NOTHING : plan, prediction());
    }
}
