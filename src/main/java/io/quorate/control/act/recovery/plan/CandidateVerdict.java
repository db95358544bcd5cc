package io.quorate.control.act.recovery.plan;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Set;

/**
 * Why a replica is promoted or not.
 *
 * @param drawbacks the kinds of objection against the replica
 * @param reasons for the chosen replica, why it was chosen; for the others, the objections or the replica that ranks
 *     higher
 */
public record CandidateVerdict(InstanceKey key, boolean isChosen, Set<Drawback> drawbacks, List<String> reasons) {

    public CandidateVerdict {
        drawbacks = Set.copyOf(drawbacks);
        reasons = List.copyOf(reasons);
    }

    /**
     * Whether the replica is excluded from promotion. False for a replica that merely ranks below the chosen replica.
     */
    public boolean isIneligible() {
        return !isChosen && drawbacks.stream().anyMatch(Drawback::preventsAutomaticPromotion);
    }

    /** Whether missing privileges are all that prevents the promotion. */
    public boolean lacksOnlyPrivileges() {
        return isIneligible()
                && drawbacks.stream()
                        .filter(Drawback::preventsAutomaticPromotion)
                        .allMatch(Drawback.MISSING_PRIVILEGE::equals);
    }

    /** {@code db2:3306 is chosen: …} or {@code db3:3306 is not promoted: …}. */
    public String describe() {
        // Says "chosen" and not "promoted": a hook may still veto the promotion, or the server may die first.
        return key + (isChosen ? " is chosen: " : " is not promoted: ") + String.join("; ", reasons);
    }
}
