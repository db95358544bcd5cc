package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Undoes the catch-up of a failover that ends without a promotion. A candidate that was pointed at another replica to
 * catch up by GTID is pointed back at its former source.
 */
final class CatchUpUndo {

    private final Topology originalTopology;
    private final Map<InstanceKey, ServerSteps> undoStepsByServer = new TreeMap<>();
    private final List<ServerSteps> inheritedSteps = new ArrayList<>();
    private boolean coversAllChanges = true;

    CatchUpUndo(Topology originalTopology) {
        this.originalTopology = originalTopology;
    }

    /** Records the steps that were run in an attempt to promote a candidate. */
    void record(PlanReport report) {
        planUndoSteps(report);
        boolean isReversible = report.servers().stream()
                .allMatch(server -> undoStepsByServer.containsKey(server.key())
                        && server.hasCompleted(Step.AwaitExecuted.class)
                        && server.failure().isEmpty());
        coversAllChanges &= isReversible || Progress.changedServers(report).isEmpty();
    }

    /** Records a catch-up whose wait was ended early because the primary is back. */
    void recordAbandoned(PlanReport report) {
        planUndoSteps(report);
        coversAllChanges &= undoStepsByServer.keySet().containsAll(Progress.changedServers(report));
    }

    /** Records a candidate that an interrupted failover has moved. No freeze covers it, so its undo also starts it. */
    void recordInherited(Instance candidate, InstanceKey formerSource) {
        InstanceKey key = candidate.key();
        ReplicationChannel channel = candidate.channel().orElseThrow();
        inheritedSteps.add(ServerSteps.of(
                key,
                ServerSteps.FailurePolicy.REPORT_ONLY,
                new Step.StopReplication(key, channel.name(), Step.Threads.BOTH),
                Step.ChangeSource.byGtid(key, channel.name(), formerSource, channel.gtidMode()),
                new Step.StartReplication(key, channel.name(), Step.Threads.BOTH)));
    }

    /** Discards relay logs, so the former source must be running. */
    Plan planForInherited() {
        return inheritedSteps.isEmpty()
                ? Plan.EMPTY
                : Plan.of(
                        new Stage("Return the earlier candidates to their former source", List.copyOf(inheritedSteps)));
    }

    /** Whether {@link #plan()} undoes all the recorded changes. */
    boolean coversAllChanges() {
        return coversAllChanges;
    }

    /**
     * The steps that point the candidates back. They leave replication stopped; the caller then restarts the replicas
     * with {@code Freeze.undo}.
     */
    Plan plan() {
        return undoStepsByServer.isEmpty()
                ? Plan.EMPTY
                : Plan.of(new Stage(
                        "Return the candidates to their former source", List.copyOf(undoStepsByServer.values())));
    }

    private void planUndoSteps(PlanReport report) {
        for (ServerStepsReport server : report.servers()) {
            if (server.hasCompleted(Step.ResetReplication.class)) {
                undoStepsByServer.remove(server.key());
            }
            for (StepReport step : server.steps()) {
                if (step.outcome().isSuccessful()
                        && step.step() instanceof Step.ChangeSource change
                        && change.position().isEmpty()) {
                    originalTopology
                            .sourceOf(change.key())
                            .ifPresent(source -> undoStepsByServer.put(change.key(), reverse(change, source.key())));
                }
            }
        }
    }

    private static ServerSteps reverse(Step.ChangeSource change, InstanceKey formerSource) {
        return ServerSteps.of(
                change.key(),
                ServerSteps.FailurePolicy.REPORT_ONLY,
                new Step.StopReplication(change.key(), change.channel(), Step.Threads.BOTH),
                Step.ChangeSource.byGtid(change.key(), change.channel(), formerSource, change.positioning()));
    }
}
