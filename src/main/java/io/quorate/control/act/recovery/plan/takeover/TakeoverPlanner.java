package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.AccountCheck;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.control.act.recovery.plan.failover.TakeoverCandidates;
import io.quorate.model.ClusterScope;
import io.quorate.model.CommitStall;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Plans takeovers in two calls. {@link #choose} selects the target, so that the caller can query the primary and the
 * target. {@link #plan} then makes the plan or lists all obstacles.
 *
 * <p>Pure: the same arguments give the same result.
 */
public final class TakeoverPlanner {

    private final TakeoverPolicy policy;

    public TakeoverPlanner(TakeoverPolicy policy) {
        this.policy = policy;
    }

    /** On a full disk, creating a replication channel hangs, and then blocks every probe of the server. */
    public static Optional<Refusal> lackOfSpace(Instance primary) {
        return primary.impairments()
                .commitStall()
                .filter(CommitStall::suggestsFullDisk)
                .map(stall -> new Refusal(
                        RefusalCode.WRONG_STATE,
                        primary.key() + " may lack the disk space to become a replica: " + stall.describe(),
                        "free disk space, or use force-master-failover"));
    }

    /** The cluster's only primary; a refusal if there is none, or more than one. */
    public static Checked<Member> primaryOf(Topology topology) {
        List<Member> primaries = topology.roots();
        if (primaries.size() == 1) {
            return Checked.of(primaries.get(0));
        }
        String primaryNames = primaries.stream().map(m -> m.key().toString()).collect(Collectors.joining(", "));
        return Checked.refused(new Refusal(
                        RefusalCode.WRONG_STATE,
                        "Cannot deduce the master of cluster " + topology.name() + ": found " + primaries.size()
                                + " masters" + (primaries.isEmpty() ? "" : ": " + primaryNames),
                        "a takeover requires a cluster with exactly one primary")
                .because(Cause.NO_SINGLE_PRIMARY.of(topology.name())));
    }

    /** Selects the target that is to replace the primary. */
    public Checked<TakeoverPair> choose(TakeoverRequest request, Topology topology) {
        return primaryOf(topology)
                .check(TakeoverPlanner::refuseIfUnreachable)
                .check(primary -> refuseIfGroupMember(primary, topology))
                .then(primary -> chooseTarget(request, topology, primary.key())
                        .map(targetChoice -> new TakeoverPair(
                                primary,
                                topology.member(targetChoice.key()).orElseThrow(),
                                List.of(targetChoice.reason()))));
    }

    /**
     * Refuses if the primary belongs to a Group Replication group with other reachable members. Such a group elects its
     * own primary and makes it writable.
     */
    public static Optional<Refusal> refuseIfGroupMember(Member primary, Topology topology) {
        return primary.instance()
                .flatMap(Instance::group)
                .flatMap(group -> group.members().stream()
                        .filter(otherMember -> topology.member(otherMember)
                                .filter(Member::isLastCheckValid)
                                .isPresent())
                        .findFirst())
                .map(otherMember -> new Refusal(
                        RefusalCode.GROUP_MEMBER,
                        primary.key() + " is in a replication group with " + otherMember
                                + ", and the group elects its own primary",
                        "call group_replication_set_as_primary on a member to change the primary"));
    }

    private static Optional<Refusal> refuseIfUnreachable(Member primary) {
        return primary.isLastCheckValid() && primary.instance().isPresent()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.UNREACHABLE,
                        primary.key() + " is unreachable: a planned takeover needs a running primary",
                        "recover it, or use force-master-failover"));
    }

    private record TargetChoice(InstanceKey key, String reason) {}

    private Checked<TargetChoice> chooseTarget(TakeoverRequest request, Topology topology, InstanceKey primary) {
        List<InstanceKey> replicas =
                topology.replicasOf(primary).stream().map(Member::key).toList();
        if (replicas.isEmpty()) {
            return Checked.refused(Refusal.of(RefusalCode.NO_SUITABLE_SERVER, "Master " + primary + " has no replicas")
                    .because(Cause.PRIMARY_WITHOUT_REPLICAS.of(primary)));
        }
        Checked<TargetChoice> targetChoice;
        if (request.designatedTarget().isPresent()) {
            targetChoice = chooseDesignated(request.designatedTarget().get(), primary, replicas);
        } else if (replicas.size() == 1) {
            targetChoice = chooseOnlyReplica(topology.replicasOf(primary).get(0));
        } else if (request.mayChooseTarget()) {
            targetChoice = chooseBest(topology, primary);
        } else {
            targetChoice = Checked.refused(new Refusal(
                    RefusalCode.BAD_ARGUMENT,
                    "GracefulMasterTakeover: target instance not indicated, auto=false, and master " + primary + " has "
                            + replicas.size() + " replicas",
                    "name one of " + replicas + ", or use graceful-master-takeover-auto"));
        }
        return targetChoice.check(selection -> topology.member(selection.key())
                .filter(m -> !m.isLastCheckValid())
                .map(m -> new Refusal(
                        RefusalCode.UNREACHABLE,
                        m.key() + " is unreachable",
                        "check that server, or choose another target")));
    }

    private static Checked<TargetChoice> chooseOnlyReplica(Member replica) {
        return replica.instance().filter(ClusterScope::isMultiSource).isEmpty()
                ? Checked.of(new TargetChoice(replica.key(), replica.key() + " is the only replica"))
                : Checked.refused(new Refusal(
                        RefusalCode.NO_SUITABLE_SERVER,
                        "the only replica, " + replica.key() + ", also replicates from other sources",
                        "name it as the target if it should become the primary"));
    }

    private static Checked<TargetChoice> chooseDesignated(
            InstanceKey requested, InstanceKey primary, List<InstanceKey> replicas) {
        if (requested.equals(primary)) {
            return Checked.refused(new Refusal(
                            RefusalCode.BAD_ARGUMENT, requested + " is already the primary", "name one of " + replicas)
                    .because(Cause.TARGET_NOT_DIRECT_REPLICA.of(requested)));
        }
        return replicas.contains(requested)
                ? Checked.of(new TargetChoice(requested, "an operator requested " + requested))
                : Checked.refused(new Refusal(
                        RefusalCode.BAD_ARGUMENT,
                        requested + " must be directly replicating from the master " + primary + ", whose replicas are "
                                + replicas,
                        "relocate it below " + primary + " first, or name one of them"));
    }

    private Checked<TargetChoice> chooseBest(Topology topology, InstanceKey primary) {
        TakeoverCandidates candidates = new TakeoverCandidates(topology, primary, policy.recovery());
        return candidates
                .bestCandidate()
                .map(key ->
                        Checked.of(new TargetChoice(key, key + " is the best replica by promotion rule and location")))
                .orElseGet(() -> Checked.refused(new Refusal(
                                RefusalCode.NO_SUITABLE_SERVER,
                                "no replica of " + primary + " may be promoted: "
                                        + candidates.ineligibleVerdicts().stream()
                                                .map(CandidateVerdict::describe)
                                                .collect(Collectors.joining("; ")),
                                "name a target explicitly to override the optional checks")
                        .because(Cause.NO_TAKEOVER_CANDIDATE.of(primary))));
    }

    /** Makes the plan from probes taken after the target was chosen. */
    public TakeoverResult plan(TakeoverPair pair, TakeoverRequest request, TakeoverProbe takeoverProbe) {
        PreFlight preFlight = new PreFlight(pair, request, takeoverProbe, policy);
        Optional<SemiSyncRoles> roles = TakeoverRoles.assign(
                pair, request, takeoverProbe, policy.recovery().durability());
        SiblingMoves siblingMoves = new SiblingMoves(
                pair, new PlanContext(takeoverProbe.topology(), policy.operations(), takeoverProbe.now()), roles);
        List<Refusal> obstacles = new ArrayList<>(preFlight.obstacles());
        obstacles.addAll(siblingMoves.obstacles());
        PrimaryRoleHandover roleHandover = new PrimaryRoleHandover(
                pair,
                request,
                takeoverProbe,
                policy,
                siblingMoves.replicasLeftBehind().keySet(),
                roles);
        obstacles.addAll(roleHandover.obstacles());
        obstacles.addAll(AccountCheck.checkReplicas(
                takeoverProbe.topology(),
                pair.primary().key(),
                siblingMoves.replicasLeftBehind().keySet()));
        if (!obstacles.isEmpty()) {
            return new TakeoverResult.Obstacles(obstacles);
        }
        List<String> notes = new ArrayList<>(pair.reasons());
        List<String> risks = new ArrayList<>(preFlight.notes());
        risks.addAll(roleHandover.notes());
        notes.addAll(risks);
        return new TakeoverPlan(
                pair,
                request,
                new TakeoverSteps(pair, policy, roleHandover),
                siblingMoves.movesBeforeSwitch(),
                siblingMoves.replicasMovedBeforeSwitch(),
                TakeoverSteps.withStoppableStarts(siblingMoves.movesAfterSwitch(), pair.newPrimary()),
                siblingMoves.pausedReplicas(),
                siblingMoves.replicasLeftBehind(),
                notes,
                siblingMoves.prediction().withRisks(risks));
    }
}
