package io.quorate.recovery.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord.Loss;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.recovery.plan.RecoveryPolicy.RelayLogs;
import io.quorate.settings.RecoveryKeys;
import io.quorate.text.ShellWord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Plans the replacement of a dead primary. Two phases, since what replicas have received is only certain once they are
 * cut off: {@link #prepare} checks all constraints on what is known and says how to freeze and measure; {@link #decide}
 * makes the plan from the measurement, and again when a candidate turned out to be unfit.
 *
 * <p>The rule above all others: no transaction that a reachable replica received is lost. Among the replicas
 * that lose least, those with the mildest {@link Drawback} are ordered by {@link FirstChoice} and {@link BetterPlaced}; the
 * winner catches up before it is promoted ({@link CatchUp}). Transactions that cannot be copied from a replica (filtered,
 * delayed, no binary log) stay there and are reported. The plan is refused instead if they may be acknowledged semi-sync
 * commits, or if the policy says so.
 *
 * <p>Replicas are compared by one measure ({@link Reach}): by GTIDs, or without them by how far each has got in the dead
 * primary's log. How they find their places below the promoted one follows from it ({@link Means}).
 *
 * <p>Pure: the same arguments give the same answer.
 */
public final class DeadPrimaryPlanner {

    private final RecoveryPolicy policy;

    public DeadPrimaryPlanner(RecoveryPolicy policy) {
        this.policy = policy;
    }

    /** Reads all replicas once more and touches nothing: the world may have changed since the diagnosis. */
    public Plan look(PrimaryFailure failure) {
        List<Strand> strands = Orphans.reachable(failure.topology(), failure.failed()).stream()
                .map(replica ->
                        Strand.of(replica.key(), Strand.IfItFails.LOSE_IT, new Step.ReadPositions(replica.key())))
                .toList();
        return Plan.of(new Stage("Probe the replicas again", strands));
    }

    /** What to do first; or a refusal, with nothing touched. */
    public Preparation prepare(PrimaryFailure failure) {
        Contenders contenders = Contenders.of(failure, latest(failure));
        Judgement judgement = judge(failure, contenders, Measurement.of(Map.of()), false);
        Optional<Refusal> refusal = refusal(failure, contenders, judgement);
        // A refusal after the freeze would restart the I/O threads, and so delete the transactions that it protects.
        if (refusal.isEmpty()
                && contenders.all().stream().anyMatch(Contender::losesRelayLogsIfRestarted)
                && preview(failure) instanceof Refusal foreseen) {
            return foreseen;
        }
        return refusal.<Preparation>map(r -> r)
                .orElseGet(() -> new FreezeSteps(policy.lost().followPatience(), waitsForAll()).freeze(contenders));
    }

    /** Replicas that may be promoted by what is known; also those that only an operator's choice of another one keeps from it. */
    public List<InstanceKey> promotable(PrimaryFailure failure) {
        Contenders contenders = Contenders.of(failure, latest(failure));
        Judgement judgement = judge(failure, contenders, Measurement.of(Map.of()), false);
        return contenders.all().stream()
                .filter(c -> judgement.mayBePromoted(c) || !judgement.isBarred(c))
                .map(Contender::key)
                .toList();
    }

    private boolean waitsForAll() {
        return policy.constraints().relayLogs() == RelayLogs.REFUSE;
    }

    /**
     * The plan as it would be if the latest probes were the measurement; for dry runs. Where the replicas were seen to have
     * lost the primary, what they have received stands still already.
     */
    public PlanResult preview(PrimaryFailure failure) {
        return decide(failure, Measurement.of(latest(failure)), failure.isLostByAll());
    }

    /** The plan, from what the frozen replicas have. */
    public PlanResult decide(PrimaryFailure failure, Measurement measurement) {
        return decide(failure, measurement, true);
    }

    /** @param isFrozen whether what replicas have received stands still: only then is anything known to be lost */
    private PlanResult decide(PrimaryFailure failure, Measurement measurement, boolean isFrozen) {
        Contenders contenders = Contenders.of(failure, measurement.readings());
        Judgement judgement = judge(failure, contenders, measurement, true);
        Optional<Refusal> refusal = refusal(failure, contenders, judgement);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Selection selection = new Selection(failure, contenders, judgement, policy);
        Selection.Winner winner = selection.winner();
        Optional<Loss> loss = isFrozen ? Unreceived.of(failure, contenders) : Optional.empty();
        List<String> notes = new ArrayList<>(selection.lossNotes(winner));
        loss.ifPresent(lost -> notes.add(lost.describe(failure.failed())));
        if (!notes.isEmpty() && policy.constraints().refusesKnownLoss()) {
            String decider = policy.constraints().decider(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS);
            return new Refusal(
                    notes.stream().map(note -> note + " (" + decider + ")").toList(), selection.verdicts(winner));
        }

        if (failure.designated().isEmpty() && selection.canAcknowledge(selection.holders(winner))) {
            String remedy = "; they may be acknowledged semi-sync commits. Bring " + failure.failed()
                    + " back, or give them up by naming the successor: quorate-client recover -i "
                    + ShellWord.of(failure.failed())
                    + " -d " + ShellWord.of(winner.contender().key());
            return new Refusal(
                    selection.lossNotes(winner).stream()
                            .map(note -> note + remedy)
                            .toList(),
                    selection.verdicts(winner));
        }
        return plan(failure, contenders, measurement, selection, winner, notes, loss);
    }

    private RecoveryPlan plan(
            PrimaryFailure failure,
            Contenders contenders,
            Measurement measurement,
            Selection selection,
            Selection.Winner winner,
            List<String> lossNotes,
            Optional<Loss> loss) {
        Contender successor = winner.contender();
        CatchUp catchUp = winner.catchUp();
        // Replicas of a dead co-primary may lack what the other one wrote itself, so that its log ends too late for
        // them.
        boolean isLogEndShared =
                !failure.isPartner(successor.key()) || successor.instance().isReadOnly();
        Followers followers = new Followers(
                new Followers.Head(successor.instance(), catchUp.reached(), isLogEndShared),
                contenders.all(),
                silent(failure, contenders, measurement),
                policy);
        PromotionSteps steps = new PromotionSteps(policy, failure);
        return new RecoveryPlan(
                successor.key(),
                new CatchUpSteps(policy).plan(successor, catchUp),
                steps.promotion(successor, catchUp, followers.movable()),
                steps.opening(successor.key()),
                steps.following(successor.instance(), followers.movable()),
                policy.promotion().isApplied() ? steps.fencing() : Plan.NOTHING,
                followers.lost(),
                lossNotes,
                selection.holders(winner).stream().map(Contender::key).toList(),
                loss,
                selection.verdicts(winner),
                contenders.method());
    }

    /**
     * Why the successor must not be promoted as it is now; empty if it holds all that the plan expects of it.
     *
     * @param measurement from which the plan was made
     * @param successor read after the catch-up
     */
    public Optional<String> shortfall(PrimaryFailure failure, Measurement measurement, Reading successor) {
        return CompletenessCheck.shortfall(Contenders.of(failure, measurement.readings()), successor, policy);
    }

    /** Closes the failed primary for everybody, to be done before another server takes writes while it answers. */
    public Plan close(PrimaryFailure failure) {
        return new PromotionSteps(policy, failure).closing();
    }

    /** Fences a candidate that may have been opened, as if it had been the primary. */
    public Plan fence(PrimaryFailure failure, InstanceKey candidate) {
        return policy.promotion().isApplied() ? new PromotionSteps(policy, failure).fencing(candidate) : Plan.NOTHING;
    }

    /** Closes one that answers and cannot write, if that takes no longer than a moment. */
    public Plan closeAtOnce(PrimaryFailure failure) {
        return new PromotionSteps(policy, failure).closingAtOnce();
    }

    /** Keeps clients from a primary that answers and cannot be closed. */
    public Plan turnAway(PrimaryFailure failure) {
        return new PromotionSteps(policy, failure).turningAway();
    }

    /** Lets a primary that was closed for nothing take writes again. */
    public Plan reopen(PrimaryFailure failure, boolean wereTurnedAway) {
        return new PromotionSteps(policy, failure).reopening(wereTurnedAway);
    }

    /** Cuts replicas that are lost, but answer, off the dead primary, lest they follow it when it comes back. */
    public Plan detach(PrimaryFailure failure, List<InstanceKey> lost) {
        if (!policy.lost().areDetached()) {
            return Plan.NOTHING;
        }
        // Detaching discards relay logs, which may be the only copy of a transaction.
        List<Member> answering = Contenders.of(failure, latest(failure)).all().stream()
                .filter(replica -> lost.contains(replica.key()))
                .filter(replica -> replica.isApplied()
                        || (replica.canApply() && replica.blockedBy().isEmpty()))
                .map(Contender::member)
                .toList();
        return new PromotionSteps(policy, failure).detaching(answering);
    }

    /** The selection among the orphaned replicas that pass the test, by their latest probes. */
    Selection selection(PrimaryFailure failure, Predicate<InstanceKey> among) {
        Map<InstanceKey, Reading> readings = latest(failure);
        readings.keySet().removeIf(among.negate());
        Contenders contenders = Contenders.of(failure, readings);
        return new Selection(failure, contenders, judge(failure, contenders, Measurement.of(readings), true), policy);
    }

    private Judgement judge(
            PrimaryFailure failure, Contenders contenders, Measurement measurement, boolean isMeasured) {
        if (contenders.isEmpty()) {
            return Judgement.NONE;
        }
        Promotability rules = new Promotability(failure, contenders, policy);
        Map<InstanceKey, List<Objection>> objections = new HashMap<>();
        for (Contender contender : contenders.all()) {
            List<Objection> against =
                    new ArrayList<>(isMeasured ? rules.objections(contender) : rules.standing(contender));
            if (contender.positioning().isEmpty() && !contenders.areByLog()) {
                against.add(Objection.overridable("it has no GTIDs, and others have"));
            }
            if (contenders.isIncomparable(contender)) {
                against.add(Objection.overridable("it read the binary log of "
                        + contender.log().map(InstanceKey::toString).orElse("an unknown source")
                        + ", so its position cannot be compared with those of the other replicas"));
            }
            String tried = measurement.ruledOut().get(contender.key());
            if (tried != null) {
                against.add(Objection.firm(tried));
            }
            String stall = measurement.stalled().get(contender.key());
            if (stall != null) {
                against.add(new Objection(stall, Drawback.STALLED));
            }
            if (measurement.connecting().contains(contender.key())) {
                against.add(Objection.firm("its I/O thread cannot be stopped yet"));
            }
            objections.put(contender.key(), against);
        }
        return new Judgement(objections, failure.designated());
    }

    private static Optional<Refusal> refusal(PrimaryFailure failure, Contenders contenders, Judgement judgement) {
        List<CandidateVerdict> verdicts = judgement.verdicts();
        if (failure.openRival().isPresent()) {
            InstanceKey rival = failure.openRival().get();
            return Optional.of(Refusal.of(
                    rival + ", the other co-primary, is writable, so no second server is made writable; run"
                            + " set-read-only on it first, or promote it",
                    verdicts));
        }
        if (contenders.isEmpty()) {
            return Optional.of(Refusal.of("no replica of " + failure.failed() + " is reachable", verdicts));
        }
        if (contenders.all().stream().anyMatch(judgement::mayBePromoted)) {
            return Optional.empty();
        }
        List<String> reasons = new ArrayList<>();
        failure.designated()
                .ifPresentOrElse(
                        wanted -> reasons.add(judgement.whyNot(
                                wanted, failure.isWantedByRule() ? "is the other co-primary" : "was requested")),
                        () -> reasons.add("no replica of " + failure.failed() + " may be promoted"));
        verdicts.forEach(v -> reasons.add(v.describe()));
        return Optional.of(new Refusal(reasons, verdicts));
    }

    private static Map<InstanceKey, Reading> latest(PrimaryFailure failure) {
        Map<InstanceKey, Reading> readings = new HashMap<>();
        for (Member member : Orphans.reachable(failure.topology(), failure.failed())) {
            member.instance().ifPresent(i -> readings.put(member.key(), failure.latest(i)));
        }
        return readings;
    }

    private static Map<InstanceKey, String> silent(
            PrimaryFailure failure, Contenders contenders, Measurement measurement) {
        List<Member> all = new ArrayList<>(Orphans.unreachable(failure.topology(), failure.failed()));
        all.addAll(Orphans.reachable(failure.topology(), failure.failed()));
        Map<InstanceKey, String> silent = new HashMap<>();
        all.forEach(member ->
                silent.put(member.key(), measurement.failures().getOrDefault(member.key(), "it is unreachable")));
        contenders.all().forEach(c -> silent.remove(c.key()));
        return silent;
    }
}
