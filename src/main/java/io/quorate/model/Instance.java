package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.pcollections.TreePSet;

/**
 * The immutable result of one successful probe of a server. {@link Observation} adds failed probes, {@link Annotations}
 * adds operator metadata, and {@link Topology} adds the relations between servers.
 *
 * @param key the server's key after name resolution
 * @param alias the result of {@code DetectInstanceAliasQuery}; empty if not configured
 * @param serverId {@code server_id}
 * @param serverUuid {@code server_uuid}; empty on MariaDB
 * @param uptime the time since the server process started
 * @param isReadOnly {@code read_only}
 * @param isSuperReadOnly {@code super_read_only}; false if the server lacks the variable
 * @param channels the replication channels, default channel first; empty if the server is not a replica
 * @param lag the result of {@code ReplicationLagQuery} if configured, otherwise the default channel's lag
 * @param replicas the replicas listed by {@code SHOW REPLICAS} or the process list
 * @param promotionRule the result of {@code DetectPromotionRuleQuery}; empty if not configured
 * @param clusterAlias the result of {@code DetectClusterAliasQuery}; empty if not configured
 * @param clusterDomain the result of {@code DetectClusterDomainQuery}; empty if not configured
 * @param usesPseudoGtid true if {@code DetectPseudoGTIDQuery} says so, or if Pseudo-GTID entries are being injected
 *     into the cluster
 * @param replicationCredentialsAvailable whether the replication credentials can be read from the server
 */
