package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.control.act.recovery.plan.failover.RepointPlan.Move;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the replicas that can acknowledge the first commits of a failed primary's successor. */
final class FailoverRoles {

    private FailoverRoles() {}

    /**
     * Empty if semi-sync is not managed, or if the policy leaves the promotion to hooks.
     *
     * @param attached reachable servers that already have the successor as their source
     */
    static Optional<SemiSyncRoles> assign(
            PrimaryFailure failure,
            RecoveryPolicy policy,
            Instance successor,
            List<Move> moves,
            List<Member> attached) {
        if (!policy.promotion().appliesMySqlPromotion()) {
            return Optional.empty();
        }
        List<Member> preferred = new ArrayList<>();
        List<Member> reserves = new ArrayList<>();
        for (Move move : moves) {
            Candidate replica = move.replica();
            boolean mayConnectLate = replica.blockage().isPresent()
                    || replica.channel().sqlError().isPresent()
                    || policy.lostServers().isPostponed(replica.member());
            if (!replica.wasStoppedByOperator()) {
                (mayConnectLate ? reserves : preferred).add(replica.member());
            }
        }
        preferred.addAll(attached);
        return SemiSyncRoles.assign(
                policy.durability(), failure.topology(), failure.failedMember(), successor, preferred, reserves);
    }
}
