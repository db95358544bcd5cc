package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The last known facts about a server, for a node that starts while the server is unreachable and so cannot probe it.
 * The record is part of the replicated state, so its component names are a storage format. It is rewritten only when
 * the server's role, settings or addresses change.
 *
 * @param seenAt the start of the probe that this record comes from
 * @param executedGtids for a primary, its executed GTID set at that time, which may have grown since; empty for
 *     other servers
 * @param addresses the addresses that the host name resolved to
 * @param aliases other names that the server's replicas use for it
 */
public record LastKnownServer(
        InstanceKey key,
        Instant seenAt,
        @JsonProperty("executed") String executedGtids,
        Profile profile,
        List<String> addresses,
        List<InstanceKey> aliases) {

    /** A longer GTID set is not stored, to limit the size of the replicated state. */
    private static final int MAX_GTID_SET_LENGTH = 4096;

    private static final int MAX_EVENTS = 500;

    public LastKnownServer {
        addresses = List.copyOf(addresses);
        aliases = List.copyOf(aliases);
    }

    /** The parts of {@link Instance} that rarely change. */
    public record Profile(
            long serverId,
            String serverUuid,
            String version,
            String versionComment,
            boolean isReadOnly,
            @JsonProperty("logging") StoredBinaryLog binaryLog,
            @JsonProperty("links") List<StoredChannel> channels,
            StoredSemiSync semiSync,
            Optional<GroupMembership> group,
            @JsonProperty("place") ServerLocation location,
            String alias,
            String clusterAlias,
            String clusterDomain,
            List<ScheduledEvents.Name> runningEvents) {

        public Profile {
            channels = List.copyOf(channels);
            runningEvents = List.copyOf(runningEvents);
        }

        static Profile of(Instance server) {
            List<StoredChannel> channels = new ArrayList<>(1);
            for (ReplicationChannel channel : server.channels()) {
                channels.add(new StoredChannel(channel.name(), channel.source(), channel.user(), channel.gtidMode()));
            }
            List<ScheduledEvents.Name> events = server.events().running();
            return new Profile(
                    server.serverId(),
                    server.isBinlogServer() ? "" : server.serverUuid(),
                    server.version().text(),
                    server.version().comment(),
                    server.isReadOnly(),
                    StoredBinaryLog.of(server),
                    channels,
                    StoredSemiSync.of(server.semiSync()),
                    server.group(),
                    server.location(),
                    server.alias(),
                    server.clusterAlias(),
                    server.clusterDomain(),
                    events.isEmpty()
                            ? events
                            : events.stream()
                                    .sorted(Comparator.comparing(ScheduledEvents.Name::toString))
                                    .limit(MAX_EVENTS)
                                    .toList());
        }
    }

    /** Binary log settings. */
    public record StoredBinaryLog(
            boolean isEnabled,
            boolean logsReplicaUpdates,
            String format,
            String rowImage,
            String gtidMode,
            boolean usesPseudoGtid) {

        static StoredBinaryLog of(Instance server) {
            BinaryLog log = server.binaryLog();
            return new StoredBinaryLog(
                    log.isEnabled(),
                    log.logsReplicaUpdates(),
                    log.format(),
                    log.rowImage(),
                    server.gtid().mode(),
                    server.usesPseudoGtid());
        }

        BinaryLog toBinaryLog() {
            return new BinaryLog(isEnabled, logsReplicaUpdates, format, rowImage, BinlogCoordinates.NONE);
        }
    }

    /** A replication channel. */
    public record StoredChannel(
            String name, InstanceKey source, String user, ReplicationChannel.Positioning positioning) {

        /**
         * The I/O thread is reported as connecting, so the channel counts neither as replicating nor as stopped by an
         * operator.
         */
        ReplicationChannel toChannel() {
            return new ReplicationChannel(
                    name,
                    source,
                    "",
                    user,
                    ThreadState.CONNECTING,
                    ThreadState.RUNNING,
                    ReplicationError.NONE,
                    ReplicationError.NONE,
                    BinlogCoordinates.NONE,
                    BinlogCoordinates.NONE,
                    BinlogCoordinates.NONE,
                    Optional.empty(),
                    positioning,
                    ReplicationLag.UNKNOWN,
                    Duration.ZERO,
                    false,
                    ChannelSecurity.PLAIN);
        }
    }

    /** The semi-sync settings, stored so that a failover can apply them to the new primary. */
    public record StoredSemiSync(
            boolean isAvailable,
            boolean sourceEnabled,
            Duration timeout,
            int waitForReplicas,
            @JsonProperty("waitsAlone") boolean waitsWithoutReplicas,
            boolean replicaEnabled,
            int priority,
            boolean isLossless) {

        static StoredSemiSync of(SemiSync semiSync) {
            return new StoredSemiSync(
                    semiSync.isAvailable(),
                    semiSync.sourceEnabled(),
                    semiSync.sourceTimeout(),
                    semiSync.waitForReplicas(),
                    semiSync.waitsWithoutReplicas(),
                    semiSync.replicaEnabled(),
                    semiSync.priority(),
                    semiSync.isLossless());
        }

        /** The status of an older probe remains valid only if the settings are the same. */
        public SemiSync applyTo(SemiSync probed) {
            return equals(of(probed)) ? probed : toSemiSync(probed.sourceClients());
        }

        /** Reports semi-sync as inactive, because the server may have fallen back to asynchronous replication since. */
        SemiSync toSemiSync() {
            return toSemiSync(0);
        }

        private SemiSync toSemiSync(int sourceClients) {
            return new SemiSync(
                    isAvailable,
                    sourceEnabled,
                    false,
                    timeout,
                    waitForReplicas,
                    waitsWithoutReplicas,
                    sourceClients,
                    0,
                    replicaEnabled,
                    false,
                    priority,
                    isLossless);
        }
    }

    public static LastKnownServer of(
            Instance server, Instant seenAt, List<String> addresses, List<InstanceKey> aliases) {
        String executedGtids = server.executedGtids()
                .filter(set -> server.upstream().isEmpty())
                .map(GtidSet::toLine)
                .filter(text -> text.length() <= MAX_GTID_SET_LENGTH)
                .orElse("");
        return new LastKnownServer(server.key(), seenAt, executedGtids, Profile.of(server), addresses, aliases);
    }

    public LastKnownServer withGtidsOf(LastKnownServer other) {
        return new LastKnownServer(key, seenAt, other.executedGtids, profile, addresses, aliases);
    }

    /** Compares the records, ignoring the probe time and the content of the GTID set. */
    public boolean differsFrom(LastKnownServer storedRecord) {
        return !profile.equals(storedRecord.profile)
                || !addresses.equals(storedRecord.addresses)
                || !aliases.equals(storedRecord.aliases)
                || executedGtids.isEmpty() != storedRecord.executedGtids.isEmpty();
    }

    /**
     * Whether the probe shows this very server, and not another one at its address. Without a UUID, the server must
     * also have the recorded transactions, because unrelated servers often share a {@code server_id}.
     */
    public boolean isSameServer(Instance probed) {
        ServerIdentity identity = identity();
        return identity.id().equals(ServerIdentity.of(probed).id())
                && (!profile.serverUuid().isEmpty()
                        || identity.missingFrom(probed).isEmpty());
    }

    /** Whether the probe shows neither this server nor one with its recorded transactions. */
    public boolean isReplacedBy(Instance probed) {
        return !isSameServer(probed) && !identity().matches(probed);
    }

    public ServerIdentity identity() {
        return new ServerIdentity(
                ServerIdentity.id(profile.serverUuid(), profile.serverId()),
                executedGtids.isEmpty() ? Optional.empty() : Optional.of(GtidSet.parse(executedGtids)));
    }

    /**
     * Returns the observation with this record filled in as its last successful probe. For a server that this node has
     * never probed successfully. Replication positions stay unknown.
     */
    public Observation fillInObservation(Observation failedObservation) {
        return new Observation(
                key,
                Optional.of(toInstance()),
                failedObservation.lastAttempted(),
                failedObservation.lastChecked(),
                Optional.of(seenAt),
                failedObservation.partialSuccess(),
                failedObservation.failure(),
                failedObservation.failingSince(),
                failedObservation.failedAttempts(),
                failedObservation.latency());
    }

    /** Has no positions. */
    public Instance toInstance() {
        return new Instance(
                key,
                profile.alias(),
                profile.serverId(),
                profile.serverUuid(),
                ServerVersion.parse(profile.version(), profile.versionComment()),
                Duration.ZERO,
                profile.isReadOnly(),
                false,
                profile.binaryLog().toBinaryLog(),
                new GtidState(profile.binaryLog().gtidMode(), Optional.empty(), Optional.empty(), Optional.empty()),
                profile.channels().stream().map(StoredChannel::toChannel).toList(),
                ReplicationLag.UNKNOWN,
                profile.semiSync().toSemiSync(),
                profile.group(),
                new TreeSet<>(),
                profile.location(),
                Optional.empty(),
                profile.clusterAlias(),
                profile.clusterDomain(),
                profile.binaryLog().usesPseudoGtid(),
                false,
                ServerImpairments.NONE,
                ScheduledEvents.ofRunning(profile.runningEvents()),
                ServerSettings.NONE);
    }
}
