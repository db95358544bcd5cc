package io.quorate.service.api.v2;

import io.quorate.model.BinaryLog;
import io.quorate.model.GroupMembership;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import java.util.List;
import java.util.Optional;

@ApiDoc("A server's state at its last successful probe.")
public record ServerDocument(
        @ApiDoc("MySQL, MariaDB, Percona …") String flavor,
        String version,
        long serverId,
        @ApiDoc("Null if the server has no server_uuid.") Optional<String> serverUuid,
        long uptimeSeconds,
        boolean isReadOnly,
        boolean isSuperReadOnly,
        @ApiDoc("Null if binary logging is disabled.") Optional<BinaryLogDocument> binaryLog,
        GtidDocument gtid,

        @ApiDoc("The default channel first; empty if the server is not a replica.")
        List<ChannelDocument> channels,

        @ApiDoc("Null when the plugins are not loaded.") Optional<SemiSyncDocument> semiSync,
        @ApiDoc("Null outside Group Replication.") Optional<GroupDocument> group,
        @ApiDoc("The replicas that the server reports.") List<String> reportedReplicas,
        boolean usesPseudoGtid) {

    @ApiDoc("A server's own binary log.")
    public record BinaryLogDocument(
            String format,

            @ApiDoc("Null if the server has no binlog_row_image.")
            Optional<String> rowImage,

            @ApiDoc("Whether log_replica_updates is on.") boolean logsReplicaUpdates,

            @ApiDoc("The current binlog coordinates.") Optional<ChannelDocument.Coordinates> end) {

        static BinaryLogDocument of(BinaryLog log) {
            return new BinaryLogDocument(
                    log.format(),
                    Optional.of(log.rowImage()).filter(image -> !image.isEmpty()),
                    log.logsReplicaUpdates(),
                    ChannelDocument.Coordinates.of(log.coordinates()));
        }
    }

    @ApiDoc("GTID state; a field is null if unsupported or not reported.")
    public record GtidDocument(
            Optional<String> mode,
            Optional<String> executed,
            Optional<String> purged,

            @ApiDoc("The errant GTID set; empty for none.") Optional<String> errant) {

        static GtidDocument of(GtidState gtid) {
            return new GtidDocument(
                    Optional.of(gtid.mode()).filter(mode -> !mode.isEmpty()),
                    gtid.executed().map(Object::toString),
                    gtid.purged().map(Object::toString),
                    gtid.errant().map(Object::toString));
        }
    }

    @ApiDoc("Semi-synchronous replication.")
    public record SemiSyncDocument(
            @ApiDoc("Whether semi-sync is enabled on the source side.")
            boolean isSourceEnabled,

            @ApiDoc("Whether commits wait for acknowledgements; false after a semi-sync timeout.")
            boolean isSourceActive,

            long sourceTimeoutMillis,
            int waitForReplicas,
            int connectedReplicas,

            @ApiDoc("Sessions whose commits wait for acknowledgements.")
            int waitingCommits,

            @ApiDoc("Whether semi-sync is enabled on the replica side.")
            boolean isReplicaEnabled,

            @ApiDoc("Whether the replica sends acknowledgements.")
            boolean isReplicaActive) {

        static SemiSyncDocument of(SemiSync semiSync) {
            return new SemiSyncDocument(
                    semiSync.sourceEnabled(),
                    semiSync.sourceActive(),
                    semiSync.sourceTimeout().toMillis(),
                    semiSync.waitForReplicas(),
                    semiSync.sourceClients(),
                    semiSync.waitingCommits(),
                    semiSync.replicaEnabled(),
                    semiSync.replicaActive());
        }
    }

    @ApiDoc("Group Replication membership.")
    public record GroupDocument(
            String name, String state, String role, List<String> otherMembers, Optional<String> primary) {

        static GroupDocument of(GroupMembership group) {
            return new GroupDocument(
                    group.groupName(),
                    group.state(),
                    group.role(),
                    group.members().stream().map(InstanceKey::toString).toList(),
                    group.primary().map(InstanceKey::toString));
        }
    }

    /**
     * @param fullInstance the server with all its channels and GTIDs; differs from {@code instance} only for a
     *     multi-source replica
     */
    static ServerDocument of(Instance instance, Instance fullInstance) {
        return new ServerDocument(
                instance.version().flavor().displayName(),
                instance.version().text(),
                instance.serverId(),
                Optional.of(instance.serverUuid()).filter(uuid -> !uuid.isEmpty()),
                instance.uptime().toSeconds(),
                instance.isReadOnly(),
                instance.isSuperReadOnly(),
                instance.binaryLog().isEnabled()
                        ? Optional.of(BinaryLogDocument.of(instance.binaryLog()))
                        : Optional.empty(),
                GtidDocument.of(instance.gtid()
                        .errant()
                        .map(fullInstance.gtid()::withErrant)
                        .orElse(fullInstance.gtid())),
                fullInstance.channels().stream().map(ChannelDocument::of).toList(),
                instance.semiSync().isAvailable()
                        ? Optional.of(SemiSyncDocument.of(instance.semiSync()))
                        : Optional.empty(),
                instance.group().map(GroupDocument::of),
                instance.replicas().stream().map(InstanceKey::toString).toList(),
                instance.usesPseudoGtid());
    }
}
