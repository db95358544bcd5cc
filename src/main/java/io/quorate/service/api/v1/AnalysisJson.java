package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerLocation;
import io.quorate.service.api.Json;
import io.quorate.service.api.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Builds orchestrator's analysis entry. Fields that are not set are written as 0, false or an empty string. Single-use
 * and not thread-safe.
 */
final class AnalysisJson implements Json.Body {

    private InstanceKey key = new InstanceKey("", 0);
    private InstanceKey source = key;
    private ClusterInfoJson cluster = new ClusterInfoJson("", "", "", 0, false, false);
    private ServerLocation serverLocation = ServerLocation.UNKNOWN;
    private BinlogCoordinates coordinates = BinlogCoordinates.NONE;
    private TopologyRole role = new TopologyRole(false, false, false, 0, false, false);
    private ProbeStatus probeStatus = new ProbeStatus(false, false, false);
    private Replicas replicas = new Replicas(List.of(), 0, 0, 0, 0, 0);
    private ReplicaTraits replicaTraits = new ReplicaTraits(false, false, false, false);
    private LoggingReplicas loggingReplicas = new LoggingReplicas(0, 0, 0, 0, 0, 0, 0);
    private Gtids gtids = new Gtids("", "", "", "");
    private SemiSync semiSync = SemiSync.NONE;
    private int semiSyncReplicas;
    private String analysis = "";
    private String description = "";
    private String commandHint = "";
    private List<String> structureWarnings = List.of();
    private Downtimes downtimes = new Downtimes(Optional.empty(), false, false);
    private Instant now = Instant.EPOCH;
    private String node = "";
    private String nodeToken = "";
    private String startActivePeriod = "";

    record TopologyRole(
            boolean isPrimary,
            boolean isGroupMember,
            boolean isCoPrimary,
            int depth,
            boolean isBinlogServer,
            boolean isReadOnly) {}

    record ProbeStatus(boolean isReachable, boolean isPartialSuccess, boolean isFailingToConnect) {}

    /** The server's direct replicas. */
    record Replicas(
            Collection<InstanceKey> keys,
            int count,
            int reachable,
            int replicating,
            int failingToConnect,
            int downtimed) {}

    /**
     * The ways in which the direct replicas can be repointed. {@code pseudoGtid} is true if the server uses
     * Pseudo-GTID. Each other flag is true if it applies to all reachable direct replicas.
     */
    record ReplicaTraits(boolean pseudoGtid, boolean oracleGtid, boolean mariaDbGtid, boolean binlogServers) {}

    /**
     * Counts of the direct replicas that write a binary log, and so could be sources. The last two counts,
     * {@code delayed} and {@code lagging}, cover all direct replicas.
     */
    record LoggingReplicas(
            int total,
            int statementFormat,
            int mixedFormat,
            int rowFormat,
            int releaseSeriesCount,
            int delayed,
            int lagging) {}

    /**
     * The server's own GTID mode, and three values that summarize its direct replicas: the alphabetically first and
     * last GTID mode, and the alphabetically last errant GTID set.
     */
    record Gtids(String mode, String minReplicaMode, String maxReplicaMode, String maxErrantGtidSet) {}

    /** @param suppressesRecovery whether a downtime suppresses the recovery */
    record Downtimes(Optional<Downtime> serverDowntime, boolean areReplicasDowntimed, boolean suppressesRecovery) {}

    AnalysisJson key(InstanceKey newKey) {
        this.key = newKey;
        return this;
    }

    AnalysisJson source(InstanceKey newSource) {
        this.source = newSource;
        return this;
    }

    AnalysisJson cluster(ClusterInfoJson newCluster) {
        this.cluster = newCluster;
        return this;
    }

    AnalysisJson location(ServerLocation newLocation, BinlogCoordinates newCoordinates) {
        this.serverLocation = newLocation;
        this.coordinates = newCoordinates;
        return this;
    }

    AnalysisJson role(TopologyRole newRole) {
        this.role = newRole;
        return this;
    }

    AnalysisJson probeStatus(ProbeStatus newProbeStatus) {
        this.probeStatus = newProbeStatus;
        return this;
    }

    AnalysisJson replicas(Replicas newReplicas) {
        this.replicas = newReplicas;
        return this;
    }

    AnalysisJson replicaTraits(ReplicaTraits newReplicaTraits, LoggingReplicas newLoggingReplicas, Gtids newGtids) {
        this.replicaTraits = newReplicaTraits;
        this.loggingReplicas = newLoggingReplicas;
        this.gtids = newGtids;
        return this;
    }

    AnalysisJson semiSync(SemiSync newSemiSync, int enabledReplicas) {
        this.semiSync = newSemiSync;
        this.semiSyncReplicas = enabledReplicas;
        return this;
    }

    /** @param newWarnings the structure warnings in order; an empty list is written as {@code null} */
    AnalysisJson diagnosis(String code, String newDescription, List<String> newWarnings, String hint) {
        this.analysis = code;
        this.description = newDescription;
        this.structureWarnings = List.copyOf(newWarnings);
        this.commandHint = hint;
        return this;
    }

    AnalysisJson downtimes(Downtimes newDowntimes, Instant newNow) {
        this.downtimes = newDowntimes;
        this.now = newNow;
        return this;
    }

    AnalysisJson processingNode(String hostname, String token, String newStartActivePeriod) {
        this.node = hostname;
        this.nodeToken = token;
        this.startActivePeriod = newStartActivePeriod;
        return this;
    }

