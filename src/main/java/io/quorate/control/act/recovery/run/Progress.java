package io.quorate.control.act.recovery.run;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Collects a recovery's result: its errors, the servers that it changed and the replicas that it lost. Not thread-safe.
 */
public final class Progress {

    private final List<String> errors = new ArrayList<>();
    private final Set<InstanceKey> participants = new TreeSet<>();
    private final Map<InstanceKey, String> lostReplicas = new TreeMap<>();
    private Optional<RecoveryRecord.Loss> loss = Optional.empty();

    public void addError(String sentence) {
        errors.add(sentence);
    }

    /** Records a replica that could not be repointed to the successor. */
    public void addLostReplica(InstanceKey key, String reason) {
        lostReplicas.put(key, reason);
    }

    public Map<InstanceKey, String> lostReplicas() {
        return lostReplicas;
    }

    /** Records the transactions that only the failed primary had. */
    public void setLoss(Optional<RecoveryRecord.Loss> knownLoss) {
        loss = knownLoss;
    }

    /** Counts the servers that a plan changed as participants. */
    public void addParticipants(PlanReport report) {
        participants.addAll(changedServers(report));
    }

    /** Counts as participants the servers that a plan changed, including those changed only by its final steps. */
    public void addParticipantsIncludingFinalSteps(PlanReport report) {
        addParticipants(new PlanReport(report.all(), report.statuses()));
    }

    /** Counts as a participant a server that an interrupted recovery may have changed. */
    public void addParticipant(InstanceKey key) {
        participants.add(key);
    }

    /** Forgets the changed servers. Called by a recovery that has undone all its changes. */
    public void clearParticipants() {
        participants.clear();
    }

    public RecoveryRecord.Result failureResult() {
        return result(false, Optional.empty(), "", "", BinlogCoordinates.NONE);
    }

    /** The result of a failover whose successor has failed after its promotion. */
    public RecoveryRecord.Result failureResult(InstanceKey successor, String alias) {
        return result(false, Optional.of(successor), alias, "", BinlogCoordinates.NONE);
    }

    /**
     * @param successor the server that replaced the failed server, or that server itself if the recovery only changed
     *     settings
     */
    public RecoveryRecord.Result successResult(
            InstanceKey successor, String alias, String method, BinlogCoordinates coordinates) {
        return result(true, Optional.of(successor), alias, method, coordinates);
    }

    /** The result of a takeover whose successor is writable. It is successful only if there were no errors. */
    public RecoveryRecord.Result takeoverResult(
            InstanceKey successor, String alias, String method, BinlogCoordinates coordinates) {
        return result(errors.isEmpty(), Optional.of(successor), alias, method, coordinates);
    }

    private RecoveryRecord.Result result(
            boolean isSuccessful,
            Optional<InstanceKey> successor,
            String alias,
            String method,
            BinlogCoordinates coordinates) {
        return new RecoveryRecord.Result(
                isSuccessful,
                successor,
                alias,
                method,
                coordinates,
                List.copyOf(participants),
                List.copyOf(lostReplicas.keySet()),
                errors,
                loss,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** The servers that a plan changed, or may have changed. */
    public static List<InstanceKey> changedServers(PlanReport report) {
        return report.servers().stream()
                .filter(server -> server.steps().stream()
                        .anyMatch(step -> step.step().changesServer()
                                && (step.outcome().isSuccessful()
                                        || step.outcome().isEffectUnknown())))
                .map(ServerStepsReport::key)
                .toList();
    }

    /** Whether a replica whose steps failed was at least pointed at the successor and started. */
    public static boolean isRepointedAndStarted(ServerStepsReport replica) {
        return replica.hasCompleted(Step.ChangeSource.class) && replica.hasCompleted(Step.StartReplication.class);
    }

    /** Whether the server itself has refused a reset, or a change of source by GTID. */
    public static boolean hasRejectedSource(ServerStepsReport failedSteps) {
        return failedSteps
                .failure()
                .filter(step -> step.step() instanceof Step.ResetReplication
                        || (step.step() instanceof Step.ChangeSource change
                                && change.position().isEmpty()))
                .filter(step -> step.outcome().mayContinue().isAllowed()
                        && !step.outcome().isEffectUnknown())
                .isPresent();
    }
}
