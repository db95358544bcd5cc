package io.quorate.operations.run;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.Cloning.CloneStatus;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.ServerConnections;
import io.quorate.operations.plan.CloneStep;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.move.AttachAfterCopy;
import io.quorate.operations.plan.move.PendingCopy;
import io.quorate.operations.plan.move.PendingCopy.Phase;
import io.quorate.operations.plan.move.Provisioning;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.MetadataChange;
import java.util.Optional;

/** Keeps the {@link PendingCopy} tags up to date. Methods block. */
record PendingCopies(OperationServices services, ServerConnections connections) {

    /** Returns why the record was not stored, in which case no data may be deleted. */
    Optional<Refusal> store(Provisioning operation, Phase phase) {
        String previousClone;
        try {
            previousClone = phase == Phase.CLONING ? previousClone(operation.server()) : "";
        } catch (ServerException e) {
            return Optional.of(unreachable(operation.server(), e));
        }
        String tag = new PendingCopy(phase, operation.below(), previousClone).toTag();
        return commit(new MetadataChange.PutTag(operation.server(), PendingCopy.TAG, tag))
                .map(reason -> Refusal.of(RefusalCode.NOT_LEADER, "the copy cannot be recorded: " + reason));
    }

    /** The status of an earlier clone is visible only while the plugin is installed. */
    private String previousClone(InstanceKey server) throws ServerException {
        connections.to(server).cloning().prepareRecipient();
        return connections
                .to(server)
                .cloning()
                .status()
                .map(CloneStatus::beginTime)
                .orElse("");
    }

    /** Refuses unless the copy is known to be complete. Removes the record of a clone that never started. */
    Optional<Refusal> checkComplete(AttachAfterCopy operation) {
        if (operation.copy().phase() == Phase.COPIED) {
            return Optional.empty();
        }
        Optional<CloneStatus> status;
        try {
            status = connections.to(operation.server()).cloning().status();
        } catch (ServerException e) {
            return Optional.of(unreachable(operation.server(), e));
        }
        if (status.map(CloneStatus::beginTime)
                .orElse("")
                .equals(operation.copy().previousClone())) {
            remove(operation.server());
            return Optional.of(new Refusal(RefusalCode.WRONG_STATE, "the clone never started", "repeat the command"));
        }
        return switch (status.map(CloneStatus::state).orElse(CloneStatus.State.FAILED)) {
            case DONE -> Optional.empty();
            case RUNNING -> Optional.of(Refusal.of(RefusalCode.WRONG_STATE, "the clone is still running"));
            case FAILED ->
                Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE, "the clone failed, and the data may be lost", "repeat the command"));
        };
    }

    /** Keeps the record if the next leader must continue, or if the plan's clone is not known to be complete. */
    void removeIfSettled(Plan plan, OperationReport.FinishedRun run) {
        boolean isCopyComplete = plan.stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .flatMap(steps -> steps.steps().stream())
                .filter(CloneStep.CloneInstance.class::isInstance)
                .allMatch(clone -> run.report().all().stream()
                        .flatMap(server -> server.steps().stream())
                        .anyMatch(step ->
                                step.step().equals(clone) && step.outcome().isSuccessful()));
        if (isCopyComplete && run.report().guardRejection().isEmpty()) {
            run.operation().rejoiningServer().ifPresent(this::remove);
        }
    }

    private void remove(InstanceKey server) {
        var tags = services.log().state().metadata().tags().get(server);
        if (tags != null && tags.containsKey(PendingCopy.TAG)) {
            commit(new MetadataChange.DeleteTag(server, PendingCopy.TAG));
        }
    }

    private Optional<String> commit(Change change) {
        return services.tasks()
                .await(services.log()
                        .propose(change)
                        .handle((outcome, failure) -> failure == null
                                ? outcome.<Optional<String>>fold(id -> Optional.empty(), Optional::of)
                                : Optional.of(String.valueOf(failure.getMessage()))));
    }

    private static Refusal unreachable(InstanceKey server, ServerException e) {
        return new Refusal(
                RefusalCode.UNREACHABLE,
                "the clone plugin of " + server + " cannot be used: " + e.getMessage(),
                "check that server and the privileges of the topology account");
    }
}
