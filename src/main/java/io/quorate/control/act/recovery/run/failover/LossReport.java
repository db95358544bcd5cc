package io.quorate.control.act.recovery.run.failover;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.recovery.plan.CommitRisk;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.failover.RestartedReplicas;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.LostCommits.Certainty;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Collects the reasons why a successor may lack acknowledged commits. Each makes the recovery unsuccessful, and
 * enters its {@link FailoverCost}. {@link LostCommits} keeps them for a leader that resumes the promotion.
 */
final class LossReport {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final RecoveryContext context;
    private final PrimaryFailure failure;
    private final RecoveryPlan plan;
    private final InstanceKey successor;
    private final List<CommitRisk> risks = new ArrayList<>();

    LossReport(RecoveryContext context, PrimaryFailure failure, ChosenCandidate candidate) {
        this.context = context;
        this.failure = failure;
        this.plan = candidate.plan;
        this.successor = plan.successor();
        plan.acceptedRisk().ifPresent(risks::add);
        add(Certainty.KNOWN, describeMissingCommits());
        add(Certainty.POSSIBLE, RestartedReplicas.of(failure).failures());
        add(Certainty.KNOWN, candidate.lossDescription.stream().toList());
        add(Certainty.KNOWN, candidate.restartLoss.stream().toList());
        if (candidate.isInherited) {
            addInherited();
        }
    }

    void add(Certainty certainty, List<String> descriptions) {
        descriptions.forEach(description -> risks.add(new CommitRisk(certainty, description)));
    }

    /** A semi-sync primary that came back too late may have got acknowledgements from a replica that was not stopped. */
    void addCommitsAfterReturn(Measurement measurement, Optional<GtidSet> successorsGtids) {
        Predicate<Member> wasStopped = replica -> replica.key().equals(successor)
                || (measurement.positions().containsKey(replica.key())
                        && !measurement.connectingReplicas().contains(replica.key()));
        boolean hadAcknowledger = failure.topology().replicasOf(failure.failed()).stream()
                .anyMatch(replica -> !wasStopped.test(replica)
                        && SemiSyncCluster.semiSync(replica).mayAcknowledge());
        if (!hadAcknowledger || failure.neededAcknowledgementFrom(context.policy(), wasStopped)) {
            return;
        }
        boolean hasNothingMore = context.probes()
                .probe(failure.failed(), PROBE_TIMEOUT)
                .flatMap(Instance::executedGtids)
                .flatMap(executed -> successorsGtids.map(
                        held -> UnreplicatedTransactions.of(executed, held).isEmpty()))
                .orElse(false);
        if (!hasNothingMore) {
            risks.add(
                    new CommitRisk(
                            Certainty.POSSIBLE,
                            failure.failed() + " came back while a semi-sync replica could not be stopped, so "
                                    + successor
                                    + " may lack acknowledged commits. Compare the servers' GTIDs before rebuilding the old primary"));
        }
    }

    /** A semi-sync replica that was planned to follow the successor, and could not, may have acknowledged further commits. */
    void addCommitsOfUnstoppedReplicas(Measurement measurement, Set<InstanceKey> lostReplicas) {
        measurement.connectingReplicas().stream()
                .filter(key ->
                        lostReplicas.contains(key) && !plan.lostReplicas().containsKey(key))
                .filter(key -> failure.topology()
                        .member(key)
                        .filter(replica -> SemiSyncCluster.semiSync(replica).mayAcknowledge())
                        .isPresent())
                .forEach(key -> risks.add(new CommitRisk(
                        Certainty.POSSIBLE,
                        key + " could not be stopped in time, and may have acknowledged commits that " + successor
                                + " lacks. Compare the servers' GTIDs before rebuilding it")));
    }

