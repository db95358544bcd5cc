package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerLocation;
import io.quorate.model.Topology;
import io.quorate.model.health.Answer;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.ServerVerdict.Reason;
import io.quorate.model.health.Use;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Evaluates the replicas of a healthy primary as takeover targets, by the same rules as in a failover. A replica's
 * replication position matters least here, because the target catches up with the primary before it is promoted.
 */
public final class TakeoverCandidates {

    /** Replicas with less lag than this are preferred, because they catch up while the other replicas are moved. */
    private static final Duration MAX_PREFERRED_LAG = Duration.ofSeconds(10);

    private final CandidateSet candidateSet;
    private final Map<InstanceKey, List<Objection>> objections = new HashMap<>();
    private final ServerLocation primaryLocation;

    /**
     * Evaluates the primary's direct replicas.
     *
     * @param primary must be a member of the topology
     */
    public TakeoverCandidates(Topology topology, InstanceKey primary, RecoveryPolicy policy) {
        PrimaryFailure simulatedFailure = new PrimaryFailure(topology, primary, Optional.empty());
        Map<InstanceKey, ReplicaPosition> positions = new HashMap<>();
        topology.replicasOf(primary)
                .forEach(
                        member -> member.instance().ifPresent(i -> positions.put(member.key(), ReplicaPosition.of(i))));
        this.candidateSet = CandidateSet.of(simulatedFailure, positions);
        this.primaryLocation = simulatedFailure.failedMember().location();
        if (!candidateSet.isEmpty()) {
            EligibilityRules rules = new EligibilityRules(simulatedFailure, candidateSet, policy);
            candidateSet.candidates().forEach(c -> objections.put(c.key(), rules.objectionsKnownInAdvance(c)));
        }
    }

    /** What rules out the target of a takeover, beyond the {@link #blockingObjections} that a failover has too. */
    public static List<Reason> takeoverObstacles(ServerVerdict target) {
        return target.obstacles(Use.TAKEOVER).stream()
                .filter(reason -> reason.condition().answer(Use.FAILOVER) != Answer.NO)
                .toList();
    }

    /** The objections that an operator cannot override. */
    public List<Objection> blockingObjections(InstanceKey replica) {
        return objectionsMatching(replica, objection -> !objection.isOverridable());
    }

    /**
     * The objections that become mere warnings if an operator names this replica as the target. Omits the objection to
     * several replication channels, which the takeover planner reports separately.
     */
    public List<Objection> overridableObjections(InstanceKey replica) {
        return objectionsMatching(
                replica, objection -> objection.isOverridable() && !objection.isAbout(Condition.MULTI_SOURCE));
    }

    /** Whether an automatic failover could promote the replica, if only as a last resort. */
    public boolean allowsAutomaticPromotion(InstanceKey replica) {
        return objections.containsKey(replica)
                && objectionsMatching(replica, Objection::preventsAutomaticPromotion)
                        .isEmpty();
    }

    private List<Objection> objectionsMatching(InstanceKey replica, Predicate<Objection> filter) {
        return objections.getOrDefault(replica, List.of()).stream()
                .filter(filter)
                .toList();
    }

    /**
     * The best replica without objections, by promotion rule and then by location; empty if there is none. The result
     * does not depend on replication positions, so a takeover picks the replica that its preview showed.
     */
    public Optional<InstanceKey> bestCandidate() {
        return bestCandidate(replica -> true);
    }

    /** The best of the replicas that the filter accepts. */
    public Optional<InstanceKey> bestCandidate(Predicate<Member> filter) {
        Comparator<Candidate> order = Comparator.<Candidate, Boolean>comparing(
                        c -> c.verdict().has(Condition.DOWNTIMED))
                .thenComparing(Candidate::promotionRule)
                .thenComparing(c -> !c.member().location().hasSameDataCenterAndEnvironment(primaryLocation))
                .thenComparing(TakeoverCandidates::isLagging)
                .thenComparing(CandidateOrder.stableOrder(primaryLocation));
        return candidateSet.candidates().stream()
                .filter(c -> objections.getOrDefault(c.key(), List.of()).isEmpty())
                .filter(c -> c.channel().isReplicating() && filter.test(c.member()))
                .min(order)
                .map(Candidate::key);
    }

    private static boolean isLagging(Candidate candidate) {
        return candidate.member().lag().fold(lag -> lag.compareTo(MAX_PREFERRED_LAG) >= 0, () -> true);
    }

    /** The replicas with objections, sorted by key. */
    public List<CandidateVerdict> ineligibleVerdicts() {
        return new Eligibility(objections, Optional.empty()).verdicts();
    }
}
