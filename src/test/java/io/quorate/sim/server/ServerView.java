package io.quorate.sim.server;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.model.BinaryLog;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogStart;
import io.quorate.model.ChannelSecurity;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerImpairments;
import io.quorate.model.ServerSettings;
import io.quorate.model.ServerVersion;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds what a probe reads from a server. The last result is reused while nothing changes. */
final class ServerView {

    private record CacheKey(long version, long uptime, ReplicationLag lag, Optional<BinlogStart> binlogStart) {}

    private final SimServer server;
    private ServerVersion version;
    private @Nullable CacheKey cacheKey;
    private @Nullable Instance cachedInstance;
    private int cachedSettingsFlags = -1;
    private ServerSettings settings = ServerSettings.NONE;

    ServerView(SimServer server) {
        this.server = server;
        this.version = server.flavor().version();
    }

    void setVersion(ServerVersion newVersion) {
        version = newVersion;
        cachedInstance = null;
    }

    /** The start of the current binary log file. Empty on a read-only replica, unless it is a MariaDB server that has never connected. */
    Optional<BinlogStart> binlogStart() {
        Binlog.File file = server.storage.binlog.currentFile();
        return (server.commits.isReadOnly
                        && server.channel.exists()
                        && (!version.isMariaDb() || server.channel.receiver.hasConnected))
                ? Optional.empty()
                : Optional.of(new BinlogStart(file.name(), file.previousGtids().toSet(), earlierFiles()));
    }

    private List<BinlogStart> earlierFiles() {
        if (server.now() - server.startedAt > BinlogStart.RESTART_MEMORY.toNanos()) {
            return List.of();
        }
        return server.storage.binlog.filesBeforeCurrent(BinlogStart.MAX_EARLIER_FILES).stream()
                .map(file -> new BinlogStart(file.name(), file.previousGtids().toSet()))
                .toList();
    }

    Instance instance(Optional<BinlogStart> binlogStart) {
        CacheKey key = new CacheKey(
                server.network.eventQueue.version(),
                TimeUnit.NANOSECONDS.toSeconds(server.now() - server.startedAt),
                server.channel.applier.lag(),
                binlogStart);
        if (cachedInstance == null || !key.equals(cacheKey)) {
            cachedInstance = build(key);
            cacheKey = key;
        }
        return cachedInstance;
    }

    private Instance build(CacheKey key) {
        SortedSet<InstanceKey> replicas = new TreeSet<>();
        for (BinlogDumpThread binlogDumpThread : server.commits.binlogDumpThreads) {
            if (binlogDumpThread.replica.reportsHost) {
                replicas.add(binlogDumpThread.replica.key());
            }
        }
        boolean hasNeverConnected = server.channel.exists() && !server.channel.receiver.hasConnected;
        return new Instance(
                server.key(),
                "",
                server.serverId,
                server.uuid,
                version,
                Duration.ofSeconds(key.uptime()),
                server.commits.isReadOnly,
                server.commits.isSuperReadOnly,
                new BinaryLog(true, server.logsReplicaUpdates, "ROW", "FULL", server.storage.binlog.endCoordinates()),
                gtidState(key.binlogStart()),
                channels(),
                key.lag(),
                semiSync(),
                Optional.empty(),
                replicas,
                server.serverLocation,
                server.promotionRule,
                server.clusterAlias,
                "",
                false,
                server.canSupplyAccount(),
                new ServerImpairments(
                                false,
                                server.channel.applier.isWaitingForSemiSync()
                                                || server.channel.applier.isWaitingForLock()
                                        ? sqlState(server.channel)
                                        : "",
                                Optional.empty(),
                                List.of(),
                                Map.of(),
                                List.of(),
                                hasNeverConnected ? List.of("") : List.of(),
                                Optional.empty(),
                                Optional.empty())
                        .withReplicaStall(
                                server.channel.receiver.isStalled()
                                        ? Optional.of(ReplicaStall.RECEIVER)
                                        : Optional.empty()),
                ScheduledEvents.NONE,
                settings());
    }

    ReplicationStatus status() {
        return new ReplicationStatus(
                channels(),
                Optional.of(server.storage.executed()),
                server.commits.isReadOnly,
                server.commits.isSuperReadOnly,
                semiSync().sourceEnabled());
    }

    private GtidState gtidState(Optional<BinlogStart> binlogStart) {
        Optional<GtidSet> executed = Optional.of(server.storage.executed());
        Binlog binlog = server.storage.binlog;
        return server.isMariaDb()
                ? new GtidState(
                        "",
                        executed,
                        Optional.empty(),
                        Optional.empty(),
                        binlogStart,
                        Optional.of(binlog.loggedGtids.toSet()))
                : new GtidState(
                        "ON",
                        executed,
                        Optional.of(binlog.purgedGtids().toSet()),
                        Optional.empty(),
                        binlogStart,
                        Optional.empty());
    }

