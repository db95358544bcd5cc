package io.quorate.control.act.jobs.plan;

import io.quorate.control.act.jobs.plan.rolling.RollingSteps;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.failover.TakeoverCandidates;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPair;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlanner;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.plan.takeover.TakeoverProbe;
import io.quorate.control.act.recovery.plan.takeover.TakeoverRequest;
import io.quorate.control.act.recovery.plan.takeover.TakeoverResult;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import io.quorate.model.jobs.JobStep;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses and checks the target of a job's takeover by the rules of a takeover. */
public final class TakeoverTargets {

    private final ClusterSnapshot cluster;
    private final TakeoverCandidates candidates;

    public TakeoverTargets(ClusterSnapshot cluster) {
        this.cluster = cluster;
        this.candidates = new TakeoverCandidates(
                cluster.topology(), cluster.primary().key(), cluster.policy().recovery());
    }

    /**
     * A takeover accepts an older old primary only if it leaves that server's replication stopped. So no server ever
     * replicates from a newer one, and {@code LowerReplicaVersionAllowed} is not needed.
     */
    public static TakeoverRequest requestOf(JobStep step) {
        boolean startsOldPrimary = !step.type().equals(RollingSteps.TAKEOVER_BY_NEWER);
        return new TakeoverRequest(Optional.of(step.server()), /* mayChooseTarget= */ false, startsOldPrimary);
    }

    /** Why the step's takeover would be refused, as far as the last probes show. */
    public List<String> refusals(JobStep step) {
        TakeoverPlanner planner = new TakeoverPlanner(new TakeoverPolicy(
                cluster.policy().recovery(),
                OperationPolicy.of(cluster.policy().values()),
                TakeoverPolicy.DEFAULT.maxWriteOutage()));
        TakeoverProbe probe = new TakeoverProbe(
                cluster.topology(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                TakeoverProbe.ChannelPortability.PORTABLE,
                cluster.now());
        Checked<TakeoverPair> pair = planner.choose(requestOf(step), cluster.topology());
        List<Refusal> refusals = pair.value()
                .map(chosen -> planner.plan(chosen, requestOf(step), probe)
                        .fold(plan -> List.<Refusal>of(), TakeoverResult.Obstacles::refusals))
                .orElseGet(() -> pair.refusal().stream().toList());
        return refusals.stream().map(Refusal::message).toList();
    }

    /** Why the primary could not take over again after it has handed over its role. */
    public List<String> obstaclesToReturn() {
        InstanceKey primary = cluster.primary().key();
        return ServerVerdict.of(cluster.primary(), cluster.topology(), cluster.now())
                .withIgnoredHosts(OperationPolicy.of(cluster.policy().values()).isExcludedFromPromotion())
                .obstacles(Use.TAKEOVER)
                .stream()
                .map(reason -> "the primary " + primary + " could not take over again: " + reason.text() + "; "
                        + (reason.condition().remedy().isEmpty()
                                ? "change that first"
                                : reason.condition().remedy()))
                .toList();
    }

    public Optional<InstanceKey> best(Predicate<Member> isAllowed) {
        return candidates.bestCandidate(isAllowed.and(Member::isLastCheckValid));
    }

    /** Why {@link #best} finds no replica. */
    String describeObjections(Predicate<Member> isAllowed) {
        String objections = cluster.topology().replicasOf(cluster.primary().key()).stream()
                .filter(isAllowed)
                .map(replica -> candidates.ineligibleVerdicts().stream()
                        .filter(verdict -> verdict.key().equals(replica.key()))
                        .map(CandidateVerdict::describe)
                        .findFirst()
                        .orElse(replica.key() + " is unreachable or does not replicate"))
                .collect(Collectors.joining("; "));
        return objections.isEmpty() ? "there is no such direct replica" : objections;
    }
}
