package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.control.act.recovery.plan.failover.RepointPlan.Move;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Instant;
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

    /**
     * The roles for a successor whose promotion was interrupted. They promise no more than its stored record, or than a
     * writable successor enforces, because the successor may have taken writes.
     *
     * @param replicas the reachable servers that are to replicate from the successor
     */
    static Optional<SemiSyncRoles> reassign(
            PrimaryFailure failure,
            RecoveryPolicy policy,
            Instance successor,
            List<Instance> replicas,
            Optional<Acknowledgers> storedRecord) {
        Optional<Acknowledgers> limit = successor.isReadOnly()
                ? storedRecord
                : Optional.of(storedRecord
                        .orElse(Acknowledgers.NONE)
                        .withCountAtMost(SemiSyncVerdict.of(successor).guaranteedCount()));
        List<Member> members = replicas.stream()
                .map(replica -> new Member(
                        Observation.unprobed(replica.key()).succeeded(replica, Instant.EPOCH, Instant.EPOCH),
                        failure.topology()
                                .member(replica.key())
                                .map(Member::annotations)
                                .orElse(Annotations.NONE),
                        1,
                        /* isCoPrimary= */ false))
                .toList();
        return assign(failure, policy, successor, List.of(), members)
                .map(roles -> limit.map(roles::limitedBy).orElse(roles));
    }
}
