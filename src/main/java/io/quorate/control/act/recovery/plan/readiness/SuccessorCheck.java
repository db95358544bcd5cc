package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.base.text.Plurals;
import io.quorate.base.text.ShellWord;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.control.act.recovery.plan.failover.InFlightRisk;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.failover.SuspendedGuarantee;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks whether a replica can be promoted if a primary fails ({@link Gate#SUCCESSOR}). For a simulated failure, the
 * check passes only if the failover would succeed regardless of which replica received the last transactions.
 */
final class SuccessorCheck {

    private SuccessorCheck() {}

    static Check passed(RecoveryPlan plan) {
        return Check.pass(Gate.SUCCESSOR, plan.successor() + " is eligible", "");
    }

    static Check forSimulatedFailure(
            RecoveryPlan plan, InFlightRisk inFlightRisk, Topology topology, RecoveryPolicy policy) {
        String refusal =
                "the failover is refused if only " + ReadinessWarnings.joinWithOr(inFlightRisk.unusableDonors())
                        + " received the last commit, because no candidate can copy it from there";
        if (inFlightRisk.canBlockFailover()) {
            return Check.fail(
                    Gate.SUCCESSOR, refusal, "", "quorate-client disable-semi-sync-replica on each of these replicas");
        }
        if (policy.constraints().refusesKnownLoss()
                && !inFlightRisk.unusableDonors().isEmpty()) {
            return Check.fail(
                    Gate.SUCCESSOR,
                    refusal,
                    "FailMasterPromotionOnKnownLoss",
                    "relocate these replicas below another replica");
        }
        if (plan.semiSyncRoles()
                .map(roles -> roles.chosen().size() < roles.count())
                .orElseGet(() -> wouldBlockCommits(plan, topology))) {
            return Check.fail(
                    Gate.SUCCESSOR,
                    plan.successor()
                            + " would be promoted but could not commit: too few semi-sync replicas would follow it",
                    "",
                    plan.semiSyncRoles().isPresent()
                            ? "add a replica, or: quorate-client policy " + ShellWord.of(topology.name())
                                    + " set onTooFewReplicas=continue"
                            : "add a semi-sync replica, or: quorate-client disable-semi-sync-master "
                                    + ShellWord.of(plan.successor()));
        }
        return passed(plan);
    }

    private static boolean wouldBlockCommits(RecoveryPlan plan, Topology topology) {
        SemiSync successorSemiSync =
                topology.instance(plan.successor()).map(Instance::semiSync).orElse(SemiSync.NONE);
        long acknowledgingCount = Stream.concat(
                        plan.repointing().servers().stream().flatMap(key -> topology.member(key).stream()),
                        topology.replicasOf(plan.successor()).stream())
                .filter(Member::isLastCheckValid)
                .flatMap(member -> member.instance().stream())
                .filter(replica -> replica.semiSync().replicaEnabled()
                        || plan.repointing()
                                .steps()
                                .contains(new Step.SetSemiSync(replica.key(), Step.SetSemiSync.Side.REPLICA, true)))
                .flatMap(replica -> replica.channel().stream())
                .filter(channel -> !channel.isStoppedByOperator())
                .count();
        return !SemiSyncVerdict.asPrimary(
                        successorSemiSync.priority() > 0 ? successorSemiSync.withSourceEnabled() : successorSemiSync,
                        acknowledgingCount)
                .canCommit();
    }

    static Check refused(Refusal refusal, PrimaryFailure failure, RecoveryPolicy policy) {
        String reason = refusal.reasons().get(0);
        List<CandidateVerdict> verdicts = refusal.verdicts();
        if (refusal.remedy().isPresent()) {
            boolean isSimulated = failure.reprobedPositions().isEmpty();
            String precaution = SuspendedGuarantee.appliesTo(failure, policy)
                    ? "restore lossless semi-sync; quorate-client status shows what is missing"
                    : !policy.durability().isLossless()
                            ? "repair the replication of the replicas that may be promoted"
                            : "bring these replicas back, or wait until Quorate has replaced them; monitor every semi-sync client";
            return Check.fail(
                    Gate.SUCCESSOR,
                    isSimulated ? "the failover would be refused, because " + reason : reason,
                    DurabilityKeys.DURABILITY.name(),
                    isSimulated ? precaution : refusal.remedy().get());
        }
        // A replica is eligible, and the failover is refused only because transactions would be lost.
        if (verdicts.stream().anyMatch(CandidateVerdict::isChosen)) {
            return policy.constraints().refusesKnownLoss()
                    ? Check.fail(
                            Gate.SUCCESSOR,
                            reason,
                            "FailMasterPromotionOnKnownLoss",
                            "bring " + failure.failed() + " back, or accept the loss: quorate-client policy "
                                    + ShellWord.of(failure.topology().name()) + " set refuseKnownLoss=false")
                    : Check.fail(Gate.SUCCESSOR, reason, "", "");
        }
        if (failure.designatedSuccessor().isEmpty()
                && verdicts.stream().anyMatch(CandidateVerdict::lacksOnlyPrivileges)) {
            return Check.notReached(Gate.SUCCESSOR, "only missing privileges prevent a promotion");
        }
        return Check.fail(
                Gate.SUCCESSOR,
                reason + describeObjections(verdicts),
                "",
                verdicts.isEmpty()
                        ? "make sure that a replica is reachable and replicating"
                        : "make one of the replicas eligible by fixing the problems listed for it");
    }

    /** The objections against each replica. With more than three replicas, only those against the first replica. */
    private static String describeObjections(List<CandidateVerdict> verdicts) {
        List<String> objections = verdicts.stream()
                .limit(verdicts.size() <= 3 ? 3 : 1)
                .map(verdict -> verdict.key() + ": " + String.join(", ", verdict.reasons()))
                .toList();
        String remainderText = verdicts.size() > 3 ? "; and " + Plurals.of(verdicts.size() - 1, "other") : "";
        return objections.isEmpty() ? "" : " (" + String.join("; ", objections) + remainderText + ")";
    }
}
