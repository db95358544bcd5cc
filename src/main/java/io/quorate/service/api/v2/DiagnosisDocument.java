package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.Evidence;
import io.quorate.control.diagnose.analysis.ReplicaCounts;
import io.quorate.control.diagnose.analysis.Severity;
import io.quorate.control.diagnose.analysis.StructureWarning;
import io.quorate.control.observe.readmodel.ClusterView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("What is wrong with one server, and what is done about it.")
public record DiagnosisDocument(
        DiagnosisCode code,
        Severity severity,
        String instance,
        String cluster,
        String clusterAlias,
        @ApiDoc("The problem, in one sentence.") String description,

        @ApiDoc("Whether the diagnosis allows automatic recovery.")
        boolean isActionable,

        @ApiDoc("The action that the evidence allows.") String action,

        @ApiDoc("Why the leader does not start a recovery; null if nothing blocks it. Always null on a follower node.")
        Optional<String> refusal,

        @ApiDoc("Whether a downtime suppresses automatic recovery.")
        boolean isDowntimed,

        List<WarningDocument> warnings,
        @ApiDoc("The evidence for the diagnosis.") List<EvidenceDocument> evidence,
        ReplicaCountsDocument replicas) {

    @ApiDoc("Warnings about the topology's structure.")
    public record WarningDocument(StructureWarning code, String meaning) {}

    @ApiDoc("One observation of a server.")
    public record EvidenceDocument(
            String instance,
            Instant at,
            @JsonProperty("sentence") String description) {

        static EvidenceDocument of(Evidence evidence) {
            return new EvidenceDocument(evidence.server().toString(), evidence.at(), evidence.description());
        }
    }

    @ApiDoc("Counts of the direct replicas.")
    public record ReplicaCountsDocument(
            int count,

            @ApiDoc("The number of replicas that Quorate can reach.")
            int reachable,

            int replicating,
            int failingToConnect,
            int downtimed) {

        static ReplicaCountsDocument of(ReplicaCounts counts) {
            return new ReplicaCountsDocument(
                    counts.count(),
                    counts.reachable(),
                    counts.replicating(),
                    counts.failingToConnect(),
                    counts.downtimed());
        }
    }

    public static DiagnosisDocument of(ClusterView cluster, Diagnosis diagnosis) {
        return new DiagnosisDocument(
                diagnosis.code(),
                diagnosis.code().severity(),
                diagnosis.key().toString(),
                cluster.name(),
                cluster.alias(),
                diagnosis.description(),
                diagnosis.isActionable(),
                diagnosis.actionability().reason(),
                cluster.recoveryRefusalReason(diagnosis.key()),
                diagnosis.isSuppressedByDowntime(),
                diagnosis.warnings().stream()
                        .sorted()
                        .map(warning -> new WarningDocument(warning, warning.meaning()))
                        .toList(),
                diagnosis.evidence().stream().map(EvidenceDocument::of).toList(),
                ReplicaCountsDocument.of(diagnosis.facts().replicaCounts()));
    }
}
