package io.quorate.control.diagnose.analysis;

import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * What is wrong with one server at one moment.
 *
 * @param code {@link DiagnosisCode#NO_PROBLEM} if there are only warnings
 * @param warnings in declaration order; may be empty
 * @param facts the input of the diagnosis
 * @param description one sentence for operators
 * @param evidence the server's own probes first, then the report of each replica
 * @param isDowntimed whether the server itself is downtimed
 * @param areReplicasDowntimed whether the code describes the server's replicas and all of them are downtimed
 * @param isIgnored whether the host matches {@code RecoveryIgnoreHostnameFilters}; such a server is neither recovered
 *     nor shown by the v1 API
 * @param actionability the justified action, without regard to downtimes and filters
 * @param emergencyActions actions that would collect missing evidence; empty for a downtimed or ignored server
 */
public record Diagnosis(
        DiagnosisCode code,
        Set<StructureWarning> warnings,
        Facts facts,
        String description,
        List<Evidence> evidence,
        boolean isDowntimed,
        boolean areReplicasDowntimed,
        boolean isIgnored,
        Actionability actionability,
        List<EmergencyAction> emergencyActions) {

    public Diagnosis {
        warnings = warnings.isEmpty() ? Set.of() : EnumSet.copyOf(warnings);
        evidence = List.copyOf(evidence);
        emergencyActions = List.copyOf(emergencyActions);
    }

    public InstanceKey key() {
        return facts.key();
    }

    /** Whether a downtime suppresses automatic recovery. An operator's command still runs. */
    public boolean isSuppressedByDowntime() {
        return isDowntimed || areReplicasDowntimed;
    }

    /** Whether this diagnosis allows an automatic recovery. */
    public boolean isActionable() {
        return actionability.kind() == Actionability.Kind.ACTIONABLE && !isSuppressedByDowntime() && !isIgnored;
    }

    /** Whether the failure should be recorded as detected, with or without a recovery. */
    public boolean shouldRecordDetection() {
        return actionability.kind() != Actionability.Kind.NONE && !isSuppressedByDowntime() && !isIgnored;
    }

    /**
     * Converts this diagnosis to the form stored in the recovery history.
     *
     * @param commandHint the operator's command; empty if the analysis found the failure
     */
    public FailureSummary summary(String clusterName, String clusterAlias, String clusterDomain, String commandHint) {
        List<String> evidenceLines = new ArrayList<>();
        evidence.forEach(e -> evidenceLines.add(e.toString()));
        if (actionability.kind() == Actionability.Kind.ACTIONABLE) {
            evidenceLines.add(actionability.reason());
        }
        return new FailureSummary(
                key(),
                code.apiName(),
                description,
                evidenceLines,
                clusterName,
                clusterAlias,
                clusterDomain,
                facts.isPrimary(),
                facts.isCoPrimary(),
                facts.replicaKeys(),
                commandHint);
    }

    /** For example {@code db1:3306: DeadMaster, ErrantGTIDStructureWarning}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(key() + ": " + code.apiName());
        warnings.forEach(warning -> text.append(", ").append(warning.apiName()));
        return text.toString();
    }
}
