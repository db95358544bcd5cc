package io.quorate.health.timeline;

import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.v2.DiagnosisLabel;
import java.util.Locale;
import java.util.Optional;

/** Describes a detection or a recovery in one sentence. */
final class RecoverySummary {

    private RecoverySummary() {}

    static String ofDetection(FailureSummary failure) {
        return DiagnosisLabel.of(failure.analysis()) + " detected: " + failure.description();
    }

    static String of(RecoveryRecord recovery) {
        String title = title(recovery);
        return recovery.result()
                .map(result -> recovery.costOfReplacement()
                                .map(cost -> cost.verdict().label() + ". ")
                                .orElse("")
                        + title
                        + outcome(recovery, result))
                .orElse(title + " is running");
    }

    private static String title(RecoveryRecord recovery) {
        InstanceKey server = recovery.failure().key();
        if (!recovery.kind().replacesPrimary()) {
            return "Recovery of " + server + " ("
                    + DiagnosisLabel.of(recovery.failure().analysis()).toLowerCase(Locale.ROOT) + ")";
        }
        return recovery.requestedKindLabel().orElse("Failover") + " from " + server
                + recovery.reportedSuccessor().map(key -> " to " + key).orElse("");
    }

    private static String outcome(RecoveryRecord recovery, RecoveryRecord.Result result) {
        Optional<String> firstError = result.errors().stream().findFirst();
        if (result.isSuccessful()) {
            return " succeeded"
                    + firstError.map(error -> ", with errors: " + error).orElse("");
        }
        return (recovery.reportedSuccessor().isPresent() ? " ended with errors" : " failed")
                + firstError.map(error -> ": " + error).orElse("");
    }
}
