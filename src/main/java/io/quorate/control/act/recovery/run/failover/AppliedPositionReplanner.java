package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.util.Optional;

/**
 * Corrects the plan of a non-GTID failover once the successor has applied its relay logs. The successor's read position
 * may have been inside a transaction that arrived only in part, so its applied position can be earlier. Replicas that
 * seemed to be behind may then be at exactly that position, and can be repointed after all.
 */
final class AppliedPositionReplanner {

    record Correction(RecoveryPlan plan, Measurement measurement) {}

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;

    AppliedPositionReplanner(RecoveryContext context, DeadPrimaryPlanner planner) {
        this.context = context;
        this.planner = planner;
    }

    /**
     * A plan with the same successor that loses fewer replicas; empty if the original plan remains the best.
     *
     * @param catchUp the report of the plan's completed catch-up
     */
    Optional<Correction> correct(
            PrimaryFailure failure, RecoveryPlan plan, Measurement initialMeasurement, PlanReport catchUp) {
        InstanceKey successor = plan.successor();
        ReplicaPosition successorPosition = initialMeasurement.positions().get(successor);
        if (successorPosition == null
                || successorPosition.channels().stream().allMatch(ReplicationChannel::usesGtid)
                || plan.lostReplicas().keySet().stream().noneMatch(initialMeasurement.positions()::containsKey)
                || plan.catchUp().isEmpty()
                || !onlyAppliesRelayLogs(plan.catchUp())) {
            return Optional.empty();
        }
        Plan readPlan = Plan.of(
                "Read the applied position of " + successor,
                ServerSteps.of(successor, ServerSteps.FailurePolicy.REPORT_ONLY, new Step.ReadPositions(successor)));
        Measurement newMeasurement = Measurements.of(catchUp.then(context.run(readPlan)));
        return Optional.ofNullable(newMeasurement.positions().get(successor))
                .flatMap(appliedPosition -> replan(failure, plan, initialMeasurement.withPosition(appliedPosition)));
    }

    private Optional<Correction> replan(PrimaryFailure failure, RecoveryPlan originalPlan, Measurement measurement) {
        Measurement measurementWithFixedSuccessor = measurement;
        for (InstanceKey key : measurement.positions().keySet()) {
            if (!key.equals(originalPlan.successor())) {
                measurementWithFixedSuccessor = measurementWithFixedSuccessor.withExcludedCandidate(
                        key, originalPlan.successor() + " is already chosen");
            }
        }
        return planner.decide(failure, measurementWithFixedSuccessor)
                .fold(Optional::of, refusal -> Optional.<RecoveryPlan>empty())
                .filter(plan -> plan.successor().equals(originalPlan.successor())
                        && onlyAppliesRelayLogs(plan.catchUp())
                        && originalPlan.replicasAhead().containsAll(plan.replicasAhead())
                        && originalPlan
                                .lostReplicas()
                                .keySet()
                                .containsAll(plan.lostReplicas().keySet())
                        && plan.lostReplicas().size()
                                < originalPlan.lostReplicas().size())
                .map(plan -> new Correction(plan, measurement));
    }

    private static boolean onlyAppliesRelayLogs(Plan plan) {
        return plan.stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .flatMap(server -> server.steps().stream())
                .allMatch(step -> step instanceof Step.AwaitRelayLogsApplied);
    }
}
