package io.quorate.control.act.recovery.run.takeover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.model.intent.ServerIntent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Runs the steps of one planned takeover, and collects what its result reports. */
final class TakeoverStepRunner {

    private final RecoveryContext context;
    private final Progress progress = new Progress();

    /**
     * Why a step was not allowed to run, for example because this node lost its lease. The next leader then runs the
     * remaining steps.
     */
    private Optional<String> interruption = Optional.empty();

    TakeoverStepRunner(RecoveryContext context) {
        this.context = context;
    }

    /** Runs the steps and leaves their failures to the caller. */
    PlanReport run(Plan plan) {
        PlanReport report = context.run(plan);
        progress.addParticipantsIncludingFinalSteps(report);
        return report;
    }

    /** Runs the steps and adds their failures to the takeover's errors. */
    PlanReport runAndReport(Plan plan) {
        PlanReport report = context.run(plan);
        add(report);
        return report;
    }

    void add(PlanReport report) {
        progress.addParticipantsIncludingFinalSteps(report);
        failures(report).forEach(progress::addError);
        if (report.guardRejection().isPresent()) {
            interruption = report.guardRejection();
        }
    }

    /** Leaves those of the replicas whose steps have failed to the reconciler, because the target's commits may need them. */
    void retryFailedMoves(PlanReport report, List<InstanceKey> replicas) {
        Map<InstanceKey, String> reasons = new TreeMap<>();
        report.failures().stream()
                .filter(steps -> replicas.contains(steps.key())
                        && !Progress.isRepointedAndStarted(steps)
                        && report.guardRejection().isEmpty())
                .forEach(steps -> reasons.put(steps.key(), steps.describeState()));
        retryMoves(reasons);
    }

    /** Brings these servers to the intent, and adds what remains to the takeover's errors. */
    RecoveryConvergence.Result converge(Predicate<InstanceKey> filter, Topology probed) {
        List<InstanceKey> servers =
                context.intent().unsettled().stream().filter(filter).toList();
        servers.forEach(key -> moveByCoordinates(key, probed));
        RecoveryConvergence.Result result = new RecoveryConvergence(
                        context,
                        context.guard(),
                        key -> probed.member(key)
                                .filter(member -> !member.isLastCheckValid())
                                .isPresent())
                .run(servers);
        progress.addParticipants(result.report());
        result.errors().forEach(progress::addError);
        interruption = interruption.or(result.report()::guardRejection);
        return result;
    }

    /** A move by file and position stops two servers at the same point, and cannot be repeated step by step. */
    private void moveByCoordinates(InstanceKey replica, Topology probed) {
        ServerIntent entry = context.intent().current().server(replica).orElseThrow();
        PlanContext planContext = new PlanContext(
                probed,
                context.policy().otherFailures().operationPolicy(),
                context.tasks().instant());
        entry.wantedSource()
                .filter(wanted -> probed.member(replica)
                        .flatMap(Member::channel)
                        .filter(channel -> !channel.usesGtid()
                                && !channel.source().equals(wanted)
                                && entry.knownSources().contains(channel.source()))
                        .isPresent())
                .ifPresent(wanted -> runAndReport(new Relocate(replica, wanted)
                        .plan(planContext)
                        .fold(ready -> ready.plan(), refusal -> Plan.EMPTY)));
    }

    /** The target comes first, because its applier may wait for semi-sync. Returns whether every server is as it was. */
    boolean rollBack(InstanceKey target, Topology probed) {
        context.intent().settle(List.of(context.request().failure().key()));
        boolean isTargetRestored = converge(target::equals, probed).isComplete();
        return converge(key -> !key.equals(target), probed).isComplete() && isTargetRestored;
    }

    /** An old primary that could not be attached is recorded as lost, and rejoins with the checks for a former primary. */
    void leaveOldPrimaryToRejoin() {
        if (interruption.isEmpty()) {
            context.intent().settle(List.of(context.request().failure().key()));
        }
    }

    void retryMoves(Map<InstanceKey, String> reasons) {
        if (!reasons.isEmpty()) {
            context.tasks().await(new ReplicaMoves(context, ReplicaMoves.GraceScope.ALL_STEPS).retryLater(reasons));
        }
    }

    static List<String> failures(PlanReport report) {
        return report.failures().stream().map(ServerStepsReport::describeState).toList();
    }

    /** Adds the reason to the takeover's errors and to its log. */
    void recordError(String reason) {
        progress.addError(reason);
        context.record(reason);
    }

    RecoveryRecord.Result fail(String reason) {
        recordError(reason);
        return progress.failureResult();
    }

    Progress progress() {
        return progress;
    }

    Optional<String> interruption() {
        return interruption;
    }
}
