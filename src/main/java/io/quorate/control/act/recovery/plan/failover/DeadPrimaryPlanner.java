package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.Drawback;
import io.quorate.control.act.recovery.plan.Freeze;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.PlanResult;
import io.quorate.control.act.recovery.plan.Preparation;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RelayLogPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.control.act.recovery.plan.failover.LossJudgement.Positions;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.health.SemiSyncCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Plans the replacement of a dead primary. There are two phases, because what a replica has received is certain only
 * once its I/O thread is stopped. {@link #prepare} checks all constraints against the known state, and returns the
 * steps that stop the I/O threads and read the replicas' positions (the "freeze"). {@link #decide} makes the plan from
 * those positions, and is called again if a candidate fails.
 *
 * <p>The main goal is to keep every transaction that a reachable replica has received. The planner first selects the
 * replicas whose promotion loses the fewest transactions, then among them those with the mildest {@link Drawback}, and
 * orders these by {@link CandidateOrder} and {@link PreferredCandidate}. The winner catches up before its promotion
 * ({@link CatchUp}). Transactions that cannot be copied from a replica (filtered, delayed, no binary log) stay there.
 * A known loss needs consent, unless it is an {@link InFlightTail} or no client saw it commit.
 * A lossless cluster also needs an {@link AcknowledgerQuorum}, or must pass the checks
 * for a {@link SuspendedGuarantee}.
 *
 * <p>Replicas are compared by GTIDs or, without GTIDs, by their coordinates in the dead primary's binary log
 * ({@link ReplicationProgress}). That also determines how they are repointed ({@link PositioningMethod}).
 *
 * <p>Pure: the same arguments give the same plan.
 */
public final class DeadPrimaryPlanner {

    private final RecoveryPolicy policy;

    public DeadPrimaryPlanner(RecoveryPolicy policy) {
        this.policy = policy;
    }

    /**
     * Reads all reachable replicas again, because their state may have changed since the diagnosis. Changes nothing.
     */
    public Plan planPositionReads(PrimaryFailure failure) {
        List<ServerSteps> serverSteps = OrphanedReplicas.reachable(failure.topology(), failure.failed()).stream()
                .map(replica -> ServerSteps.of(
                        replica.key(), ServerSteps.FailurePolicy.MARK_LOST, new Step.ReadPositions(replica.key())))
                .toList();
        return Plan.of(new Stage("Probe the replicas again", serverSteps));
    }

    /** Returns the steps that stop and read the replicas, or a refusal before any server is changed. */
    public Preparation prepare(PrimaryFailure failure) {
        return prepare(failure, Map.of());
    }

    /** @param readFailures the replicas that have failed since the diagnosis, each with the reason */
    public Preparation prepare(PrimaryFailure failure, Map<InstanceKey, String> readFailures) {
        CandidateSet candidateSet = CandidateSet.of(failure, latestPositions(failure));
        Eligibility eligibility =
                checkEligibility(failure, candidateSet, Measurement.of(Map.of()), /* isMeasured= */ false);
        Optional<Refusal> refusal = refusal(failure, candidateSet, eligibility);
        // If the failover is going to be refused, refuse it now. After a later refusal the I/O threads would be
        // restarted, and MariaDB would discard the relay logs with the very transactions that the refusal protects.
        if (refusal.isEmpty()
                && candidateSet.candidates().stream().anyMatch(Candidate::losesRelayLogsIfRestarted)
                && preview(failure) instanceof Refusal predictedRefusal) {
            return predictedRefusal;
        }
        return refusal.or(() -> refusalForLackOfQuorum(failure.withHiddenReplicasSilenced(), readFailures))
                .or(() -> refusalForMissingCommits(failure))
                .or(() -> refusalForRequiredGtids(failure))
                .<Preparation>map(r -> r)
                .orElseGet(() -> freezeSteps().freeze(candidateSet));
    }

    /** The freeze of a failover that has already begun, and so can no longer be refused without a change. */
    public Freeze freeze(PrimaryFailure failure) {
        return freezeSteps().freeze(CandidateSet.of(failure, latestPositions(failure)));
    }

    /** A failover that is refused before it changes a server is retried soon, and succeeds once the replicas are back. */
    private Optional<Refusal> refusalForLackOfQuorum(PrimaryFailure failure, Map<InstanceKey, String> readFailures) {
        return AcknowledgerQuorum.of(failure, policy).flatMap(quorum -> {
            Map<InstanceKey, ReplicaPosition> positions = latestPositions(failure);
            positions.keySet().removeAll(readFailures.keySet());
            Measurement measurement = new Measurement(positions, readFailures, Map.of(), Set.of());
            return quorum.isOutOfReach(measurement)
                            && failure.designatedSuccessor().isEmpty()
                            && decide(failure, measurement, Positions.CHANGING) instanceof Refusal refusal
                    ? Optional.of(refusal)
                    : Optional.empty();
        });
    }

    /** Leaves the replicas running, so that they fetch the missing commits when the primary returns. */
    private Optional<Refusal> refusalForMissingCommits(PrimaryFailure failure) {
        boolean isForeseeable = !failure.failedMember().isLastCheckValid()
                && (SuspendedGuarantee.appliesTo(failure, policy)
                        || (!policy.durability().isLossless() && failure.areAllReplicasDisconnected()));
        return isForeseeable
                        && preview(failure) instanceof Refusal refusal
                        && refusal.remedy().isPresent()
                ? Optional.of(refusal)
                : Optional.empty();
    }

    /** Such a failover is retried for as long as the transactions are missing, and must not run its hooks each time. */
    private Optional<Refusal> refusalForRequiredGtids(PrimaryFailure failure) {
        return failure.required().isPresent()
                        && failure.areAllReplicasDisconnected()
                        && preview(failure) instanceof Refusal refusal
                        && !(preview(failure.withRequired(Optional.empty())) instanceof Refusal)
                ? Optional.of(refusal)
                : Optional.empty();
    }

    /**
     * The replicas that may be promoted according to their latest probes. If an operator has named a successor, the
     * result also includes the replicas that would be eligible without that request.
     */
    public List<InstanceKey> promotableReplicas(PrimaryFailure failure) {
        CandidateSet candidateSet = CandidateSet.of(failure, latestPositions(failure));
        Eligibility eligibility =
                checkEligibility(failure, candidateSet, Measurement.of(Map.of()), /* isMeasured= */ false);
        return candidateSet.candidates().stream()
                .filter(c -> eligibility.mayBePromoted(c) || !eligibility.hasDisqualifyingDrawback(c))
                .map(Candidate::key)
                .toList();
    }

    /**
     * Whether the new primary can get the transactions that one of the {@link #promotableReplicas} has received. It
     * cannot if the replica's SQL thread has failed with relay logs left to apply, or if the designated successor
     * cannot copy from the replica.
     */
    public boolean canSupplySuccessor(PrimaryFailure failure, ReplicaPosition replica) {
        Map<InstanceKey, ReplicaPosition> positions = latestPositions(failure);
        positions.put(replica.key(), replica);
        List<Candidate> candidates = CandidateSet.of(failure, positions).candidates();
        Optional<Candidate> otherSuccessor = candidates.stream()
                .filter(c -> failure.designatedSuccessor().equals(Optional.of(c.key()))
                        && !c.key().equals(replica.key()))
                .findFirst();
        return candidates.stream()
                .filter(c -> c.key().equals(replica.key()))
                .filter(c -> c.areRelayLogsApplied() || !c.channel().sqlError().isPresent())
                .anyMatch(c -> otherSuccessor
                        .map(successor -> (c.areRelayLogsApplied() || !c.leavesRelayLogsUnapplied())
                                && CatchUp.canBeDonorFor(c, successor, policy))
                        .orElse(true));
    }

    private FreezeSteps freezeSteps() {
        return new FreezeSteps(
                policy.lostServers().repointTimeout(),
                policy.constraints().relayLogPolicy() == RelayLogPolicy.REFUSE,
                policy.durability().isLossless());
    }

    /**
     * The plan for a dry run, with the positions that the {@link Freeze} is expected to read. If all replicas were seen
     * to be disconnected from the primary, their positions count as final.
     */
    public PlanResult preview(PrimaryFailure failure) {
        return decide(
                failure.withHiddenReplicasSilenced(),
                Measurement.of(expectedPositions(failure)),
                failure.areAllReplicasDisconnected() ? Positions.DISCONNECTED : Positions.CHANGING);
    }

    /** After a real failure, the next probe shows whether a backlog gets applied, so that is not assumed. */
    private Map<InstanceKey, ReplicaPosition> expectedPositions(PrimaryFailure failure) {
        Map<InstanceKey, ReplicaPosition> positions = latestPositions(failure);
        boolean isSimulated = failure.reprobedPositions().isEmpty();
        for (Candidate candidate : CandidateSet.of(failure, positions).candidates()) {
            positions.computeIfPresent(
                    candidate.key(), (key, latest) -> freezeSteps().expectedPosition(candidate, latest, isSimulated));
        }
        return positions;
    }

    /** Makes the plan from the positions of the stopped replicas. */
    public PlanResult decide(PrimaryFailure failure, Measurement measurement) {
        return decide(failure, measurement, Positions.FROZEN);
    }

    private PlanResult decide(PrimaryFailure failure, Measurement measurement, Positions positions) {
        CandidateSet candidateSet = CandidateSet.of(failure, measurement.positions());
        Eligibility eligibility = checkEligibility(failure, candidateSet, measurement, /* isMeasured= */ true);
        Optional<Refusal> refusal = refusal(failure, candidateSet, eligibility);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Selection selection = new Selection(failure, candidateSet, eligibility, policy);
        Selection.Winner winner = selection.winner();
        LossJudgement losses =
                new LossJudgement(failure, policy, measurement, candidateSet, selection, winner, positions);
        return losses.refusal()
                .<PlanResult>map(r -> r)
                .orElseGet(() -> plan(failure, candidateSet, measurement, selection, winner, losses));
    }

    /** Why the successor must not be promoted without transactions that the cluster is known to have had; empty if it may. */
    public Optional<Refusal> refusalForKnownLoss(PrimaryFailure failure, InstanceKey successor, String loss) {
        return LossJudgement.refusalForKnownLoss(failure, policy, successor, loss);
    }

    private RecoveryPlan plan(
            PrimaryFailure failure,
            CandidateSet candidateSet,
            Measurement measurement,
            Selection selection,
            Selection.Winner winner,
            LossJudgement losses) {
        Candidate successor = winner.candidate();
        CatchUp catchUp = winner.catchUp();
        // Replicas of a dead co-primary may lack the other co-primary's own writes, so they cannot start at the end of
        // its binary log.
        boolean canStartAtBinlogEnd = !failure.isOtherCoPrimary(successor.key())
                || successor.instance().isReadOnly();
        RepointPlan repointPlan = new RepointPlan(
                new RepointPlan.NewPrimary(successor.instance(), catchUp.reachedProgress(), canStartAtBinlogEnd),
                candidateSet.candidates(),
                unmeasuredReplicas(failure, candidateSet, measurement),
                policy);
        List<Member> attached = failure.topology().replicasOf(successor.key()).stream()
                .filter(SemiSyncCluster::isAcknowledging)
                .toList();
        Optional<SemiSyncRoles> roles =
                FailoverRoles.assign(failure, policy, successor.instance(), repointPlan.moves(), attached);
        PromotionSteps steps = new PromotionSteps(policy, failure, roles);
        return new RecoveryPlan(
                failure.failed(),
                successor.key(),
                new CatchUpSteps(policy).plan(successor, catchUp),
                steps.promotion(successor, catchUp, repointPlan.moves()),
                steps.makeWritable(successor.key()),
                steps.repoint(successor.instance(), repointPlan.moves()),
                new FencingSteps(policy, failure).fence(failure.failed()),
                repointPlan.lostReplicas(),
                selection.lossByReplica(winner),
                losses.unreceived(),
                selection.verdicts(winner),
                candidateSet.recoveryMethodName(),
                roles,
                losses.risk());
    }

    /** The failed primary's transactions that the candidate has or can copy; empty if they are unknown. */
    public Optional<GtidSet> obtainableGtids(PrimaryFailure failure, Measurement measurement, InstanceKey candidate) {
        CandidateSet replicas = CandidateSet.of(failure, measurement.positions());
        return replicas.candidates().stream()
                .filter(replica -> replica.key().equals(candidate))
                .flatMap(successor ->
                        Stream.concat(Stream.of(successor), CatchUp.of(successor, replicas, policy).donors().stream()))
                .filter(Candidate::isProgressFreeOfErrantGtids)
                .flatMap(replica -> replica.copyableGtids().stream())
                .reduce(GtidSet::union);
    }

    /**
     * Whether the successor holds everything that the plan expects.
     *
     * @param measurement the positions from which the plan was made
     * @param successor the successor's position, read after the catch-up
     */
    public Verdict checkComplete(PrimaryFailure failure, Measurement measurement, ReplicaPosition successor) {
        return CompletenessCheck.check(CandidateSet.of(failure, measurement.positions()), successor, policy);
    }

    /** Detaches lost but reachable replicas from the dead primary, so that they do not follow it when it returns. */
    public Plan detach(PrimaryFailure failure, List<InstanceKey> lostReplicas) {
        if (!policy.lostServers().detachesLostReplicas()) {
            return Plan.EMPTY;
        }
        // Detaching discards relay logs, which may be the only copy of a transaction.
        List<Member> detachable = CandidateSet.of(failure, latestPositions(failure)).candidates().stream()
                .filter(replica -> lostReplicas.contains(replica.key()))
                .filter(replica -> replica.areRelayLogsApplied()
                        || (replica.canApplyRelayLogs() && replica.blockage().isEmpty()))
                .map(Candidate::member)
                .toList();
        return new PromotionSteps(policy, failure).detach(detachable);
    }

    /** Ranks the failed primary's replicas that match the filter, as {@link #preview} does. */
    Selection selection(PrimaryFailure failure, Predicate<InstanceKey> filter) {
        return selection(failure, filter, expectedPositions(failure));
    }

    /** Ranks the replicas by their latest probes, for an operation that has no {@link Freeze}. */
    Selection selectionWithoutFreeze(PrimaryFailure failure, Predicate<InstanceKey> filter) {
        return selection(failure, filter, latestPositions(failure));
    }

    private Selection selection(
            PrimaryFailure failure, Predicate<InstanceKey> filter, Map<InstanceKey, ReplicaPosition> positions) {
        positions.keySet().removeIf(filter.negate());
        CandidateSet candidateSet = CandidateSet.of(failure, positions);
        return new Selection(
                failure,
                candidateSet,
                checkEligibility(failure, candidateSet, Measurement.of(positions), /* isMeasured= */ true),
                policy);
    }

    private Eligibility checkEligibility(
            PrimaryFailure failure, CandidateSet candidateSet, Measurement measurement, boolean isMeasured) {
        if (candidateSet.isEmpty()) {
            return Eligibility.NONE;
        }
        EligibilityRules rules = new EligibilityRules(failure, candidateSet, policy);
        Map<InstanceKey, List<Objection>> objections = new HashMap<>();
        for (Candidate candidate : candidateSet.candidates()) {
            List<Objection> candidateObjections = new ArrayList<>(
                    isMeasured ? rules.objections(candidate) : rules.objectionsKnownInAdvance(candidate));
            if (candidate.gtidPositioning().isEmpty() && !candidateSet.areComparedByCoordinates()) {
                candidateObjections.add(Objection.overridable("it does not use GTIDs, while other replicas do"));
            }
            if (candidateSet.isIncomparable(candidate)) {
                candidateObjections.add(Objection.overridable("it read the binary log of "
                        + candidate
                                .binlogCoordinatesSource()
                                .map(InstanceKey::toString)
                                .orElse("an unknown source")
                        + ", so its position cannot be compared with those of the other replicas"));
            }
            String exclusionReason = measurement.excludedCandidates().get(candidate.key());
            if (exclusionReason != null) {
                candidateObjections.add(Objection.forbidden(exclusionReason));
            }
            String stallDescription = measurement.stalledCandidates().get(candidate.key());
            if (stallDescription != null) {
                candidateObjections.add(new Objection(stallDescription, Drawback.STALLED));
            }
            if (measurement.connectingReplicas().contains(candidate.key())) {
                candidateObjections.add(Objection.forbidden("its I/O thread cannot be stopped yet"));
            }
            objections.put(candidate.key(), candidateObjections);
        }
        return new Eligibility(objections, failure.designatedSuccessor());
    }

    private static Optional<Refusal> refusal(
            PrimaryFailure failure, CandidateSet candidateSet, Eligibility eligibility) {
        List<CandidateVerdict> verdicts = eligibility.verdicts();
        if (failure.writableOtherCoPrimary().isPresent()) {
            InstanceKey otherCoPrimary = failure.writableOtherCoPrimary().get();
            return Optional.of(Refusal.of(
                    otherCoPrimary
                            + ", the other co-primary, is writable, and promoting a replica would leave two writable servers; run"
                            + " set-read-only on it first, or promote it",
                    verdicts));
        }
        if (candidateSet.isEmpty()) {
            return Optional.of(Refusal.of("no replica of " + failure.failed() + " is reachable", verdicts));
        }
        if (candidateSet.candidates().stream().anyMatch(eligibility::mayBePromoted)) {
            return Optional.empty();
        }
        List<String> reasons = new ArrayList<>();
        failure.designatedSuccessor()
                .ifPresentOrElse(
                        designated -> reasons.add(eligibility.describeRejection(
                                designated,
                                failure.isDesignatedByCoPrimaryRule() ? "is the other co-primary" : "was requested")),
                        () -> reasons.add("no replica of " + failure.failed() + " may be promoted"));
        verdicts.forEach(v -> reasons.add(v.describe()));
        return Optional.of(new Refusal(reasons, verdicts));
    }

    static Map<InstanceKey, ReplicaPosition> latestPositions(PrimaryFailure failure) {
        Map<InstanceKey, ReplicaPosition> positions = new HashMap<>();
        for (Member member : OrphanedReplicas.reachable(failure.topology(), failure.failed())) {
            member.instance().ifPresent(i -> positions.put(member.key(), failure.latestPosition(i)));
        }
        return positions;
    }

    private static Map<InstanceKey, String> unmeasuredReplicas(
            PrimaryFailure failure, CandidateSet candidateSet, Measurement measurement) {
        List<Member> orphanedReplicas =
                new ArrayList<>(OrphanedReplicas.unreachable(failure.topology(), failure.failed()));
        orphanedReplicas.addAll(OrphanedReplicas.reachable(failure.topology(), failure.failed()));
        Map<InstanceKey, String> unmeasuredReplicas = new HashMap<>();
        orphanedReplicas.forEach(member -> unmeasuredReplicas.put(
                member.key(), measurement.failures().getOrDefault(member.key(), "it is unreachable")));
        candidateSet.candidates().forEach(c -> unmeasuredReplicas.remove(c.key()));
        return unmeasuredReplicas;
    }
}
