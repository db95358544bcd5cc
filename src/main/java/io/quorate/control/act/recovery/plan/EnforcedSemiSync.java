package io.quorate.control.act.recovery.plan;

import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.PromotionRule;
import java.util.Optional;

/**
 * Without a declared durability, a successor that has a semi-sync priority always gets semi-sync. If its commits would wait,
 * the replicas that have a priority too must therefore acknowledge.
 */
public final class EnforcedSemiSync {

    private EnforcedSemiSync() {}

    /**
     * The step that lets a replica acknowledge, to be run before its I/O thread starts; empty if it need not or must not.
     *
     * @param acknowledgerCount the successor's semi-sync replicas without this step
     */
    public static Optional<Step> replicaStep(
            RecoveryPolicy policy, Instance successor, long acknowledgerCount, Instance replica, PromotionRule rule) {
        boolean isNeeded = !policy.durability().isManaged()
                && policy.promotion().appliesMySqlPromotion()
                && successor.semiSync().isAvailable()
                && successor.semiSync().priority() > 0
                && acknowledgerCount < Math.max(1, successor.semiSync().waitForReplicas());
        boolean isSuitable =
                SemiSyncRule.shouldAcknowledge(replica.semiSync(), rule) && !ClusterScope.isMultiSource(replica);
        return isNeeded && isSuitable && !replica.semiSync().replicaEnabled()
                ? Optional.of(new Step.SetSemiSync(replica.key(), Step.SetSemiSync.Side.REPLICA, true))
                : Optional.empty();
    }
}
