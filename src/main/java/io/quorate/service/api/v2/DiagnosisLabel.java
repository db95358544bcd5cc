package io.quorate.service.api.v2;

import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.RecoveryRecord;
import java.util.Locale;

/** The name of a diagnosis for display, such as "Dead primary" for {@code DeadMaster}. */
public final class DiagnosisLabel {

    private DiagnosisLabel() {}

    /** @param analysis the diagnosis code under its orchestrator name; returned unchanged if it is unknown */
    public static String of(String analysis) {
        return DiagnosisCode.ofApiName(analysis)
                .map(code -> code.name().charAt(0)
                        + code.name()
                                .substring(1)
                                .toLowerCase(Locale.ROOT)
                                .replace("semi_sync", "semi-sync")
                                .replace("co_primary", "co-primary")
                                .replace('_', ' '))
                .orElse(analysis);
    }

    /** Why the recovery ran: "Planned takeover", "Forced failover", or the label of its diagnosis. */
    public static String of(RecoveryRecord recovery) {
        return recovery.requestedKindLabel()
                .orElseGet(() -> of(recovery.failure().analysis()));
    }
}
