package io.quorate.model;

import io.quorate.consensus.statemachine.tags.MarkText;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Holds the values that one server's keywords set in a topology text, and builds the model objects from them. */
final class TopologyServerSpec {

    static final Duration DEFAULT_SEEN_AGO = Duration.ofSeconds(1);
    static final Duration DEFAULT_FAILING_FOR = Duration.ofSeconds(2);
    static final int DEFAULT_FAILED_ATTEMPTS = 3;
    static final String DEFAULT_COORDINATES = "bin.000001:1000";

    final InstanceKey key;
    /** The server's position in the topology text, starting at 1. Its default server ID and UUID derive from this. */
    final int ordinal;

    final @Nullable TopologyServerSpec parent;
    boolean definesClusterName;

    // Probe results.
    Optional<ProbeFailure.Kind> failure = Optional.empty();
    Optional<Duration> failingFor = Optional.empty();
    int failedAttempts = DEFAULT_FAILED_ATTEMPTS;
    boolean isPartialFailure;
    Optional<Duration> seenAgo = Optional.empty();
    Optional<Duration> checkedAgo = Optional.empty();
    Optional<Duration> probingFor = Optional.empty();
    boolean neverProbed;

    // Operator annotations.
    Optional<Duration> downtimeLeft = Optional.empty();
    // Tests and the manual quote this default reason.
    String downtimeReason = "planned upgrade";
    Optional<Duration> clusterDowntimeLeft = Optional.empty();
    boolean inMaintenance;
    Optional<PromotionRule> registeredPromotionRule = Optional.empty();

    // Values that the server reports.
    ServerFlavor flavor = ServerFlavor.MYSQL;
    String version = "";
    Optional<Integer> serverId = Optional.empty();
    String uuid = "";
    Duration uptime = Duration.ofDays(10);
    String alias = "";
    Optional<Boolean> readOnly = Optional.empty();
    boolean superReadOnly;
    boolean binlogEnabled = true;
    boolean logsUpdates = true;
    String binlogFormat = "ROW";
    String rowImage = "FULL";
    String binlogCoordinates = DEFAULT_COORDINATES;
    String dataCenter = "";
    String region = "";
    String environment = "";
    Optional<PromotionRule> reportedPromotionRule = Optional.empty();
    String clusterAlias = "";
    String clusterDomain = "";
    boolean pseudoGtid;
    boolean hasReplicationCredentials = true;
    boolean refusesClients;
    Optional<CommitStall> commitStall = Optional.empty();
    Optional<LockWait> lockWait = Optional.empty();
    String applierWaitState = "";

    // Replication.
    Optional<InstanceKey> coPrimary = Optional.empty();
    Optional<InstanceKey> secondSource = Optional.empty();
    boolean detached;
    boolean isReplicationReset;
    ThreadState ioThread = ThreadState.RUNNING;
    ThreadState sqlThread = ThreadState.RUNNING;
    ReplicationError ioError = ReplicationError.NONE;
    ReplicationError sqlError = ReplicationError.NONE;
    Optional<ReplicationLag> lag = Optional.empty();
    Duration delay = Duration.ZERO;
    boolean hasReplicationFilters;
    String binlogFilter = "";
    List<String> missingPrivileges = List.of();
    final TreeMap<String, String> tags = new TreeMap<>();
    final TreeMap<String, String> settings = new TreeMap<>();
    final TreeMap<String, String> persistedSettings = new TreeMap<>();
    boolean tls;
    String user = "repl";
    Optional<String> readCoordinates = Optional.empty();
    Optional<String> executedCoordinates = Optional.empty();
    boolean usesGtid = true;
    Optional<String> gtidMode = Optional.empty();
    String gtid = "";
    Optional<String> binlogState = Optional.empty();
    Optional<String> gtidsAtBinlogStart = Optional.empty();
    Optional<String> purgedGtids = Optional.empty();
    Optional<String> retrievedGtids = Optional.empty();
    Optional<String> errantGtids = Optional.empty();

    // Semi-synchronous replication, scheduled events and Group Replication.
    boolean semiSyncSource;
    boolean semiSyncActive;
    int waitForReplicaCount = 1;
    boolean semiSyncPlugins;
    ScheduledEvents.Access eventAccess = ScheduledEvents.Access.FULL;
    final List<ScheduledEvents.Event> events = new ArrayList<>();
    Duration semiSyncTimeout = Duration.ofSeconds(10);
    boolean waitsAfterSync = true;
    boolean waitsWithoutReplicas = true;
    int semiSyncClients;
    int waitingCommits;
    boolean semiSyncReplica;
    int semiSyncPriority;
    String group = "";
    String groupState = "ONLINE";
    Optional<String> groupRole = Optional.empty();

