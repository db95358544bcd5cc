package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Replicas that are moved in parallel below one target.
 *
 * @param replicas the replicas that can be moved below the target; the plan has steps for each
 * @param reason why this target was chosen
 * @param movesReplacement whether the moved replica will become the source of the failed server's other replicas
 */
public record RelocationRound(
        InstanceKey target, List<InstanceKey> replicas, String reason, boolean movesReplacement, Plan plan) {

    public RelocationRound {
        replicas = List.copyOf(replicas);
    }

    /** For the recovery's timeline: {@code db4:3306, db5:3306 move below db3:3306: …}. */
    public String describe() {
        String names = replicas.stream().map(InstanceKey::toString).collect(Collectors.joining(", "));
        return names + (replicas.size() == 1 ? " moves below " : " move below ") + target + ": " + reason;
    }
}
