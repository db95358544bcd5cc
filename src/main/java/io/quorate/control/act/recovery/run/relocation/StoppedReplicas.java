package io.quorate.control.act.recovery.run.relocation;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The replicas that an interrupted relocation round has stopped and not started again. */
final class StoppedReplicas {

    private StoppedReplicas() {}

    /** Starts the replicas that the round would have started, whichever source they have by now. */
    static Plan restartPlan(PlanReport report) {
        List<ServerSteps> startSteps = report.servers().stream()
                .flatMap(replica -> startStep(replica).stream())
                .map(startStep -> ServerSteps.of(startStep.key(), FailurePolicy.REPORT_ONLY, startStep))
                .toList();
        return startSteps.isEmpty()
                ? Plan.EMPTY
                : Plan.of(new Stage("Start replicas that were stopped to be moved", startSteps));
    }

    private static Optional<Step> startStep(ServerStepsReport replica) {
        boolean isStopped =
                replica.hasCompleted(Step.StopReplication.class) && !replica.hasCompleted(Step.StartReplication.class);
        return isStopped
                ? Stream.concat(replica.serverSteps().steps().stream(), replica.serverSteps().rollback().stream())
                        .filter(Step.StartReplication.class::isInstance)
                        .findFirst()
                : Optional.empty();
    }
}