    private List<ReplicationChannel> channels() {
        return server.secondSource
                .map(source -> Stream.concat(defaultChannel().stream(), Stream.of(stoppedChannel(source)))
                        .toList())
                .orElseGet(this::defaultChannel);
    }

    private ReplicationChannel stoppedChannel(InstanceKey source) {
        BinlogCoordinates unknown = BinlogCoordinates.binary("", 4);
        return new ReplicationChannel(
                "second",
                source,
                "",
                SimServer.REPLICATION_USER,
                ThreadState.STOPPED,
                ThreadState.STOPPED,
                ReplicationError.NONE,
                ReplicationError.NONE,
                unknown,
                unknown,
                BinlogCoordinates.relay("relay-second.000001", 4),
                Optional.empty(),
                server.isMariaDb()
                        ? ReplicationChannel.Positioning.MARIADB_GTID
                        : ReplicationChannel.Positioning.ORACLE_GTID,
                ReplicationLag.UNKNOWN,
                Duration.ZERO,
                false,
                ChannelSecurity.PLAIN,
                "",
                "");
    }

    private List<ReplicationChannel> defaultChannel() {
        Channel channel = server.channel;
        if (!channel.exists()) {
            return List.of();
        }
        ThreadState ioThreadState = channel.receiver.state();
        return List.of(new ReplicationChannel(
                "",
                channel.source(),
                channel.receiver.sourceUuid,
                channel.user,
                ioThreadState,
                channel.applier.isRunning() ? ThreadState.RUNNING : ThreadState.STOPPED,
                channel.receiver.error,
                channel.applier.error,
                channel.readCoordinates,
                channel.executedCoordinates,
                channel.relayCoordinates(),
                channel.retrievedGtids(),
                channel.positioning,
                channel.applier.lag(),
                channel.applier.delay,
                false,
                ChannelSecurity.PLAIN,
                switch (ioThreadState) {
                    case RUNNING ->
                        channel.receiver.isStalled() ? "Waiting for disk space" : "Waiting for source to send event";
                    case CONNECTING -> "Connecting to source";
                    case STOPPED -> "";
                },
                sqlState(channel)));
    }

    private static String sqlState(Channel channel) {
        if (!channel.applier.isRunning()) {
            return "";
        }
        if (channel.applier.isWaitingForSemiSync()) {
            return "Waiting for semi-sync ACK from replica";
        }
        if (channel.applier.isWaitingForLock()) {
            return "Waiting for table metadata lock";
        }
        return channel.relayLog.isEmpty()
                ? "Replica has read all relay log; waiting for more updates"
                : "Applying batch of row changes (write)";
    }

    private SemiSync semiSync() {
        Commits commits = server.commits;
        if (!commits.hasSemiSyncPlugins) {
            return SemiSync.NONE;
        }
        return new SemiSync(
                true,
                commits.isSemiSyncEnabled,
                commits.isSemiSyncActive,
                commits.semiSyncSettings.timeout(),
                commits.semiSyncSettings.waitForReplicas(),
                commits.semiSyncSettings.waitsAlone(), // rpl_semi_sync_source_wait_no_replica
                commits.semiSyncClients(),
                commits.waitingCount(),
                server.channel.receiver.isSemiSyncEnabled,
                server.channel.receiver.isSemiSyncActive,
                server.semiSyncPriority,
                commits.semiSyncSettings.isLossless());
    }

    private ServerSettings settings() {
        boolean isDurable = server.isDurable && !server.isSyncingRelaxed;
        int flags = (isDurable ? 1 : 0)
                | (server.hasRelayLogRecovery ? 2 : 0)
                | (server.isGtidStrict ? 4 : 0)
                | (server.commits.isOffline ? 8 : 0);
        if (flags != cachedSettingsFlags) {
            cachedSettingsFlags = flags;
            settings = new ServerSettings(
                    Map.of(
                            "sync_binlog",
                            isDurable ? "1" : "0",
                            "innodb_flush_log_at_trx_commit",
                            isDurable ? "1" : "0",
                            "relay_log_recovery",
                            formatBoolean(server.hasRelayLogRecovery),
                            "sync_relay_log",
                            "10000",
                            "transaction_read_only",
                            formatBoolean(false),
                            "replica_skip_errors",
                            "OFF",
                            "replica_exec_mode",
                            "STRICT",
                            server.isMariaDb() ? "gtid_strict_mode" : "offline_mode",
                            formatBoolean(server.isMariaDb() ? server.isGtidStrict : server.commits.isOffline)),
                    Map.of());
        }
        return settings;
    }

    private String formatBoolean(boolean isOn) {
        if (server.isMariaDb()) {
            return isOn ? "ON" : "OFF";
        }
        return isOn ? "1" : "0";
    }
}
