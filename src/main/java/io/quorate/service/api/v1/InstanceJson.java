package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.model.BinaryLog;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Downtime;
import io.quorate.model.GroupMembership;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Problem;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerCondition;
import io.quorate.model.ServerLocation;
import io.quorate.model.ServerVersion;
import io.quorate.model.ThreadState;
import io.quorate.model.Thresholds;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.service.api.Json;
import io.quorate.service.api.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Writes one server in orchestrator's format: 88 fields in orchestrator's order. Fields that orchestrator renamed are
 * written under both the old and the new name, and its two misspelled names are kept. For a server that was never
 * reached, the values are zeros and empty strings.
 */
public final class InstanceJson {

    private final Topology topology;
    private final String clusterAlias;
    private final Thresholds thresholds;
    private final Instant now;

    /**
     * @param topology the cluster that the servers belong to
     * @param clusterAlias the detected or overridden alias; empty if there is none
     * @param now the reference time for ages and downtimes
     */
    public InstanceJson(Topology topology, String clusterAlias, Thresholds thresholds, Instant now) {
        this.topology = topology;
        this.clusterAlias = clusterAlias;
        this.thresholds = thresholds;
        this.now = now;
    }

    public Json.Body of(Member member) {
        return json -> write(json, member);
    }

    public void write(JsonGenerator json, Member member) throws IOException {
        Optional<Instance> instance = member.instance();
        Optional<ReplicationChannel> channel = instance.flatMap(Instance::channel);
        ServerCondition condition = ServerCondition.of(member, thresholds, now);
        json.writeStartObject();
        writeIdentity(json, member, instance);
        writeBinaryLog(json, instance.map(Instance::binaryLog).orElse(BinaryLog.DISABLED));
        writeSource(json, member, channel);
        writeThreads(json, channel);
        writeGtidUse(json, instance, channel);
        writeCoordinates(json, channel);
        writeLag(json, member, instance, channel);
        writeTopology(json, member, instance);
        writeCredentials(json, instance, channel);
        writeSemiSync(json, instance.map(Instance::semiSync).orElse(SemiSync.NONE));
        writeProbeTimes(json, member.observation(), condition);
        writeMetadata(json, member);
        json.writeBooleanField("AllowTLS", channel.map(c -> c.security().tls()).orElse(false));
        Json.writeStrings(
                json,
                "Problems",
                condition.problems().stream().map(Problem::apiName).toList());
        KeyJson.writeNanos(json, "LastDiscoveryLatency", member.observation().latency());
        writeGroup(json, instance.flatMap(Instance::group));
        json.writeEndObject();
    }

    private static void writeIdentity(JsonGenerator json, Member member, Optional<Instance> instance)
            throws IOException {
        Optional<ServerVersion> version = instance.map(Instance::version);
        KeyJson.writeField(json, "Key", member.key());
        json.writeStringField("InstanceAlias", instance.map(Instance::alias).orElse(""));
        json.writeNumberField(
                "Uptime", instance.map(Instance::uptime).orElse(Duration.ZERO).toSeconds());
        json.writeNumberField("ServerID", instance.map(Instance::serverId).orElse(0L));
        json.writeStringField("ServerUUID", instance.map(Instance::serverUuid).orElse(""));
        json.writeStringField("Version", version.map(ServerVersion::text).orElse(""));
        json.writeStringField(
                "VersionComment", version.map(ServerVersion::comment).orElse(""));
        json.writeStringField(
                "FlavorName", version.map(v -> v.flavor().displayName()).orElse(""));
        json.writeBooleanField("ReadOnly", instance.map(Instance::isReadOnly).orElse(false));
    }

    private static void writeBinaryLog(JsonGenerator json, BinaryLog log) throws IOException {
        json.writeStringField("Binlog_format", log.format());
        json.writeStringField("BinlogRowImage", log.rowImage());
        json.writeBooleanField("LogBinEnabled", log.isEnabled());
        json.writeBooleanField("LogSlaveUpdatesEnabled", log.logsReplicaUpdates());
        json.writeBooleanField("LogReplicationUpdatesEnabled", log.logsReplicaUpdates());
        KeyJson.writeCoordinates(json, "SelfBinlogCoordinates", log.coordinates());
    }

    private void writeSource(JsonGenerator json, Member member, Optional<ReplicationChannel> channel)
            throws IOException {
        KeyJson.writeField(json, "MasterKey", channel.map(ReplicationChannel::source));
        json.writeStringField(
                "MasterUUID", channel.map(ReplicationChannel::sourceUuid).orElse(""));
        json.writeStringField("AncestryUUID", AncestryUuids.of(topology, member));
        json.writeBooleanField(
                "IsDetachedMaster", channel.map(c -> c.source().isDetached()).orElse(false));
    }

