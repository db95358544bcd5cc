package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.BlockedRecovery;
import io.quorate.model.DetectionRecord;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.service.api.WriteOutage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("One recovery, running or ended.")
public record RecoveryDocument(
        @ApiDoc("A sequence number, the same on every node.")
        long id,

        @ApiDoc("Globally unique.") String uid,
        RecoveryKind kind,
        FailureDocument failure,
        @ApiDoc("The node that runs the recovery.") String node,
        @ApiDoc("The detection that led to the recovery.") long detectionId,
        Instant startedAt,
        @ApiDoc("Null while the recovery runs.") Optional<Instant> endedAt,

        @ApiDoc("The recovery blocks further automatic recoveries of its cluster until this time, unless acknowledged.")
        Instant activeUntil,

        @ApiDoc("Null while the recovery runs.") Optional<CostDocument> cost,
        @ApiDoc("Null while the recovery runs.") Optional<ResultDocument> result,
        @ApiDoc("Null until acknowledged.") Optional<AcknowledgementDocument> acknowledgement,
        @ApiDoc(RecoveryDocument.LABEL_DOC) String label,
        @ApiDoc(RecoveryDocument.PLANNED_DOC) boolean isPlanned,
        @ApiDoc(RecoveryDocument.NEEDS_ACKNOWLEDGEMENT_DOC) boolean needsAcknowledgement,
        @ApiDoc(RecoveryDocument.WRITE_OUTAGE_DOC) Optional<Long> writeOutageMillis) {

    static final String LABEL_DOC =
            "Why the recovery ran, for display: 'Planned takeover', 'Forced failover', or a diagnosis such as 'Dead primary'.";
    static final String PLANNED_DOC = "Whether this is a planned takeover, and not the response to a failure.";
    static final String NEEDS_ACKNOWLEDGEMENT_DOC =
            "Whether the recovery has ended and is unacknowledged. False for a planned takeover that succeeded.";
    static final String WRITE_OUTAGE_DOC =
            "How long the cluster accepted no writes; null if that is unknown, or if no primary was replaced.";

    @ApiDoc("What failed, as it was diagnosed at that time.")
    public record FailureDocument(
            String instance,

            @ApiDoc("Null for a code that this version does not know.")
            Optional<DiagnosisCode> code,

            String description,
            List<String> evidence,
            @ApiDoc("The cluster's name at that time.") String cluster,
            String clusterAlias,
            List<String> replicas,

            @ApiDoc("The operator's command; null for a detected failure.")
            Optional<String> command) {

        static FailureDocument of(FailureSummary failure) {
            return new FailureDocument(
                    failure.key().toString(),
                    DiagnosisCode.ofApiName(failure.analysis()),
                    failure.description(),
                    failure.evidence(),
                    failure.clusterName(),
                    failure.clusterAlias(),
                    keys(failure.replicas()),
                    Optional.of(failure.commandHint()).filter(hint -> !hint.isEmpty()));
        }
    }

    @ApiDoc("The result of a recovery.")
    public record ResultDocument(
            boolean isSuccessful,
            @ApiDoc("Null when nothing was promoted.") Optional<String> successor,
            @ApiDoc("Servers that were changed.") List<String> participants,

            @ApiDoc("Replicas that could not replicate from the successor.")
            List<String> lostReplicas,

            List<String> errors,

            @ApiDoc(
                    "Transactions that the failover saw on the failed primary only; null if it saw none. The cost also has later evidence.")
            Optional<LossDocument> loss) {

        static ResultDocument of(RecoveryRecord.Result result, Optional<InstanceKey> successor) {
            return new ResultDocument(
                    result.isSuccessful(),
                    successor.map(InstanceKey::toString),
                    keys(result.participants()),
                    keys(result.lostReplicas()),
                    result.errors(),
                    result.loss().map(LossDocument::of));
        }
    }

    @ApiDoc(
            "Transactions that the failed primary executed and its successor lacks. Any transactions that the primary committed after it was last observed are not included, and may also be lost.")
    public record LossDocument(
            @ApiDoc("A GTID set; on MariaDB, the last GTIDs; without GTIDs, a range of the primary's binary log.")
            String transactions,

            @ApiDoc("The number of transactions; null without GTIDs.")
            Optional<Long> count,

            @JsonProperty("executedBy") @ApiDoc("When the primary was observed to have executed these transactions.")
            Instant observedAt) {

        static LossDocument of(RecoveryRecord.Loss loss) {
            return new LossDocument(loss.transactions(), loss.count(), loss.observedAt());
        }
    }

    @ApiDoc("An acknowledgement of a recovery.")
    public record AcknowledgementDocument(String owner, String comment, Instant at) {}

    @ApiDoc("A step of a recovery.")
    public record StepDocument(
            long id,
            Instant at,

            @ApiDoc("Time since the recovery was registered; negative for earlier events.")
            long millis,

            String message) {

        public static StepDocument of(Instant start, RecoveryStep step) {
            return new StepDocument(
                    step.id(), step.at(), step.at().toEpochMilli() - start.toEpochMilli(), step.message());
        }
    }

    @ApiDoc("A detected failure. The detection hooks ran once for it.")
    public record DetectionDocument(
            long id,
            FailureDocument failure,

            @ApiDoc("Whether the failure justified a recovery.")
            boolean isActionable,

            String node,
            Instant at,

            @ApiDoc("The same failure is not recorded again before this time.")
            Instant activeUntil,

            @ApiDoc("The UID of the recovery that followed; null if there was none.")
            Optional<String> recoveryUid) {

        public static DetectionDocument of(DetectionRecord detection) {
            return new DetectionDocument(
                    detection.id(),
                    FailureDocument.of(detection.failure()),
                    detection.isActionable(),
                    detection.node(),
                    detection.startedAt(),
                    detection.activeUntil(),
                    detection.recoveryUid());
        }
    }

    @ApiDoc("A recovery that is blocked on this node.")
    public record BlockedDocument(
            String instance,
            String cluster,

            @ApiDoc("Null for a code that this version does not know.")
            Optional<DiagnosisCode> code,

            Instant at,

            @ApiDoc("The earlier recovery to acknowledge; null if the block has another cause.")
            Optional<Long> blockingRecoveryId,

            @ApiDoc("Why the recovery is blocked.") String reason) {

        public static BlockedDocument of(BlockedRecovery blocked) {
            return new BlockedDocument(
                    blocked.failedServer().toString(),
                    blocked.clusterName(),
                    DiagnosisCode.ofApiName(blocked.analysis()),
                    blocked.blockedAt(),
                    Optional.of(blocked.blockingRecoveryId()).filter(id -> id != 0),
                    blocked.reason());
        }
    }

    /** @param steps the recovery's steps, oldest first */
    public static RecoveryDocument of(RecoveryRecord recovery, List<RecoveryStep> steps) {
        return new RecoveryDocument(
                recovery.id(),
                recovery.uid(),
                recovery.kind(),
                FailureDocument.of(recovery.failure()),
                recovery.node(),
                recovery.detectionId(),
                recovery.startedAt(),
                recovery.ended(),
                recovery.activeUntil(),
                recovery.cost().map(CostDocument::of),
                recovery.result().map(result -> ResultDocument.of(result, recovery.reportedSuccessor())),
                recovery.acknowledgement()
                        .map(acknowledgement -> new AcknowledgementDocument(
                                acknowledgement.owner(), acknowledgement.comment(), acknowledgement.at())),
                DiagnosisLabel.of(recovery),
                recovery.isPlanned(),
                recovery.needsAcknowledgement(),
                WriteOutage.of(recovery, steps).map(Duration::toMillis));
    }

    private static List<String> keys(List<InstanceKey> keys) {
        return keys.stream().map(InstanceKey::toString).toList();
    }
}