public record Instance(
        InstanceKey key,
        String alias,
        long serverId,
        String serverUuid,
        ServerVersion version,
        Duration uptime,
        boolean isReadOnly,
        boolean isSuperReadOnly,
        BinaryLog binaryLog,
        GtidState gtid,
        List<ReplicationChannel> channels,
        ReplicationLag lag,
        SemiSync semiSync,
        Optional<GroupMembership> group,
        SortedSet<InstanceKey> replicas,
        @JsonProperty("place") ServerLocation location,
        Optional<PromotionRule> promotionRule,
        String clusterAlias,
        String clusterDomain,
        boolean usesPseudoGtid,
        boolean replicationCredentialsAvailable,
        @JsonProperty("hindrances") ServerImpairments impairments,
        ScheduledEvents events,
        ServerSettings settings) {

    public Instance {
        channels = List.copyOf(channels);
        // A TreePSet is immutable, so the copies of a probe result can share it.
        replicas = replicas instanceof TreePSet ? replicas : TreePSet.from(replicas);
    }

    /**
     * The first channel with a source, which determines the server's position in its topology; empty if the server is
     * not a replica.
     */
    public Optional<ReplicationChannel> channel() {
        // An index avoids an iterator; every analysis calls this dozens of times for each server.
        for (int i = 0; i < channels.size(); i++) {
            ReplicationChannel channel = channels.get(i);
            String host = channel.source().host();
            if (!host.isEmpty() && !host.equals("_") && channel.source().port() != 0) {
                return Optional.of(channel);
            }
        }
        return Optional.empty();
    }

    /** Empty without GTIDs. */
    public Optional<GtidSet> executedGtids() {
        return gtid.executed();
    }

    /** Whether the server has a source, even if it is detached or replication is stopped. */
    public boolean isReplica() {
        return channel().isPresent();
    }

    /** While commits wait, MySQL's binary log grows with each new client, but its executed GTIDs do not. */
    public boolean hasNoCommitSince(Instance earlier) {
        return binaryLog.coordinates().equals(earlier.binaryLog.coordinates())
                || gtid.executed()
                        .filter(executed ->
                                !executed.isEmpty() && earlier.gtid.executed().equals(Optional.of(executed)))
                        .isPresent();
    }

    /** Whether both replication threads are running. */
    public boolean isReplicating() {
        return channel().map(ReplicationChannel::isReplicating).orElse(false);
    }

    public boolean isGroupSecondary() {
        return group.map(GroupMembership::isSecondary).orElse(false);
    }

    /**
     * The server's parent in the topology: the group's primary for a Group Replication secondary, otherwise the
     * channel's source. Empty for the root of a topology and for a detached replica.
     */
    public Optional<InstanceKey> upstream() {
        if (isGroupSecondary()) {
            return group.flatMap(GroupMembership::primary);
        }
        ReplicationChannel channel = channel().orElse(null);
        return channel != null && channel.source().isValid() ? Optional.of(channel.source()) : Optional.empty();
    }

    /**
     * Whether stopping the channel would lose its replication account. That happens if the account is not stored on the
     * server and {@code ReplicationCredentialsQuery} is not set.
     */
    public boolean losesAccountOnStop(String channel) {
        return impairments.channelsWithoutAccount().contains(channel);
    }

    public boolean isBinlogServer() {
        return version.isBinlogServer();
    }

    /** Zero if the server is not a replica. */
    public Duration configuredDelay() {
        return channel().map(ReplicationChannel::configuredDelay).orElse(Duration.ZERO);
    }

    public boolean usesOracleGtid() {
        return channel()
                .map(c -> c.gtidMode() == ReplicationChannel.Positioning.ORACLE_GTID)
                .orElse(false);
    }

    public boolean usesMariaDbGtid() {
        return channel()
                .map(c -> c.gtidMode() == ReplicationChannel.Positioning.MARIADB_GTID)
                .orElse(false);
    }

    public Instance withGtid(GtidState newGtid) {
        return copy(newGtid, channels, lag, semiSync);
    }

    public Instance withChannels(List<ReplicationChannel> newChannels) {
        return copy(gtid, newChannels, lag, semiSync);
    }

    public Instance withLag(ReplicationLag newLag) {
        return copy(gtid, channels, newLag, semiSync);
    }

    public Instance withSemiSync(SemiSync newSemiSync) {
        return copy(gtid, channels, lag, newSemiSync);
    }

    private Instance copy(
            GtidState newGtid, List<ReplicationChannel> newChannels, ReplicationLag newLag, SemiSync newSemiSync) {
        return new Instance(
                key,
                alias,
                serverId,
                serverUuid,
                version,
                uptime,
                isReadOnly,
                isSuperReadOnly,
                binaryLog,
                newGtid,
                newChannels,
                newLag,
                newSemiSync,
                group,
                replicas,
                location,
                promotionRule,
                clusterAlias,
                clusterDomain,
                usesPseudoGtid,
                replicationCredentialsAvailable,
                impairments,
                events,
                settings);
    }

    /** Returns a copy with the lag, location, promotion rule and query errors of a later probe. */
    public Instance withQueryResultsOf(Instance laterProbe) {
        return withQueryResults(laterProbe, impairments.withQueryErrors(laterProbe.impairments.queryErrors()));
    }

    public Instance withImpairments(ServerImpairments newImpairments) {
        return withQueryResults(this, newImpairments);
    }

    private Instance withQueryResults(Instance laterProbe, ServerImpairments newImpairments) {
        return new Instance(
                key,
                alias,
                serverId,
                serverUuid,
                version,
                uptime,
                isReadOnly,
                isSuperReadOnly,
                binaryLog,
                gtid,
                channels,
                laterProbe.lag,
                semiSync,
                group,
                replicas,
                laterProbe.location,
                laterProbe.promotionRule,
                clusterAlias,
                clusterDomain,
                usesPseudoGtid,
                replicationCredentialsAvailable,
                newImpairments,
                events,
                settings);
    }

    public Instance withPseudoGtid(boolean isUsed) {
        return new Instance(
                key,
                alias,
                serverId,
                serverUuid,
                version,
                uptime,
                isReadOnly,
                isSuperReadOnly,
                binaryLog,
                gtid,
                channels,
                lag,
                semiSync,
                group,
                replicas,
                location,
                promotionRule,
                clusterAlias,
                clusterDomain,
                isUsed,
                replicationCredentialsAvailable,
                impairments,
                events,
                settings);
    }
}