    private static void writeThreads(JsonGenerator json, Optional<ReplicationChannel> channel) throws IOException {
        boolean isSqlThreadRunning = channel.map(c -> c.sqlThread().isRunning()).orElse(false);
        boolean isIoThreadRunning = channel.map(c -> c.ioThread().isRunning()).orElse(false);
        json.writeBooleanField("Slave_SQL_Running", isSqlThreadRunning);
        json.writeBooleanField("ReplicationSQLThreadRuning", isSqlThreadRunning);
        json.writeBooleanField("Slave_IO_Running", isIoThreadRunning);
        json.writeBooleanField("ReplicationIOThreadRuning", isIoThreadRunning);
        json.writeNumberField("ReplicationSQLThreadState", threadStateCode(channel.map(ReplicationChannel::sqlThread)));
        json.writeNumberField("ReplicationIOThreadState", threadStateCode(channel.map(ReplicationChannel::ioThread)));
    }

    private static int threadStateCode(Optional<ThreadState> thread) {
        if (thread.isEmpty()) {
            return -1;
        }
        return switch (thread.get()) {
            case STOPPED -> 0;
            case RUNNING -> 1;
            case CONNECTING -> 2;
        };
    }

    private static void writeGtidUse(
            JsonGenerator json, Optional<Instance> instance, Optional<ReplicationChannel> channel) throws IOException {
        GtidState gtid = instance.map(Instance::gtid).orElse(GtidState.NONE);
        json.writeBooleanField(
                "HasReplicationFilters",
                channel.map(ReplicationChannel::isFiltered).orElse(false));
        json.writeStringField("GTIDMode", gtid.mode());
        json.writeBooleanField("SupportsOracleGTID", gtid.supportsOracleGtid());
        json.writeBooleanField(
                "UsingOracleGTID", instance.map(Instance::usesOracleGtid).orElse(false));
        json.writeBooleanField(
                "UsingMariaDBGTID", instance.map(Instance::usesMariaDbGtid).orElse(false));
        json.writeBooleanField(
                "UsingPseudoGTID", instance.map(Instance::usesPseudoGtid).orElse(false));
    }

    private static void writeCoordinates(JsonGenerator json, Optional<ReplicationChannel> channel) throws IOException {
        BinlogCoordinates emptyRelayCoordinates = BinlogCoordinates.relay("", 0);
        KeyJson.writeCoordinates(
                json,
                "ReadBinlogCoordinates",
                channel.map(ReplicationChannel::readCoordinates).orElse(BinlogCoordinates.NONE));
        BinlogCoordinates executed =
                channel.map(ReplicationChannel::executedCoordinates).orElse(BinlogCoordinates.NONE);
        KeyJson.writeCoordinates(json, "ExecBinlogCoordinates", executed);
        json.writeBooleanField("IsDetached", executed.file().startsWith("//"));
        KeyJson.writeCoordinates(
                json,
                "RelaylogCoordinates",
                channel.map(ReplicationChannel::relayCoordinates).orElse(emptyRelayCoordinates));
        json.writeStringField(
                "LastSQLError", channel.map(c -> c.sqlError().message()).orElse(""));
        json.writeStringField(
                "LastIOError", channel.map(c -> c.ioError().message()).orElse(""));
    }

    private static void writeLag(
            JsonGenerator json, Member member, Optional<Instance> instance, Optional<ReplicationChannel> channel)
            throws IOException {
        GtidState gtid = instance.map(Instance::gtid).orElse(GtidState.NONE);
        KeyJson.writeNullableLong(
                json, "SecondsBehindMaster", channel.flatMap(c -> c.lag().seconds()));
        json.writeNumberField(
                "SQLDelay",
                instance.map(Instance::configuredDelay).orElse(Duration.ZERO).toSeconds());
        json.writeStringField(
                "ExecutedGtidSet",
                formatGtidSet(member.observation().fullInstance().flatMap(Instance::executedGtids)));
        json.writeStringField("GtidPurged", formatGtidSet(gtid.purged()));
        json.writeStringField("GtidErrant", formatGtidSet(gtid.errant()));
        KeyJson.writeNullableLong(json, "SlaveLagSeconds", member.lag().seconds());
        KeyJson.writeNullableLong(json, "ReplicationLagSeconds", member.lag().seconds());
    }

    private static String formatGtidSet(Optional<GtidSet> set) {
        return set.map(GtidSet::toString).orElse("");
    }