    TopologyServerSpec(InstanceKey key, int ordinal, @Nullable TopologyServerSpec parent) {
        this.key = key;
        this.ordinal = ordinal;
        this.parent = parent;
    }

    Observation observation(Map<InstanceKey, TopologyServerSpec> serversByKey, Instant now) {
        Observation observation = Observation.unprobed(key);
        if (!neverProbed) {
            Duration timeSinceSeen = seenAgo.orElseGet(() ->
                    isFailing() ? failingFor.orElse(DEFAULT_FAILING_FOR).plus(DEFAULT_SEEN_AGO) : DEFAULT_SEEN_AGO);
            Instant startedAt = now.minus(timeSinceSeen);
            observation = observation.succeeded(instance(serversByKey), startedAt, startedAt.plusMillis(5));
        }
        if (isFailing()) {
            observation = withFailedProbes(observation, now);
        }
        return probingFor.isPresent() ? observation.withProbeStarted(now.minus(probingFor.get())) : observation;
    }

    private boolean isFailing() {
        return failure.isPresent() || failingFor.isPresent() || isPartialFailure;
    }

    private Observation withFailedProbes(Observation previous, Instant now) {
        ProbeFailure.Kind kind = failure.orElse(ProbeFailure.Kind.TIMEOUT);
        ProbeFailure probeFailure = new ProbeFailure(
                kind, key + ": simulated probe failure: " + TopologyKeywords.keywordOf(kind), isPartialFailure);
        Instant startedAt = now.minus(failingFor.orElse(DEFAULT_FAILING_FOR));
        Instant endedAt = now.minus(checkedAgo.orElse(Duration.ZERO));
        Observation observation = previous.failed(probeFailure, startedAt, failedAttempts == 1 ? endedAt : startedAt);
        for (int attempt = 2; attempt <= failedAttempts; attempt++) {
            observation = observation.failed(probeFailure, attempt == failedAttempts ? endedAt : startedAt, endedAt);
        }
        return observation;
    }

    Annotations annotations(Instant now) {
        return TestTags.annotations(
                downtimeLeft.map(remainingTime -> new Downtime(
                        key,
                        "tester",
                        downtimeReason,
                        now.minus(Duration.ofMinutes(1)),
                        now.plus(remainingTime),
                        MarkText.isLostInRecovery(downtimeReason),
                        Optional.empty())),
                clusterDowntimeLeft.map(remainingTime -> new ClusterDowntime(
                        "tester", "planned upgrade", now.minus(Duration.ofMinutes(1)), now.plus(remainingTime))),
                inMaintenance
                        ? Optional.of(new Maintenance(
                                ordinal, key, "tester", "planned upgrade", now, Optional.empty(), false))
                        : Optional.empty(),
                registeredPromotionRule,
                tags,
                "",
                Optional.empty());
    }

    private Instance instance(Map<InstanceKey, TopologyServerSpec> serversByKey) {
        List<ReplicationChannel> channels = channels(serversByKey);
        boolean isReplicating =
                channels.stream().findFirst().map(c -> c.isReplicating()).orElse(false);
        return new Instance(
                key,
                alias,
                serverId.orElse(ordinal),
                flavor == ServerFlavor.MARIADB ? "" : uuid(),
                version(),
                uptime,
                readOnly.orElse(parent != null),
                superReadOnly,
                new BinaryLog(
                        binlogEnabled,
                        logsUpdates,
                        binlogFormat,
                        rowImage,
                        binlogEnabled ? coordinates(binlogCoordinates) : BinlogCoordinates.NONE,
                        binlogFilter),
                gtidState(serversByKey)
                        .withBinlogStart(gtidsAtBinlogStart.map(set -> new BinlogStart(
                                coordinates(binlogCoordinates).file(),
                                flavor == ServerFlavor.MARIADB
                                        ? MariaDbGtidSet.parse(set)
                                        : parseOracleGtids(set, serversByKey)))),
                channels,
                lag.orElse(isReplicating ? ReplicationLag.ofSeconds(delay.toSeconds()) : ReplicationLag.UNKNOWN),
                semiSync(),
                group.isEmpty() ? Optional.empty() : Optional.of(membership(serversByKey)),
                replicasIn(serversByKey),
                new ServerLocation(dataCenter, region, environment),
                reportedPromotionRule,
                clusterAlias,
                clusterDomain,
                pseudoGtid,
                hasReplicationCredentials,
                new ServerImpairments(
                        refusesClients,
                        applierWaitState,
                        Optional.empty(),
                        missingPrivileges,
                        Map.of(),
                        List.of(),
                        List.of(),
                        commitStall,
                        lockWait),
                new ScheduledEvents(ScheduledEvents.Scheduler.ON, eventAccess, events),
                new ServerSettings(settings, persistedSettings));
    }

