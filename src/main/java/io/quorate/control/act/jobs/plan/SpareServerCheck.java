package io.quorate.control.act.jobs.plan;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.recovery.plan.failover.TakeoverCandidates;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.health.Answer;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import io.quorate.model.jobs.JobStep;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides whether a cluster can still fail over and commit while one of its servers is down.
 *
 * @param unavailable other servers that do not count, whatever their last probe shows
 */
public record SpareServerCheck(ClusterSnapshot cluster, InstanceKey server, Set<InstanceKey> unavailable) {

    /** What a cluster without a spare replica gives up while the server is down. A preview names it. */
    public enum Risk {
        NO_FAILOVER("withoutFailover", "no failover is possible"),
        FEWER_ACKNOWLEDGEMENTS(
                "withFewerAcknowledgements",
                "commits lack the declared acknowledgements, as onTooFewReplicas=continue allows, and are lost if the"
                        + " primary fails");

        /** The name of the step's argument that accepts the risk. It is stored, so it must not change. */
        public final String argument;

        public final String effect;

        Risk(String argument, String effect) {
            this.argument = argument;
            this.effect = effect;
        }

        public boolean isAcceptedBy(JobStep step) {
            return step.argument(argument).isPresent();
        }
    }

    /** The risks that the cluster's layout makes unavoidable, and that its policy permits. */
    public Set<Risk> unavoidableRisks() {
        Set<Risk> risks = EnumSet.noneOf(Risk.class);
        if (otherReplicas().allMatch(this::isInService)) {
            if (isLastCandidate()) {
                risks.add(Risk.NO_FAILOVER);
            }
            shortfall().filter(verdict -> mayDegrade()).ifPresent(verdict -> {
                risks.add(Risk.FEWER_ACKNOWLEDGEMENTS);
                // Without any acknowledgement, a failover cannot rule out a loss.
                if (verdict.availableCount() == 0 && durability().isLossless()) {
                    risks.add(Risk.NO_FAILOVER);
                }
            });
        }
        return risks;
    }

    /** Whether the step may take the server out of service. */
    public Verdict check(JobStep step) {
        if (cluster.topology().roots().stream().anyMatch(root -> root.key().equals(server))) {
            return Verdict.refused(server + " is the primary");
        }
        Member primary = cluster.primary();
        if (!primary.isLastCheckValid() || primary.instance().isEmpty() || unavailable.contains(primary.key())) {
            return Verdict.unknown("the primary " + primary.key() + " does not answer");
        }
        if (isLastCandidate() && !Risk.NO_FAILOVER.isAcceptedBy(step)) {
            return Verdict.refused(server + " is the last replica that a failover could promote; return the other"
                    + " replicas to service, or add a replica");
        }
        SemiSyncVerdict shortfall = shortfall().orElse(null);
        if (shortfall != null && !mayDegradeIn(step)) {
            return Verdict.refused("commits need " + Plurals.of(shortfall.neededCount(), "acknowledging replica")
                    + ", and without " + server + " there would be " + shortfall.availableCount() + "; " + remedy());
        }
        return Verdict.allowed();
    }

    /** Whether the preview has named the loss of acknowledgements, and the policy still permits it. */
    public boolean mayDegradeIn(JobStep step) {
        return Risk.FEWER_ACKNOWLEDGEMENTS.isAcceptedBy(step) && mayDegrade();
    }

    private boolean mayDegrade() {
        return durability().isLossless() && !durability().blocksWrites();
    }

    private boolean isLastCandidate() {
        TakeoverCandidates rules = new TakeoverCandidates(
                cluster.topology(), cluster.primary().key(), cluster.policy().recovery());
        boolean isCandidate = rules.allowsAutomaticPromotion(server)
                && cluster.topology()
                        .member(server)
                        .filter(replica -> replica.isLastCheckValid() && replica.isReplicating())
                        .isPresent();
        boolean hasSpare = otherReplicas()
                .filter(other -> rules.allowsAutomaticPromotion(other.key()))
                .anyMatch(this::isInService);
        return isCandidate && !hasSpare;
    }

    /** Empty if commits do not depend on the server. */
    private Optional<SemiSyncVerdict> shortfall() {
        Set<InstanceKey> absent = new TreeSet<>(unavailable);
        absent.add(server);
        return cluster.primary()
                .instance()
                .map(primary -> new SemiSyncCluster(cluster.topology(), primary, durability()))
                .filter(semiSync ->
                        semiSync.acknowledging().stream().map(Member::key).anyMatch(server::equals))
                .map(semiSync -> SemiSyncVerdict.forPlannedAbsence(absent, semiSync))
                .filter(verdict -> !verdict.canCommit());
    }

    private String remedy() {
        if (!durability().isLossless()) {
            return "enable semi-sync on another replica, or run disable-semi-sync-source on "
                    + cluster.primary().key();
        }
        return "return the other replicas to service, or add a replica"
                + (durability().blocksWrites() ? "; or set onTooFewReplicas=continue, and start a new job" : "");
    }

    private Stream<Member> otherReplicas() {
        return cluster.topology().replicasOf(cluster.primary().key()).stream()
                .filter(replica -> !replica.key().equals(server));
    }

    private boolean isInService(Member replica) {
        return !unavailable.contains(replica.key())
                && ServerVerdict.of(replica, cluster.topology(), cluster.now()).answer(Use.READS) == Answer.YES;
    }

    private DurabilityPolicy durability() {
        return cluster.policy().recovery().durability();
    }
}
