package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.model.DetectionRecord;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.service.api.Json;
import io.quorate.service.api.Timestamps;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;

/** Writes recoveries, failure detections and recovery steps for the audit endpoints. */
public final class RecoveryJson {

    private static final InstanceKey EMPTY_KEY = new InstanceKey("", 0);

    private final AutoRecoveryFilter autoRecovery;
    private final Instant now;

    /** Whether a cluster's primary and intermediate sources are recovered automatically. */
    public interface AutoRecoveryFilter {
        boolean recoversPrimary(String clusterName, String clusterAlias);

        boolean recoversIntermediate(String clusterName, String clusterAlias);
    }

    /** @param now the time at which to decide whether a recovery still blocks further recoveries */
    public RecoveryJson(AutoRecoveryFilter autoRecovery, Instant now) {
        this.autoRecovery = autoRecovery;
        this.now = now;
    }

    public void write(JsonGenerator json, RecoveryRecord recovery) throws IOException {
        Optional<RecoveryRecord.Result> result = recovery.result();
        json.writeStartObject();
        json.writeNumberField("Id", recovery.id());
        json.writeStringField("UID", recovery.uid());
        json.writeFieldName("AnalysisEntry");
        writeFailure(json, recovery.failure(), "");
        KeyJson.writeField(json, "SuccessorKey", recovery.reportedSuccessor().orElse(EMPTY_KEY));
        json.writeStringField(
                "SuccessorAlias",
                result.map(RecoveryRecord.Result::successorAlias).orElse(""));
        json.writeNullField("SuccessorBinlogCoordinates");
        json.writeBooleanField("IsActive", recovery.isActiveAt(now));
        json.writeBooleanField(
                "IsSuccessful", result.map(RecoveryRecord.Result::isSuccessful).orElse(false));
        writeParticipants(json, result);
        json.writeStringField("RecoveryStartTimestamp", Timestamps.format(recovery.startedAt()));
        json.writeStringField("RecoveryEndTimestamp", Timestamps.format(recovery.ended()));
        json.writeStringField("ProcessingNodeHostname", recovery.node());
        json.writeStringField("ProcessingNodeToken", "");
        writeAcknowledgement(json, recovery.acknowledgement());
        json.writeNumberField("LastDetectionId", recovery.detectionId());
        json.writeNumberField("RelatedRecoveryId", 0);
        json.writeStringField("Type", recovery.kind().apiName());
        json.writeStringField(
                "RecoveryType",
                result.map(RecoveryRecord.Result::method)
                        .filter(method -> !method.isEmpty())
                        .orElse("NotMasterRecovery"));
        if (recovery.cost().isPresent()) {
            writeCost(json, recovery.cost().get());
        }
        json.writeEndObject();
    }

    private static void writeCost(JsonGenerator json, RecoveryCost cost) throws IOException {
        json.writeObjectFieldStart("Cost");
        json.writeStringField("Verdict", cost.verdict().name().toLowerCase(Locale.ROOT));
        json.writeStringField("Reason", cost.reason().name().toLowerCase(Locale.ROOT));
        json.writeStringField("Summary", cost.describe());
        json.writeStringField(
                "Transactions",
                cost.transactions().map(RecoveryRecord.Loss::transactions).orElse(""));
        json.writeEndObject();
    }

    private static void writeParticipants(JsonGenerator json, Optional<RecoveryRecord.Result> result)
            throws IOException {
        List<InstanceKey> noServers = List.of();
        KeyJson.writeKeys(
                json,
                "LostReplicas",
                new TreeSet<>(result.map(RecoveryRecord.Result::lostReplicas).orElse(noServers)));
        KeyJson.writeKeys(
                json,
                "ParticipatingInstanceKeys",
                new TreeSet<>(result.map(RecoveryRecord.Result::participants).orElse(noServers)));
        List<String> errors = result.map(RecoveryRecord.Result::errors).orElse(List.of());
        Json.writeStrings(json, "AllErrors", errors.isEmpty() ? List.of("") : errors);
    }

    private static void writeAcknowledgement(
            JsonGenerator json, Optional<RecoveryRecord.Acknowledgement> acknowledgement) throws IOException {
        json.writeBooleanField("Acknowledged", acknowledgement.isPresent());
        json.writeStringField(
                "AcknowledgedAt", Timestamps.format(acknowledgement.map(RecoveryRecord.Acknowledgement::at)));
        json.writeStringField(
                "AcknowledgedBy",
                acknowledgement.map(RecoveryRecord.Acknowledgement::owner).orElse(""));
        json.writeStringField(
                "AcknowledgedComment",
                acknowledgement.map(RecoveryRecord.Acknowledgement::comment).orElse(""));
    }

    /**
     * Writes a detection in the format of a recovery.
     *
     * @param relatedRecoveryId the ID of the recovery that followed, or 0
     */
    public void write(JsonGenerator json, DetectionRecord detection, long relatedRecoveryId) throws IOException {
        String startTimestamp = Timestamps.format(detection.startedAt());
        json.writeStartObject();
        json.writeNumberField("Id", detection.id());
        json.writeStringField("UID", "");
        json.writeFieldName("AnalysisEntry");
        writeFailure(json, detection.failure(), startTimestamp);
        json.writeNullField("SuccessorKey");
        json.writeStringField("SuccessorAlias", "");
        json.writeNullField("SuccessorBinlogCoordinates");
        json.writeBooleanField("IsActive", detection.isActiveAt(now));
        json.writeBooleanField("IsSuccessful", false);
        KeyJson.writeKeys(json, "LostReplicas", List.of());
        KeyJson.writeKeys(json, "ParticipatingInstanceKeys", List.of());
        json.writeNullField("AllErrors");
        json.writeStringField("RecoveryStartTimestamp", startTimestamp);
        json.writeStringField("RecoveryEndTimestamp", "");
        json.writeStringField("ProcessingNodeHostname", detection.node());
        json.writeStringField("ProcessingNodeToken", "");
        writeAcknowledgement(json, Optional.empty());
        json.writeNumberField("LastDetectionId", 0);
        json.writeNumberField("RelatedRecoveryId", relatedRecoveryId);
        json.writeStringField("Type", "");
        json.writeStringField("RecoveryType", "");
        json.writeEndObject();
    }

    private void writeFailure(JsonGenerator json, FailureSummary failure, String startActivePeriod) throws IOException {
        String alias = failure.clusterAlias().isEmpty() ? failure.clusterName() : failure.clusterAlias();
        new AnalysisJson()
                .key(failure.key())
                .cluster(new ClusterInfoJson(
                        failure.clusterName(),
                        alias,
                        failure.clusterDomain(),
                        0,
                        autoRecovery.recoversPrimary(failure.clusterName(), alias),
                        autoRecovery.recoversIntermediate(failure.clusterName(), alias)))
                .role(new AnalysisJson.TopologyRole(failure.isPrimary(), false, failure.isCoPrimary(), 0, false, false))
                .replicas(new AnalysisJson.Replicas(
                        new TreeSet<>(failure.replicas()), failure.replicas().size(), 0, 0, 0, 0))
                .diagnosis(failure.analysis(), failure.description(), List.of(), failure.commandHint())
                .processingNode("", "", startActivePeriod)
                .writeTo(json);
    }

    public static void write(JsonGenerator json, RecoveryStep step) throws IOException {
        json.writeStartObject();
        json.writeNumberField("Id", step.id());
        json.writeStringField("RecoveryUID", step.recoveryUid());
        json.writeStringField("AuditAt", Timestamps.format(step.at()));
        json.writeStringField("Message", step.message());
        json.writeEndObject();
    }
}