    String uuid() {
        return uuid.isEmpty() ? new UUID(0, ordinal).toString() : uuid;
    }

    private ServerVersion version() {
        return switch (flavor) {
            case MYSQL -> ServerVersion.parse(version.isEmpty() ? "8.0.31" : version, "MySQL Community Server - GPL");
            case PERCONA -> ServerVersion.parse(version.isEmpty() ? "8.0.31-23" : version, "Percona Server (GPL)");
            case MARIADB ->
                ServerVersion.parse((version.isEmpty() ? "11.4.5" : version) + "-MariaDB-log", "MariaDB Server");
            case MAXSCALE -> ServerVersion.parse((version.isEmpty() ? "6.4.0" : version) + "-maxscale", "");
        };
    }

    private List<ReplicationChannel> channels(Map<InstanceKey, TopologyServerSpec> serversByKey) {
        List<ReplicationChannel> channels = new ArrayList<>();
        if (isReplicationReset) {
            channels.add(channel("", new InstanceKey("_", 0), serversByKey));
        } else if (coPrimary.isPresent()) {
            channels.add(channel("", coPrimary.get(), serversByKey));
        } else if (parent != null && !isSecondary()) {
            channels.add(channel("", detached ? parent.key.detached() : parent.key, serversByKey));
        }
        secondSource.ifPresent(source -> channels.add(channel("second", source, serversByKey)));
        return channels;
    }

    private ReplicationChannel channel(
            String name, InstanceKey source, Map<InstanceKey, TopologyServerSpec> serversByKey) {
        TopologyServerSpec sourceSpec = serversByKey.get(source.reattached());
        String sourceBinlog = sourceSpec == null ? DEFAULT_COORDINATES : sourceSpec.binlogCoordinates;
        String readPosition = readCoordinates.orElse(sourceBinlog);
        boolean isReplicating = ioThread.isRunning() && sqlThread.isRunning();
        return new ReplicationChannel(
                name,
                source,
                sourceSpec == null || flavor == ServerFlavor.MARIADB ? "" : sourceSpec.uuid(),
                user,
                ioThread,
                sqlThread,
                ioError,
                sqlError,
                coordinates(readPosition),
                coordinates(executedCoordinates.orElse(readPosition)),
                BinlogCoordinates.relay("relay.000001", 1000),
                positioning() == ReplicationChannel.Positioning.ORACLE_GTID
                        ? Optional.of(parseOracleGtids(retrievedGtids.orElse(gtid()), serversByKey))
                        : retrievedGtids
                                .filter(set -> flavor == ServerFlavor.MARIADB)
                                .map(MariaDbGtidSet::parse),
                positioning(),
                lag.orElse(isReplicating ? ReplicationLag.ofSeconds(delay.toSeconds()) : ReplicationLag.UNKNOWN),
                delay,
                hasReplicationFilters,
                tls
                        ? new ChannelSecurity(true, "/ca.pem", "", "", "", "", "", true, false, "")
                        : ChannelSecurity.PLAIN);
    }

    private ReplicationChannel.Positioning positioning() {
        if (!usesGtid || flavor == ServerFlavor.MAXSCALE) {
            return ReplicationChannel.Positioning.FILE_AND_POSITION;
        }
        return flavor == ServerFlavor.MARIADB
                ? ReplicationChannel.Positioning.MARIADB_GTID
                : ReplicationChannel.Positioning.ORACLE_GTID;
    }

    private GtidState gtidState(Map<InstanceKey, TopologyServerSpec> serversByKey) {
        if (flavor == ServerFlavor.MAXSCALE) {
            return GtidState.NONE;
        }
        if (flavor == ServerFlavor.MARIADB) {
            return new GtidState(
                    "",
                    usesGtid ? Optional.of(MariaDbGtidSet.parse(gtid())) : Optional.empty(),
                    Optional.empty(),
                    errantGtids.map(MariaDbGtidSet::parse),
                    Optional.empty(),
                    binlogState.map(MariaDbGtidSet::parse));
        }
        String mode = gtidMode.orElse(usesGtid ? "ON" : "OFF");
        if (mode.equals("OFF")) {
            return new GtidState(
                    mode, Optional.of(OracleGtidSet.empty()), Optional.of(OracleGtidSet.empty()), emptyGtidSet());
        }
        Optional<GtidSet> errantSet = errantGtids.map(ranges -> parseOracleGtids(withOwnUuid(ranges), serversByKey));
        GtidSet executed = parseOracleGtids(gtid(), serversByKey);
        return new GtidState(
                mode,
                Optional.of(errantSet.map(executed::union).orElse(executed)),
                Optional.of(
                        purgedGtids.map(p -> parseOracleGtids(p, serversByKey)).orElse(OracleGtidSet.empty())),
                errantSet.isPresent() ? errantSet : emptyGtidSet());
    }

