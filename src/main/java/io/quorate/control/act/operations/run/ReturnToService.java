package io.quorate.control.act.operations.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.IntentChange;
import io.quorate.consensus.statemachine.MetadataChange.EndDowntime;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.operations.run.OperationReport.FinishedRun;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.intent.WritesToRestore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Updates the recovery status of a server that an operation makes writable or rejoins to its cluster. */
record ReturnToService(ReplicatedLog log, Tasks tasks) {

    /**
     * Returns the statuses of the fenced servers that the plan makes writable. A request to make a server writable
     * releases its fence.
     */
    private List<ServerStatus> fencesReleasedBy(Plan plan) {
        return plan.steps().stream()
                .filter(step -> step instanceof Step.SetReadOnly setReadOnly && !setReadOnly.readOnly())
                .flatMap(step -> log.state().serverStatuses().fenceOf(step.key()).stream())
                .distinct()
                .toList();
    }

    /**
     * Releases the fences of the servers that the plan makes writable, and waits for the commit. The plan must not run
     * if this fails.
     */
    void releaseFences(Plan plan, Operation operation) {
        tasks.await(CompletableFuture.allOf(fencesReleasedBy(plan).stream()
                .map(status -> new StatusWriter(log, tasks)
                        .commit(
                                status,
                                Event.RELEASED,
                                status.key() + " is no longer fenced: an operator asked to " + operation.describe())
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new)));
    }

    /** A request that sets {@code read_only} on a server overrules the undo of an earlier recovery. */
    void cancelUndo(FinishedRun report) {
        if (report.isDone() && report.operation() instanceof SwitchReadOnly request) {
            log.state()
                    .recordOf(request.key())
                    .get(WritesToRestore.class)
                    .ifPresent(undo -> tasks.await(log.propose(new RemoveEntry(request.key(), undo))));
            log.state()
                    .clusterIntents()
                    .entryOf(request.key())
                    .filter(entry -> entry.isCandidateToReturn() && entry.isOfFailover())
                    .ifPresent(entry -> tasks.await(log.propose(
                            new IntentChange.DropServerIntent(request.key(), entry, /* isRolledBack= */ false))));
        }
    }

    /** An operation that has stopped, moved or reset a replica overrules what a recovery has left to do there. */
    void adoptReplicationChanges(FinishedRun report) {
        for (ServerStepsReport server : report.isDone() ? report.report().servers() : List.<ServerStepsReport>of()) {
            boolean isOverruled = server.hasCompleted(Step.ChangeSource.class)
                    || (server.hasCompleted(Step.StopReplication.class)
                            && !server.hasCompleted(Step.StartReplication.class));
            log.state()
                    .clusterIntents()
                    .entryOf(server.key())
                    .filter(entry -> isOverruled)
                    .ifPresent(entry -> tasks.await(log.propose(
                                    new IntentChange.DropServerIntent(server.key(), entry, /* isRolledBack= */ false))
                            .handle((outcome, failure) -> failure == null)));
        }
    }

    /**
     * After a successful rejoin, records it in the server's status and ends the downtime that the recovery set. A
     * failed commit is ignored, because the rejoin is also recorded after the server's next probe.
     */
    void recordRejoinIfSuccessful(FinishedRun report) {
        report.operation()
                .rejoiningServer()
                .filter(key -> report.isDone())
                .ifPresent(key -> tasks.await(recordRejoin(key, report).handle((outcome, failure) -> failure == null)));
    }

    private CompletionStage<?> recordRejoin(InstanceKey key, FinishedRun report) {
        Optional<ServerStatus> unresolvedStatus =
                log.state().serverStatuses().of(key).filter(ServerStatus::isUnresolved);
        if (unresolvedStatus.isPresent()) {
            InstanceKey source = report.prediction()
                    .sources()
                    .getOrDefault(key, Optional.empty())
                    .orElse(unresolvedStatus.get().primary());
            return new StatusWriter(log, tasks)
                    .commit(unresolvedStatus.get(), Event.REJOINED, key + " rejoined: it replicates from " + source);
        }
        Downtime downtime = log.state().metadata().downtimes().get(key);
        return downtime != null && downtime.isLostInRecovery()
                ? log.propose(new EndDowntime(key))
                : CompletableFuture.completedFuture(null);
    }
}
