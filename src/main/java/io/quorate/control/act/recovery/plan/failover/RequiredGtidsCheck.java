package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.RequiredGtids;
import java.util.Optional;

/** Whether a candidate has the {@link RequiredGtids}. */
public final class RequiredGtidsCheck {

    private RequiredGtidsCheck() {}

    /**
     * @param held empty if the candidate's GTIDs are unknown
     * @param required empty if nothing is required
     */
    public static Verdict of(InstanceKey candidate, Optional<GtidSet> held, Optional<GtidSet> required) {
        if (required.filter(gtids -> !gtids.isEmpty()).isEmpty()) {
            return Verdict.allowed();
        }
        if (held.isEmpty()) {
            return Verdict.unknown(candidate + " reports no GTIDs, so it may lack the transactions "
                    + required.get().toLine());
        }
        GtidSet missing = required.get().subtract(held.get());
        return missing.isEmpty()
                ? Verdict.allowed()
                : Verdict.refused(RequiredGtids.describeMissing(candidate, missing));
    }
}