    @Override
    public void writeTo(JsonGenerator json) throws IOException {
        json.writeStartObject();
        writeServer(json);
        writeReplicas(json);
        writeDiagnosis(json);
        writeReplicaTraits(json);
        writeRemainingFields(json);
        json.writeEndObject();
    }

    private void writeServer(JsonGenerator json) throws IOException {
        KeyJson.writeField(json, "AnalyzedInstanceKey", key);
        KeyJson.writeField(json, "AnalyzedInstanceMasterKey", source);
        json.writeFieldName("ClusterDetails");
        cluster.writeTo(json);
        json.writeStringField("AnalyzedInstanceDataCenter", serverLocation.dataCenter());
        json.writeStringField("AnalyzedInstanceRegion", serverLocation.region());
        json.writeStringField("AnalyzedInstancePhysicalEnvironment", serverLocation.environment());
        KeyJson.writeCoordinates(json, "AnalyzedInstanceBinlogCoordinates", coordinates);
        json.writeBooleanField("IsMaster", role.isPrimary());
        json.writeBooleanField("IsReplicationGroupMember", role.isGroupMember());
        json.writeBooleanField("IsCoMaster", role.isCoPrimary());
        json.writeBooleanField("LastCheckValid", probeStatus.isReachable());
        json.writeBooleanField("LastCheckPartialSuccess", probeStatus.isPartialSuccess());
    }

    private void writeReplicas(JsonGenerator json) throws IOException {
        json.writeNumberField("CountReplicas", replicas.count());
        json.writeNumberField("CountValidReplicas", replicas.reachable());
        json.writeNumberField("CountValidReplicatingReplicas", replicas.replicating());
        json.writeNumberField("CountReplicasFailingToConnectToMaster", replicas.failingToConnect());
        json.writeNumberField("CountDowntimedReplicas", replicas.downtimed());
        json.writeNumberField("ReplicationDepth", role.depth());
        KeyJson.writeKeys(json, "Replicas", replicas.keys());
        KeyJson.writeKeys(json, "SlaveHosts", replicas.keys());
        json.writeBooleanField("IsFailingToConnectToMaster", probeStatus.isFailingToConnect());
    }

    private void writeDiagnosis(JsonGenerator json) throws IOException {
        json.writeStringField("Analysis", analysis);
        json.writeStringField("Description", description);
        json.writeFieldName("StructureAnalysis");
        Json.arrayOrNull(structureWarnings, JsonGenerator::writeString).writeTo(json);
        json.writeBooleanField("IsDowntimed", downtimes.serverDowntime().isPresent());
        json.writeBooleanField("IsReplicasDowntimed", downtimes.areReplicasDowntimed());
        json.writeStringField(
                "DowntimeEndTimestamp",
                Timestamps.format(downtimes.serverDowntime().map(Downtime::ends)));
        json.writeNumberField(
                "DowntimeRemainingSeconds",
                downtimes
                        .serverDowntime()
                        .map(d -> Duration.between(d.ends(), now).toSeconds())
                        .orElse(0L));
        json.writeBooleanField("IsBinlogServer", role.isBinlogServer());
    }

    private void writeReplicaTraits(JsonGenerator json) throws IOException {
        json.writeBooleanField("PseudoGTIDImmediateTopology", replicaTraits.pseudoGtid());
        json.writeBooleanField("OracleGTIDImmediateTopology", replicaTraits.oracleGtid());
        json.writeBooleanField("MariaDBGTIDImmediateTopology", replicaTraits.mariaDbGtid());
        json.writeBooleanField("BinlogServerImmediateTopology", replicaTraits.binlogServers());
        json.writeBooleanField("SemiSyncMasterEnabled", semiSync.sourceEnabled());
        json.writeBooleanField("SemiSyncMasterStatus", semiSync.sourceActive());
        json.writeNumberField("SemiSyncMasterWaitForReplicaCount", semiSync.waitForReplicas());
        json.writeNumberField("SemiSyncMasterClients", semiSync.sourceClients());
        json.writeNumberField("CountSemiSyncReplicasEnabled", semiSyncReplicas);
        json.writeNumberField("CountLoggingReplicas", loggingReplicas.total());
        json.writeNumberField("CountStatementBasedLoggingReplicas", loggingReplicas.statementFormat());
        json.writeNumberField("CountMixedBasedLoggingReplicas", loggingReplicas.mixedFormat());
        json.writeNumberField("CountRowBasedLoggingReplicas", loggingReplicas.rowFormat());
        json.writeNumberField("CountDistinctMajorVersionsLoggingReplicas", loggingReplicas.releaseSeriesCount());
        json.writeNumberField("CountDelayedReplicas", loggingReplicas.delayed());
        json.writeNumberField("CountLaggingReplicas", loggingReplicas.lagging());
    }

    private void writeRemainingFields(JsonGenerator json) throws IOException {
        json.writeBooleanField("IsActionableRecovery", false);
        json.writeStringField("ProcessingNodeHostname", node);
        json.writeStringField("ProcessingNodeToken", nodeToken);
        json.writeNumberField("CountAdditionalAgreeingNodes", 0);
        json.writeStringField("StartActivePeriod", startActivePeriod);
        json.writeBooleanField("SkippableDueToDowntime", downtimes.suppressesRecovery());
        json.writeStringField("GTIDMode", gtids.mode());
        json.writeStringField("MinReplicaGTIDMode", gtids.minReplicaMode());
        json.writeStringField("MaxReplicaGTIDMode", gtids.maxReplicaMode());
        json.writeStringField("MaxReplicaGTIDErrant", gtids.maxErrantGtidSet());
        json.writeStringField("CommandHint", commandHint);
        json.writeBooleanField("IsReadOnly", role.isReadOnly());
    }
}
