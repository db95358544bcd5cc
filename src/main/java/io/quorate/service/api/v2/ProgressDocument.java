package io.quorate.service.api.v2;

import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.service.api.WriteOutage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("The progress of a recovery, for the web UI.")
public record ProgressDocument(
        long id,
        String uid,
        String cluster,
        String alias,
        @ApiDoc("The failed server.") String failed,
        String analysis,
        String description,
        List<String> evidence,
        @ApiDoc("The node that runs the recovery.") String node,
        Instant startedAt,
        @ApiDoc("Null while the recovery runs.") Optional<Instant> endedAt,

        @ApiDoc("The duration; null while the recovery runs.")
        Optional<Long> millis,

        @ApiDoc("Null while the recovery runs.") Optional<CostDocument> cost,
        @ApiDoc("Null while the recovery runs.") Optional<Boolean> isSuccessful,
        @ApiDoc("Null if no server was promoted.") Optional<String> successor,
        List<String> lostReplicas,
        List<String> errors,
        boolean isAcknowledged,
        Optional<ProgressAcknowledgement> acknowledgement,
        @ApiDoc("Oldest first.") List<ProgressStep> steps,
        @ApiDoc(RecoveryDocument.LABEL_DOC) String label,
        @ApiDoc(RecoveryDocument.PLANNED_DOC) boolean isPlanned,
        @ApiDoc(RecoveryDocument.NEEDS_ACKNOWLEDGEMENT_DOC) boolean needsAcknowledgement,
        @ApiDoc(RecoveryDocument.WRITE_OUTAGE_DOC) Optional<Long> writeOutageMillis) {

    public static ProgressDocument of(RecoveryRecord recovery, List<RecoveryStep> steps) {
        FailureSummary failure = recovery.failure();
        Optional<RecoveryRecord.Result> result = recovery.result();
        return new ProgressDocument(
                recovery.id(),
                recovery.uid(),
                failure.clusterName(),
                failure.clusterAlias(),
                failure.key().toString(),
                failure.analysis(),
                failure.description(),
                failure.evidence(),
                recovery.node(),
                recovery.startedAt(),
                recovery.ended(),
                recovery.ended().map(end -> millisSinceStart(recovery, end)),
                recovery.cost().map(CostDocument::of),
                result.map(RecoveryRecord.Result::isSuccessful),
                recovery.reportedSuccessor().map(InstanceKey::toString),
                result.map(RecoveryRecord.Result::lostReplicas).orElse(List.of()).stream()
                        .map(InstanceKey::toString)
                        .toList(),
                result.map(RecoveryRecord.Result::errors).orElse(List.of()),
                recovery.acknowledgement().isPresent(),
                recovery.acknowledgement().map(a -> new ProgressAcknowledgement(a.owner(), a.comment(), a.at())),
                steps.stream().map(step -> ProgressStep.of(recovery, step)).toList(),
                DiagnosisLabel.of(recovery),
                recovery.isPlanned(),
                recovery.needsAcknowledgement(),
                WriteOutage.of(recovery, steps).map(Duration::toMillis));
    }

    private static long millisSinceStart(RecoveryRecord recovery, Instant at) {
        return Duration.between(recovery.startedAt(), at).toMillis();
    }

    @ApiDoc("Who acknowledged the recovery.")
    public record ProgressAcknowledgement(String owner, String comment, Instant at) {}

    @ApiDoc("A step of a recovery.")
    public record ProgressStep(
            long id,
            @ApiDoc("The recovery's UID.") String uid,
            Instant at,

            @ApiDoc("Time since the recovery was registered; negative for earlier events.")
            long millis,

            String message) {

        public static ProgressStep of(RecoveryRecord recovery, RecoveryStep step) {
            return new ProgressStep(
                    step.id(), step.recoveryUid(), step.at(), millisSinceStart(recovery, step.at()), step.message());
        }
    }
}