    private void writeTopology(JsonGenerator json, Member member, Optional<Instance> instance) throws IOException {
        SortedSet<InstanceKey> replicas =
                new TreeSet<>(instance.map(Instance::replicas).orElse(new TreeSet<>()));
        // A source keeps listing a dead replica until the source next writes to that replica's connection, so replicas
        // that refuse connections are left out.
        replicas.removeIf(key -> topology.member(key)
                .flatMap(replica -> replica.observation().failure())
                .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                .isPresent());
        topology.replicasOf(member.key()).stream()
                .filter(Member::isLastCheckValid)
                .forEach(replica -> replicas.add(replica.key()));
        KeyJson.writeKeys(json, "SlaveHosts", replicas);
        KeyJson.writeKeys(json, "Replicas", replicas);
        json.writeStringField("ClusterName", topology.name());
        json.writeStringField("SuggestedClusterAlias", clusterAlias);
        ServerLocation serverLocation = member.location();
        json.writeStringField("DataCenter", serverLocation.dataCenter());
        json.writeStringField("Region", serverLocation.region());
        json.writeStringField("PhysicalEnvironment", serverLocation.environment());
        json.writeNumberField("ReplicationDepth", member.depth());
        json.writeBooleanField("IsCoMaster", member.isCoPrimary());
    }

    private static void writeCredentials(
            JsonGenerator json, Optional<Instance> instance, Optional<ReplicationChannel> channel) throws IOException {
        json.writeBooleanField(
                "HasReplicationCredentials",
                channel.map(c -> !c.user().isEmpty()).orElse(false));
        json.writeBooleanField(
                "ReplicationCredentialsAvailable",
                instance.map(Instance::replicationCredentialsAvailable).orElse(false));
    }

    private static void writeSemiSync(JsonGenerator json, SemiSync semiSync) throws IOException {
        json.writeBooleanField("SemiSyncAvailable", semiSync.isAvailable());
        json.writeNumberField("SemiSyncPriority", semiSync.priority());
        json.writeBooleanField("SemiSyncMasterEnabled", semiSync.sourceEnabled());
        json.writeBooleanField("SemiSyncReplicaEnabled", semiSync.replicaEnabled());
        json.writeNumberField("SemiSyncMasterTimeout", semiSync.sourceTimeout().toMillis());
        json.writeNumberField("SemiSyncMasterWaitForReplicaCount", semiSync.waitForReplicas());
        json.writeBooleanField("SemiSyncMasterStatus", semiSync.sourceActive());
        json.writeNumberField("SemiSyncMasterClients", semiSync.sourceClients());
        json.writeBooleanField("SemiSyncReplicaStatus", semiSync.replicaActive());
    }

    private void writeProbeTimes(JsonGenerator json, Observation observation, ServerCondition condition)
            throws IOException {
        json.writeStringField("LastSeenTimestamp", Timestamps.format(observation.lastSeen()));
        json.writeBooleanField("IsLastCheckValid", observation.isLastCheckValid());
        json.writeBooleanField("IsUpToDate", condition.isUpToDate());
        json.writeBooleanField("IsRecentlyChecked", condition.isRecentlyChecked());
        KeyJson.writeNullableLong(
                json,
                "SecondsSinceLastSeen",
                observation
                        .lastSeen()
                        .map(at -> Math.max(0, Duration.between(at, now).toSeconds())));
    }

    private void writeMetadata(JsonGenerator json, Member member) throws IOException {
        Optional<Downtime> downtime = member.downtimeAt(now);
        json.writeNumberField("CountMySQLSnapshots", 0);
        json.writeBooleanField("IsCandidate", member.promotionRule().isMustOrPrefer());
        json.writeStringField("PromotionRule", member.promotionRule().apiName());
        json.writeBooleanField("IsDowntimed", downtime.isPresent());
        json.writeStringField("DowntimeReason", downtime.map(Downtime::reason).orElse(""));
        json.writeStringField("DowntimeOwner", downtime.map(Downtime::owner).orElse(""));
        json.writeStringField("DowntimeEndTimestamp", Timestamps.format(downtime.map(Downtime::ends)));
        KeyJson.writeNanos(
                json,
                "ElapsedDowntime",
                downtime.map(d -> Duration.ofSeconds(
                                Duration.between(d.begins(), now).toSeconds()))
                        .orElse(Duration.ZERO));
        json.writeStringField("UnresolvedHostname", member.annotations().advertisedHost());
    }

    private static void writeGroup(JsonGenerator json, Optional<GroupMembership> group) throws IOException {
        json.writeStringField(
                "ReplicationGroupName", group.map(GroupMembership::groupName).orElse(""));
        json.writeBooleanField(
                "ReplicationGroupIsSinglePrimary",
                group.map(GroupMembership::isSinglePrimary).orElse(false));
        json.writeStringField(
                "ReplicationGroupMemberState", group.map(GroupMembership::state).orElse(""));
        json.writeStringField(
                "ReplicationGroupMemberRole", group.map(GroupMembership::role).orElse(""));
        KeyJson.writeKeys(
                json,
                "ReplicationGroupMembers",
                new TreeSet<>(group.map(GroupMembership::members).orElse(List.of())));
        KeyJson.writeField(json, "ReplicationGroupPrimaryInstanceKey", group.flatMap(GroupMembership::primary));
    }
}
