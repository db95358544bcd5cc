package io.quorate.control.act.recovery.plan.failover;

import io.quorate.base.text.ShellWord;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.CommitRisk;
import io.quorate.control.act.recovery.plan.KnownLossPolicy;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.Refusal;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits.Certainty;
import io.quorate.model.RecoveryRecord.Loss;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What promoting the winner of a {@link Selection} would lose, and whether the failover may accept that. Pure. */
final class LossJudgement {

    /** How final the replicas' positions are. */
    enum Positions {
        /** The replicas may still receive transactions, so none is known to be lost. */
        CHANGING,
        DISCONNECTED,
        FROZEN
    }

    private final PrimaryFailure failure;
    private final RecoveryPolicy policy;
    private final Selection selection;
    private final Selection.Winner winner;
    private final boolean isSuspended;
    private final Optional<Loss> unreceived;
    private final Verdict required;
    private final List<String> descriptions;
    private final boolean hasKnownLoss;
    private final Optional<CommitRisk> risk;
    private final boolean needsConsent;

    LossJudgement(
            PrimaryFailure failure,
            RecoveryPolicy policy,
            Measurement measurement,
            CandidateSet candidateSet,
            Selection selection,
            Selection.Winner winner,
            Positions positions) {
        this.failure = failure;
        this.policy = policy;
        this.selection = selection;
        this.winner = winner;
        this.isSuspended = SuspendedGuarantee.appliesTo(failure, policy);
        boolean isFinal = positions != Positions.CHANGING;
        this.unreceived = isFinal ? UnreceivedTransactions.of(failure, candidateSet) : Optional.empty();
        this.required = isFinal ? checkRequired(failure, winner) : Verdict.allowed();
        this.descriptions = Stream.concat(
                        selection.lossByReplica(winner).values().stream(),
                        unreceived.map(loss -> loss.describe(failure.failed())).stream())
                .toList();

        Optional<AcknowledgerQuorum> quorum = AcknowledgerQuorum.of(failure, policy);
        boolean isUnacknowledged = !isSuspended
                && unreceived
                        .flatMap(loss -> quorum.filter(members -> members.wasWaitingForAcknowledgement(loss)))
                        .isPresent();
        this.hasKnownLoss = !selection.replicasAhead(winner).isEmpty() || (unreceived.isPresent() && !isUnacknowledged);

        List<String> doubts = quorum.map(
                        members -> members.doubts(measurement, candidateSet, winner.catchUp(), unreceived))
                .orElse(List.of());
        if (!doubts.isEmpty()) {
            this.risk = Optional.of(new CommitRisk(
                    hasKnownLoss ? Certainty.KNOWN : Certainty.POSSIBLE,
                    "acknowledged commits may be missing on "
                            + winner.candidate().key() + ": " + String.join("; ", doubts)));
        } else if (isSuspended) {
            this.risk = SuspendedGuarantee.risk(failure, candidateSet, descriptions, positions != Positions.FROZEN);
        } else {
            this.risk = Optional.empty();
        }
        this.needsConsent = hasKnownLoss
                && quorum.isEmpty()
                && policy.constraints().knownLoss() == KnownLossPolicy.ASK
                && !InFlightTail.explainsLoss(failure, candidateSet, winner, isFinal)
                && !isProvenUnacknowledged(candidateSet);
    }

    /** Whether lossless semi-sync made every commit wait for a replica that holds no more than the successor gets. */
    private boolean isProvenUnacknowledged(CandidateSet candidateSet) {
        Set<InstanceKey> covered = new HashSet<>();
        candidateSet.candidates().forEach(replica -> covered.add(replica.key()));
        selection.replicasAhead(winner).forEach(replica -> covered.remove(replica.key()));
        RestartedReplicas.of(failure).replicaKeys().forEach(covered::remove);
        return failure.neededAcknowledgementFrom(policy, replica -> covered.contains(replica.key()));
    }

    /** The failed primary's transactions that no replica has received. */
    Optional<Loss> unreceived() {
        return unreceived;
    }