    private Optional<GtidSet> emptyGtidSet() {
        return Optional.of(OracleGtidSet.empty());
    }

    private String withOwnUuid(String ranges) {
        return ranges.indexOf(':') >= 0 ? ranges : uuid() + ":" + ranges;
    }

    private String gtid() {
        if (!gtid.isEmpty()) {
            return gtid;
        }
        return flavor == ServerFlavor.MARIADB ? "0-1-1000" : "1-1000";
    }

    /**
     * A bare range such as {@code 1-900} gets the first server's UUID, and {@code db2:1-3} gets db2's. Literal UUIDs
     * are kept.
     */
    private static GtidSet parseOracleGtids(String text, Map<InstanceKey, TopologyServerSpec> serversByKey) {
        return OracleGtidSet.parse(Arrays.stream(text.split(","))
                .filter(part -> !part.equals("none"))
                .map(part -> qualifyWithUuid(part, serversByKey))
                .collect(Collectors.joining(",")));
    }

    private static String qualifyWithUuid(String part, Map<InstanceKey, TopologyServerSpec> serversByKey) {
        int colon = part.lastIndexOf(':');
        if (colon < 0) {
            TopologyServerSpec firstServer = serversByKey.values().stream()
                    .filter(s -> s.ordinal == 1)
                    .findFirst()
                    .orElseThrow();
            return firstServer.uuid() + ":" + part;
        }
        TopologyServerSpec namedServer =
                serversByKey.get(InstanceKey.parse(part.substring(0, colon)).orElse(new InstanceKey("", 0)));
        return namedServer == null ? part : namedServer.uuid() + part.substring(colon);
    }

    void addEvent(String event, ScheduledEvents.Status status) {
        events.add(new ScheduledEvents.Event(new ScheduledEvents.Name("app", event), status));
    }

    private SemiSync semiSync() {
        boolean isSemiSyncAvailable = semiSyncPlugins || semiSyncSource || semiSyncReplica || semiSyncActive;
        return new SemiSync(
                isSemiSyncAvailable,
                semiSyncSource,
                semiSyncActive,
                isSemiSyncAvailable ? semiSyncTimeout : Duration.ZERO,
                isSemiSyncAvailable ? waitForReplicaCount : 0,
                waitsWithoutReplicas,
                semiSyncClients,
                waitingCommits,
                semiSyncReplica,
                semiSyncReplica,
                semiSyncPriority,
                isSemiSyncAvailable && waitsAfterSync);
    }

    private boolean isSecondary() {
        return !group.isEmpty() && role().equals("SECONDARY");
    }

    private String role() {
        return groupRole.orElse(parent == null ? "PRIMARY" : "SECONDARY");
    }

    private GroupMembership membership(Map<InstanceKey, TopologyServerSpec> serversByKey) {
        List<TopologyServerSpec> otherMembers = serversByKey.values().stream()
                .filter(s -> s.group.equals(group) && s != this)
                .sorted((a, b) -> a.key.compareTo(b.key))
                .toList();
        Optional<InstanceKey> primary = role().equals("PRIMARY")
                ? Optional.of(key)
                : otherMembers.stream()
                        .filter(s -> s.role().equals("PRIMARY"))
                        .map(s -> s.key)
                        .findFirst();
        return new GroupMembership(
                group,
                true,
                groupState,
                role(),
                otherMembers.stream().map(s -> s.key).toList(),
                primary);
    }

    private SortedSet<InstanceKey> replicasIn(Map<InstanceKey, TopologyServerSpec> serversByKey) {
        return serversByKey.values().stream()
                .filter(s -> s.parent == this && !s.detached && !s.isReplicationReset)
                .map(s -> s.key)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static BinlogCoordinates coordinates(String text) {
        int colon = text.lastIndexOf(':');
        return BinlogCoordinates.binary(text.substring(0, colon), Long.parseLong(text.substring(colon + 1)));
    }
}
