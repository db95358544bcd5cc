package io.quorate.recovery.run;

import io.quorate.hooks.HookContext;
import io.quorate.hooks.HookPoint;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.run.PlanReport;
import io.quorate.operations.run.StrandReport;
import io.quorate.recovery.plan.CompletionPlanner;
import io.quorate.recovery.plan.DeadPrimaryPlanner;
import io.quorate.recovery.plan.Freeze;
import io.quorate.recovery.plan.Measurement;
import io.quorate.recovery.plan.PrimaryFailure;
import io.quorate.recovery.plan.RecoveryPlan;
import io.quorate.recovery.plan.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The part of a recovery that works on servers: freeze and measure, promote, let the others follow. A candidate whose
 * promotion fails is left out, the others are measured again and the plan made again; one that may take writes is fenced.
 *
 * <p>Whether the primary has come back is asked before the first change, before a candidate gives up its source, and before
 * it takes writes. Until the second of these the recovery is given up then; from there on the primary is closed first.
 *
 * <p>One after another on whatever thread finished the step before; nothing here blocks one.
 */
final class PrimaryReplacement implements Repair {

    /** If it does not, all that was done for it was in vain. */
    private static final Duration SUCCESSOR_ANSWERS_WITHIN = Duration.ofSeconds(5);

    /** The successor is not opened before: nobody can write meanwhile. */
    private static final Duration OTHERS_ANSWER_WITHIN = Duration.ofSeconds(2);

    private final Workplace place;
    private PrimaryFailure failure;
    private boolean isFenced;
    private CompletionStage<Map<InstanceKey, Blockage>> blockages = CompletableFuture.completedFuture(Map.of());

    /** Whether more was done to a server than to cut replicas off. */
    private boolean isUnderWay;

    private final DeadPrimaryPlanner planner;
    private final CompletionPlanner completion;
    private final LivingPrimary living;
    private final Delivery delivery;
    private final Regrouping regrouping;
    private final Undertakings undertakings;
    private final Progress progress = new Progress();

    PrimaryReplacement(Workplace place) {
        Assignment assignment = place.assignment();
        this.place = place;
        PrimaryFailure found = new PrimaryFailure(
                        assignment.topology(), assignment.failure().key(), assignment.designated())
                .withCutOff(assignment
                        .inherited()
                        .map(RecoveryRecord.Undertaking::cutOff)
                        .orElse(List.of()));
        boolean isOneOfTwo = assignment.kind().equals(Optional.of(RecoveryKind.CO_PRIMARY));
        this.failure = isOneOfTwo
                ? found.ofCoPrimary(
                        place.policy(), place.with().log().state().recoveries().recoveries())
                : found;
        this.planner = new DeadPrimaryPlanner(place.policy());
        this.completion = new CompletionPlanner(place.policy());
        this.undertakings = new Undertakings(place);
        this.living = new LivingPrimary(place, planner, progress);
        this.delivery = new Delivery(place, planner);
        this.regrouping = new Regrouping(place, planner, progress);
    }

    /** One candidate, and what it was chosen by. */
    private record Attempt(RecoveryPlan plan, Measurement measurement, Freeze freeze) {}

    @Override
    public Optional<RecoveryRecord.Result> refusal() {
        return planner.prepare(failure).foldPreparation(freeze -> Optional.empty(), refusal -> {
            note(refusal);
            return Optional.of(failed("nobody is promoted"));
        });
    }

    @Override
    public CompletionStage<Repaired> carryOut() {
        return place.assignment()
                .inherited()
                .flatMap(RecoveryRecord.Undertaking::successor)
                .map(this::complete)
                .orElseGet(this::start);
    }

    /** Another node was promoting this one when it was broken off: it is the successor, or nobody is yet. */
    private CompletionStage<Repaired> complete(InstanceKey successor) {
        return place.look(successor, SUCCESSOR_ANSWERS_WITHIN)
                .thenCompose(found -> found.map(instance ->
                                CompletionPlanner.isPromoted(instance, failure) ? finish(instance) : start())
                        .orElseGet(() -> withoutIt(successor)));
    }

    /** The candidate has gone with the node that was promoting it. */
    private CompletionStage<Repaired> withoutIt(InstanceKey successor) {
        progress.inherited(successor);
        return look(cutOff()).thenCompose(others -> {
            boolean isPrimary = others.stream()
                    .flatMap(other -> other.channels().stream())
                    .anyMatch(channel -> channel.source().equals(successor));
            if (isPrimary) {
                return ended(failed(successor + " was promoted before that node died, and does not answer any more:"
                        + " acknowledge this recovery, and it is replaced like any other primary"));
            }
            progress.error(HalfPromoted.step(successor));
            fence(successor);
            return start();
        });
    }