    /** The risk to acknowledged commits. The failover accepts it unless there is a {@link #refusal}. */
    Optional<CommitRisk> risk() {
        return risk;
    }

    Optional<Refusal> refusal() {
        List<CandidateVerdict> verdicts = selection.verdicts(winner);
        InstanceKey successor = winner.candidate().key();
        // This refusal comes first, because naming a successor does not override it.
        if ((hasKnownLoss || !required.isAllowed()) && policy.constraints().refusesKnownLoss()) {
            return Optional.of(new Refusal(
                    (hasKnownLoss ? descriptions.stream() : required.objection().stream())
                            .map(loss -> withForbiddingSetting(loss, policy))
                            .toList(),
                    verdicts));
        }
        if (failure.designatedSuccessor().isPresent()) {
            return Optional.empty();
        }
        if (risk.isPresent()) {
            return Optional.of(new Refusal(
                    List.of(risk.get().description()),
                    verdicts,
                    Optional.of("bring " + describeReturn(failure)
                            + ", or accept the possible loss by naming the successor: "
                            + recoverCommand(failure, successor))));
        }
        if (selection.canAcknowledgeCommit(selection.replicasAhead(winner))) {
            String remedy = "; they may be acknowledged semi-sync commits. Bring " + failure.failed()
                    + " back, or accept their loss by naming the successor: "
                    + recoverCommand(failure, successor);
            return Optional.of(new Refusal(
                    selection.lossByReplica(winner).values().stream()
                            .map(description -> description + remedy)
                            .toList(),
                    verdicts));
        }
        if (needsConsent) {
            return refusalForKnownLoss(failure, policy, successor, String.join("; ", descriptions))
                    .map(refusal -> new Refusal(refusal.reasons(), verdicts, refusal.remedy()));
        }
        return required.objection()
                .flatMap(loss -> refusalForKnownLoss(failure, policy, successor, loss))
                .map(refusal -> new Refusal(refusal.reasons(), verdicts, refusal.remedy()));
    }

    /** As {@link DeadPrimaryPlanner#refusalForKnownLoss}. */
    static Optional<Refusal> refusalForKnownLoss(
            PrimaryFailure failure, RecoveryPolicy policy, InstanceKey successor, String loss) {
        if (policy.constraints().refusesKnownLoss()) {
            return Optional.of(Refusal.of(withForbiddingSetting(loss, policy), List.of()));
        }
        boolean needsOperator = AcknowledgerQuorum.of(failure, policy).isPresent()
                || SuspendedGuarantee.appliesTo(failure, policy)
                || policy.constraints().knownLoss() == KnownLossPolicy.ASK;
        if (!needsOperator || failure.designatedSuccessor().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new Refusal(
                List.of(loss + "; they may be acknowledged commits"),
                List.of(),
                Optional.of("bring " + describeReturn(failure) + ", or accept the loss by naming the successor: "
                        + recoverCommand(failure, successor))));
    }

    private static Verdict checkRequired(PrimaryFailure failure, Selection.Winner winner) {
        Candidate successor = winner.candidate();
        // A candidate that is compared by its coordinates has only the GTIDs of its last probe.
        Optional<GtidSet> held =
                successor.receivedGtids().or(successor.instance().gtid()::executed);
        Optional<GtidSet> notCopied = failure.required()
                .map(required -> winner.catchUp().donors().stream()
                        .flatMap(donor -> donor.copyableGtids().stream())
                        .reduce(required, GtidSet::subtract));
        return RequiredGtidsCheck.of(successor.key(), held, notCopied);
    }

    private static String describeReturn(PrimaryFailure failure) {
        return ReturnAdvice.of(failure.topology(), failure.failedMember()).describe();
    }

    private static String withForbiddingSetting(String loss, RecoveryPolicy policy) {
        return loss + " (" + policy.constraints().describeSetting(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS)
                + ")";
    }

    private static String recoverCommand(PrimaryFailure failure, InstanceKey successor) {
        return "quorate-client recover -i " + ShellWord.of(failure.failed()) + " -d " + ShellWord.of(successor);
    }
}