    /** Adds what an interrupted recovery has stored. A resumed promotion can no longer compare the servers. */
    private void addInherited() {
        RecoveryHistory history = context.state().recoveries();
        context.records()
                .of(successor)
                .get(LostCommits.class)
                .filter(loss -> history.recovery(context.request().uid()).stream()
                        .flatMap(recovery -> history.attemptsUpTo(recovery).stream())
                        .anyMatch(attempt -> attempt.uid().equals(loss.recoveryUid())))
                .ifPresent(loss -> risks.add(new CommitRisk(
                        loss.certainty(),
                        successor + " may lack commits of " + failure.failed()
                                + "; see the steps of the interrupted recovery " + loss.recoveryUid())));
    }

    /** Whether no acknowledged commit can be missing. A replica that was not stopped may yet acknowledge one. */
    boolean rulesOutLoss(Measurement measurement) {
        return risks.isEmpty()
                && failure.topology().replicasOf(failure.failed()).stream()
                        .filter(replica -> !replica.key().equals(successor)
                                && SemiSyncCluster.semiSync(replica).mayAcknowledge())
                        .filter(replica -> !failure.isSilencedAndAccountedFor(replica))
                        .noneMatch(replica -> measurement.failures().containsKey(replica.key())
                                || measurement.connectingReplicas().contains(replica.key())
                                || !(replica.isLastCheckValid()
                                        || measurement.positions().containsKey(replica.key())));
    }

    boolean hasKnownLoss() {
        return risks.stream().anyMatch(risk -> risk.certainty() == Certainty.KNOWN);
    }

    List<String> descriptions() {
        return risks.stream().map(CommitRisk::description).toList();
    }

    /** Stores the tag, if there is a risk, and waits for the commit. */
    Verdict commit() {
        Optional<LostCommits> loss = risks.stream()
                .map(CommitRisk::certainty)
                .max(Comparator.naturalOrder())
                .map(certainty -> new LostCommits(certainty, context.request().uid()));
        if (loss.isEmpty() || loss.equals(context.records().of(successor).get(LostCommits.class))) {
            return Verdict.allowed();
        }
        return context.tasks()
                .await(context.records().put(successor, loss.get()))
                .withReason(reason -> "the loss of commits is not recorded: " + reason);
    }

    /**
     * Describes transactions that the successor lacks. Empty if none are known, or if semi-sync guarantees
     * that no client saw them commit.
     */
    private List<String> describeMissingCommits() {
        List<InstanceKey> restartedReplicas = RestartedReplicas.of(failure).replicaKeys();
        Predicate<Member> isReachableAndIntact = replica -> replica.isLastCheckValid()
                && !plan.lostReplicas().containsKey(replica.key())
                && !plan.replicasAhead().contains(replica.key())
                && !restartedReplicas.contains(replica.key());
        if (failure.neededAcknowledgementFrom(context.policy(), isReachableAndIntact)) {
            return List.of();
        }
        if (plan.replicasAhead().equals(List.of(successor))) {
            return List.of(successor + " is promoted without the transactions in its relay logs. Save them from "
                    + failure.failed() + " before rebuilding that server");
        }
        if (plan.leavesTransactionsBehind()) {
            return List.of(successor + " is promoted but lacks transactions that only " + plan.replicasAhead()
                    + " received. Save them from the relay logs or tables there before repointing or restarting"
                    + " those replicas");
        }
        boolean hasUnreachableReplica = failure.topology().replicasOf(failure.failed()).stream()
                .anyMatch(replica -> !replica.isLastCheckValid());
        // The planner of a lossless cluster has judged whether these transactions were acknowledged.
        if (plan.loss().isEmpty()
                || plan.acceptedRisk().isPresent()
                || AcknowledgerQuorum.of(failure, context.policy()).isPresent()) {
            return List.of();
        }
        if (!hasUnreachableReplica) {
            return List.of(successor + " is promoted but lacks transactions that only " + failure.failed()
                    + " holds. Save them from there"
                    + " before rebuilding that server");
        }
        return List.of(successor + " is promoted but lacks transactions that an unreachable replica may hold: "
                + plan.loss().get().transactions() + ". Save them from there or from " + failure.failed()
                + " before rebuilding those servers");
    }
}