    private List<InstanceKey> cutOff() {
        return place.assignment().inherited().orElseThrow().cutOff();
    }

    private CompletionStage<Repaired> finish(Instance successor) {
        place.record(successor.key() + " has given up its source already; what is left is done");
        undertakings.resume(place.assignment().inherited().orElseThrow());
        CompletionStage<List<Instance>> moved = look(cutOff());
        return place.run(planner.look(failure))
                .thenApply(Progress::measurement)
                .thenCompose(
                        seen -> Blockages.of(seen.readings().values(), place).thenApply(seen::blockedBy))
                .thenCombine(moved, (seen, below) -> {
                    RecoveryPlan plan = completion.plan(failure, successor, seen, below);
                    return new Attempt(plan, seen, Freeze.NONE);
                })
                .thenCompose(attempt -> open(new PlanReport(List.of(), Map.of()), attempt));
    }

    /** Side by side; those that answer. */
    private CompletionStage<List<Instance>> look(List<InstanceKey> keys) {
        List<CompletableFuture<Optional<Instance>>> looks = keys.stream()
                .map(key -> place.look(key, OTHERS_ANSWER_WITHIN).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(looks.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        looks.stream().flatMap(look -> look.join().stream()).toList());
    }

    private CompletionStage<Repaired> start() {
        planner.prepare(failure)
                .foldPreparation(undertakings::cutOff, refusal -> CompletableFuture.completedStage(null));
        return place.run(planner.look(failure)).thenCompose(report -> {
            Measurement seen = Progress.measurement(report);
            failure = failure.seenAnew(seen.readings());
            blockages = Blockages.of(seen.readings().values(), place);
            return reconnected()
                    .map(replica -> CompletableFuture.completedStage(
                            Optional.of(replica + " is connected to " + failure.failed() + " again")))
                    .orElseGet(this::sighting)
                    .thenCompose(back -> back.map(this::leaveAlone).orElseGet(() -> begin(seen)));
        });
    }

    private Optional<InstanceKey> reconnected() {
        return place.assignment().isDespiteLife() ? Optional.empty() : failure.reconnected();
    }

    /** What proves that the primary is back; empty when nothing does, or when it may live. */
    private CompletionStage<Optional<String>> sighting() {
        if (place.assignment().isDespiteLife()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return place.lookout()
                .look()
                .thenApply(answers -> answers ? Optional.of(failure.failed() + " answers again") : Optional.empty());
    }

    private CompletionStage<Repaired> leaveAlone(String sighting) {
        if (place.assignment().inherited().isPresent()) {
            return planner.prepare(failure)
                    .foldPreparation(
                            freeze -> place.run(freeze.thaw()), refusal -> CompletableFuture.completedStage(null))
                    .thenCompose(thawed -> ended(failed("the primary came back: " + sighting
                            + "; its replicas are let go again, and nobody is promoted")));
        }
        return ended(failed("the primary came back before anything was done: " + sighting + "; nothing was changed"));
    }

    private CompletionStage<Repaired> begin(Measurement seen) {
        Measurement silent = new Measurement(Map.of(), seen.failures(), Map.of(), Set.of());
        return planner.prepare(failure)
                .foldPreparation(
                        freeze -> undertakings
                                .agreed()
                                .thenCompose(objection ->
                                        objection.map(this::fenced).orElseGet(() -> cutOff(freeze, silent))),
                        refusal -> {
                            note(refusal);
                            RecoveryRecord.Result result = failed("nobody is promoted");
                            return living.areClientsTurnedAway() ? reopened(result) : ended(result);
                        });
    }

    /** One that may live is closed first, and what it committed last is given time to arrive. */
    private CompletionStage<Repaired> cutOff(Freeze freeze, Measurement before) {
        if (!place.assignment().isDespiteLife()) {
            return measure(freeze, before);
        }
        return living.close(failure)
                .thenCompose(objection -> objection
                        .map(reason -> reopened(failed(reason)))
                        .orElseGet(() -> delivery.await(failure, living.hasObeyed())
                                .thenCompose(known -> {
                                    failure = known;
                                    return measure(freeze, before);
                                })));
    }

    private CompletionStage<Repaired> reopened(RecoveryRecord.Result result) {
        return living.whyItStaysClosed(failure)
                .map(reason -> ended(failed(reason)))
                .orElseGet(() -> living.reopen(failure).thenApply(report -> new Repaired(result, Optional.empty())));
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        progress.error(reason);
        place.record(reason);
        return progress.failed();
    }

    private CompletionStage<Repaired> measure(Freeze freeze, Measurement before) {
        return blockages.thenCompose(blocked -> place.run(freeze.withoutDraining(blocked.keySet())
                        .planWithout(before.failures().keySet()))
                .thenCompose(report -> {
                    progress.took(report);
                    return report.fenced().isPresent()
                            ? fenced(report.fenced().get())
                            : decide(
                                    before.renewed(Progress.measurement(report)).blockedBy(blocked), freeze);
                }));
    }

    private CompletionStage<Repaired> decide(Measurement measurement, Freeze freeze) {
        boolean mayWait = !measurement.connecting().isEmpty() && freeze.isBrief();
        return planner.decide(failure, measurement)
                .fold(
                        plan -> mayWait && plan.leavesBehind()
                                ? waitFor(measurement, freeze, "the others lack what a replica has")
                                : promote(plan, measurement, freeze),
                        refusal -> {
                            if (mayWait) {
                                return waitFor(measurement, freeze, "nobody else may be promoted");
                            }
                            note(refusal);
                            return thaw(freeze);
                        });
    }

    /** It is worth the time after all. */
    private CompletionStage<Repaired> waitFor(Measurement measurement, Freeze freeze, String why) {
        measurement
                .connecting()
                .forEach(key -> place.record(key + " waits for an answer of " + failure.failed()
                        + ", and cannot be stopped before that is over, in a minute at the latest; " + why));
        return measure(freeze.patiently(), measurement);
    }

    private CompletionStage<Repaired> thaw(Freeze freeze) {
        return letGo(freeze, "nobody is promoted").thenCompose(this::reopened);
    }

    /**
     * The replicas wait for the primary again. Where nothing else had been done to them, nothing is changed: another recovery
     * need not wait as if one had just taken place.
     */
    private CompletionStage<RecoveryRecord.Result> letGo(Freeze freeze, String reason) {
        RecoveryRecord.Result result = failed(reason);
        return place.run(freeze.thaw()).thenApply(report -> {
            if (isUnderWay || !report.failures().isEmpty() || place.assignment().isDespiteLife()) {
                return result;
            }
            progress.undone();
            return progress.failed();
        });
    }

    private CompletionStage<Repaired> promote(RecoveryPlan plan, Measurement measurement, Freeze freeze) {
        plan.verdicts().forEach(verdict -> place.record(verdict.describe()));
        plan.lossNotes().forEach(place::record);
        // Steps are told when they end, and this one may take minutes.
        plan.delay()
                .ifPresent(step ->
                        place.record("nobody can write before this is over: " + step.key() + ": " + step.describe()));
        Attempt attempt = new Attempt(plan, measurement, freeze);
        undertakings.promote(freeze, plan.successor());
        PlanReport nothing = new PlanReport(List.of(), Map.of());
        return part(
                plan.catchUp(),
                nothing,
                attempt,
                caughtUp -> fencedOff(plan.successor())
                        .thenCompose(veto -> veto.map(reason -> notFenced(reason, attempt))
                                .orElseGet(() -> unlessBack(caughtUp, attempt))));
    }

    private CompletionStage<Repaired> unlessBack(PlanReport caughtUp, Attempt attempt) {
        return sighting()
                .thenCompose(back ->
                        back.map(sighting -> goBack(sighting, attempt)).orElseGet(() -> takeOff(caughtUp, attempt)));
    }

    /** Asks the operator's own fencing, once for however many candidates; answers with why the old primary may still take writes. */
    private CompletionStage<Optional<String>> fencedOff(InstanceKey successor) {
        if (place.assignment().skipsHooks() || isFenced) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        isFenced = true;
        HookContext context = HookContexts.before(
                        place.assignment(), place.policy(), place.with().node(), place.begun())
                .withSuccessor(new HookContext.Successor(
                        successor, HookContexts.aliasOf(failure.topology().member(successor)), Optional.empty()));
        return CompletableFuture.supplyAsync(
                () -> place.hooks()
                        .run(HookPoint.FENCING, context, event -> place.record(event.describe()))
                        .veto(),
                place.with().hookIo());
    }

    /** Nothing has happened yet that matters: the replicas wait for it again, and whoever fences it by hand may go on. */
    private CompletionStage<Repaired> notFenced(String veto, Attempt attempt) {
        return letGo(
                        attempt.freeze(),
                        failure.failed() + " is not fenced, and may take writes: vetoed by " + veto
                                + "; its replicas are let go again, and nobody is promoted")
                .thenCompose(this::reopened);
    }

    /** From here on whoever takes over must not promote anybody else, and knows it. */
    private CompletionStage<Repaired> takeOff(PlanReport before, Attempt attempt) {
        return undertakings
                .agreed()
                .thenCompose(objection -> objection
                        .map(this::fenced)
                        .orElseGet(() ->
                                part(attempt.plan().promotion(), before, attempt, cutOff -> open(cutOff, attempt))));
    }

    /** A part of a promotion, and what comes next if it succeeds. */
    private CompletionStage<Repaired> part(
            Plan part, PlanReport before, Attempt attempt, Function<PlanReport, CompletionStage<Repaired>> next) {
        return place.run(part).thenCompose(report -> {
            progress.took(report);
            isUnderWay |= !Progress.changed(report).isEmpty();
            PlanReport all = before.then(report);
            return report.abortedAt()
                    .map(aborted -> promoteAnother(all, aborted, attempt))
                    .orElseGet(() -> next.apply(all));
        });
    }

    /**
     * The primary is back while its replicas are cut off and nothing else has happened that matters: they go back to
     * it. Going on would leave behind what it was told to write since.
     */
    private CompletionStage<Repaired> goBack(String sighting, Attempt attempt) {
        return letGo(
                        attempt.freeze(),
                        "the primary came back while its replicas were cut off: " + sighting
                                + "; they are let go again, and nobody is promoted")
                .thenCompose(PrimaryReplacement::ended);
    }

    /**
     * The last step of a promotion, from which there is no way back since the candidate has forgotten its source. A
     * primary that is back by now is closed first.
     */
    private CompletionStage<Repaired> open(PlanReport before, Attempt attempt) {
        RecoveryPlan plan = attempt.plan();
        if (plan.opening().isEmpty()) {
            return regrouping.follow(failure, plan, attempt.measurement());
        }
        return sighting().thenCompose(back -> {
            back.ifPresent(sighting -> place.record("the primary came back too late: " + sighting));
            return place.run(back.isPresent() ? planner.close(failure) : Plan.NOTHING)
                    .thenCompose(closing -> closing.failures().isEmpty()
                            ? part(
                                    plan.opening(),
                                    before,
                                    attempt,
                                    all -> regrouping.follow(failure, plan, attempt.measurement()))
                            : twoAlive(closing, plan.successor()));
        });
    }

    private CompletionStage<Repaired> twoAlive(PlanReport closing, InstanceKey candidate) {
        if (closing.fenced().isPresent()) {
            return fenced(closing.fenced().get());
        }
        return ended(failed(closing.failures().get(0).stateLeft() + "; so that " + candidate
                + ", which has forgotten its source, is not made writable; look at both"));
    }

    private CompletionStage<Repaired> promoteAnother(PlanReport report, StrandReport aborted, Attempt attempt) {
        progress.error(aborted.stateLeft());
        place.record("not promoted: " + aborted.stateLeft());
        if (report.fenced().isPresent()) {
            return fenced(report.fenced().get());
        }
        if (Progress.isHalfPromoted(aborted)) {
            fence(aborted.key());
        }
        return measure(attempt.freeze(), Progress.without(report, aborted, attempt.measurement()));
    }

    /** Goes on by itself, as for the failed primary: who hangs would keep everybody waiting. */
    private void fence(InstanceKey candidate) {
        place.record(HalfPromoted.step(candidate));
        progress.lose(candidate, "it does not answer");
        OldPrimary.close(place.with(), planner.fence(failure, candidate), place.tenure(), place::record);
    }

    private void note(Refusal refusal) {
        refusal.reasons().forEach(reason -> {
            progress.error(reason);
            place.record(reason);
        });
    }

    private CompletionStage<Repaired> fenced(String reason) {
        return CompletableFuture.completedFuture(new Repaired(failed("broken off: " + reason), Optional.of(reason)));
    }

    private static CompletionStage<Repaired> ended(RecoveryRecord.Result result) {
        return CompletableFuture.completedFuture(new Repaired(result, Optional.empty()));
    }
}
