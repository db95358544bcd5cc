package io.quorate.jobs.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.recovery.plan.CandidateVerdict;
import io.quorate.recovery.plan.failover.TakeoverCandidates;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the target of a job's takeover by the rules of a takeover, among the replicas that the job allows. */
final class TakeoverTargets {

    private final ClusterSnapshot cluster;
    private final TakeoverCandidates candidates;

    TakeoverTargets(ClusterSnapshot cluster) {
        this.cluster = cluster;
        this.candidates = new TakeoverCandidates(
                cluster.topology(), cluster.primary().key(), cluster.policy().recovery());
    }

    Optional<InstanceKey> best(Predicate<Member> isAllowed) {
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
