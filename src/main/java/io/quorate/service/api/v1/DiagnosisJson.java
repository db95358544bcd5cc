package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.Facts;
import io.quorate.control.diagnose.analysis.ReplicaCounts;
import io.quorate.control.diagnose.analysis.StructureWarning;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.Json;
import io.quorate.service.api.Timestamps;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Writes diagnoses for the {@code replication-analysis} endpoints. */
public final class DiagnosisJson {

    private static final InstanceKey EMPTY_KEY = new InstanceKey("", 0);

    private final String node;
    private final String nodeToken;
    private final Instant now;

    /**
     * @param node this node's host name
     * @param nodeToken this process's token
     */
    public DiagnosisJson(String node, String nodeToken, Instant now) {
        this.node = node;
        this.nodeToken = nodeToken;
        this.now = now;
    }

    /**
     * Writes one diagnosis as an analysis entry.
     *
     * @param cluster the diagnosed server's cluster. Its server count is always written as 0. If its domain is empty,
     *     the cluster name is written as the domain.
     * @param refusalReason why a possible recovery was not started; appended to the description
     */
    public void write(JsonGenerator json, Diagnosis diagnosis, ClusterInfoJson cluster, Optional<String> refusalReason)
            throws IOException {
        Facts facts = diagnosis.facts();
        String description = diagnosis.description()
                + refusalReason.map(reason -> "; not repaired: " + reason).orElse("");
        new AnalysisJson()
                .key(diagnosis.key())
                .source(facts.source().orElse(EMPTY_KEY))
                .cluster(clusterDetails(cluster))
                .location(facts.member().location(), facts.binlogCoordinates())
                .role(role(facts))
                .probeStatus(new AnalysisJson.ProbeStatus(
                        facts.isReachable(), facts.isPartialSuccess(), facts.isFailingToConnect()))
                .replicas(replicas(facts))
                .replicaTraits(replicaTraits(facts), loggingReplicas(facts.replicaCounts()), gtids(facts))
                .semiSync(facts.semiSync(), facts.replicaCounts().withSemiSync())
                .diagnosis(diagnosis.code().apiName(), description, warnings(diagnosis), "")
                .downtimes(downtimes(diagnosis), now)
                .processingNode(node, nodeToken, "")
                .writeTo(json);
    }

    private static ClusterInfoJson clusterDetails(ClusterInfoJson cluster) {
        return new ClusterInfoJson(
                cluster.name(),
                cluster.alias(),
                cluster.domain().isEmpty() ? cluster.name() : cluster.domain(),
                0,
                cluster.recoversPrimary(),
                cluster.recoversIntermediate());
    }

    private static AnalysisJson.TopologyRole role(Facts facts) {
        return new AnalysisJson.TopologyRole(
                facts.isPrimary(),
                facts.isGroupMember(),
                facts.isCoPrimary(),
                facts.depth(),
                facts.isBinlogServer(),
                facts.isReadOnly());
    }

    private static AnalysisJson.Replicas replicas(Facts facts) {
        ReplicaCounts counts = facts.replicaCounts();
        return new AnalysisJson.Replicas(
                facts.replicaKeys(),
                counts.count(),
                counts.reachable(),
                counts.replicating(),
                counts.failingToConnect(),
                counts.downtimed());
    }

    private static AnalysisJson.ReplicaTraits replicaTraits(Facts facts) {
        ReplicaCounts counts = facts.replicaCounts();
        return new AnalysisJson.ReplicaTraits(
                facts.usesPseudoGtid(), counts.allOracleGtid(), counts.allMariaDbGtid(), counts.allBinlogServers());
    }

    private static AnalysisJson.LoggingReplicas loggingReplicas(ReplicaCounts counts) {
        return new AnalysisJson.LoggingReplicas(
                counts.withBinlog(),
                counts.withStatementFormat(),
                counts.withMixedFormat(),
                counts.withRowFormat(),
                counts.releaseSeriesCount(),
                counts.delayed(),
                counts.lagging());
    }

    private static AnalysisJson.Gtids gtids(Facts facts) {
        ReplicaCounts counts = facts.replicaCounts();
        return new AnalysisJson.Gtids(
                facts.gtidMode(), counts.minGtidMode(), counts.maxGtidMode(), counts.sampleErrantGtidSet());
    }

    private static List<String> warnings(Diagnosis diagnosis) {
        return diagnosis.warnings().stream().map(StructureWarning::apiName).toList();
    }

    private AnalysisJson.Downtimes downtimes(Diagnosis diagnosis) {
        Optional<Downtime> serverDowntime = diagnosis.facts().member().downtimeAt(now);
        return new AnalysisJson.Downtimes(
                serverDowntime, diagnosis.areReplicasDowntimed(), diagnosis.isSuppressedByDowntime());
    }

    /** Writes the history of one server's analysis code, each entry as {@code time;code,}. */
    public static void writeChanges(JsonGenerator json, InstanceKey key, List<AnalysisChangelog.Entry> changes)
            throws IOException {
        json.writeStartObject();
        KeyJson.writeField(json, "AnalyzedInstanceKey", key);
        Json.writeStrings(
                json,
                "Changelog",
                changes.stream()
                        .map(change -> Timestamps.format(change.at()) + ";"
                                + change.code().apiName() + ",")
                        .toList());
        json.writeEndObject();
    }
}
