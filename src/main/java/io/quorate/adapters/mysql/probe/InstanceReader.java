package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.UserQuery;
import io.quorate.adapters.mysql.resolve.PeerNames;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.base.regex.UserPattern;
import io.quorate.model.BinaryLog;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.CommitStall;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Privileges;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerImpairments;
import io.quorate.model.ServerLocation;
import io.quorate.model.ServerSettings;
import io.quorate.model.StalePasswords;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.rewind.RewindRequirements;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds an {@link Instance} from the results of one probe. Used by one thread at a time. */
public final class InstanceReader {

    private final MySqlSettings.Probing settings;
    private final PeerNames names;
    private final GtidCache gtidCache = new GtidCache();
    private final SettingsReader settingsReader = new SettingsReader();
    private final ReplicaStallReader stallReader = new ReplicaStallReader();
    private final Memo<MissingPrivileges> missingPrivileges = new Memo<>();
    private final Memo<ScheduledEvents> events = new Memo<>();

    /** @param names resolves the host names that the server reports for other servers */
    public InstanceReader(MySqlSettings.Probing settings, PeerNames names) {
        this.settings = settings;
        this.names = names;
    }

    /** @param key the key that the instance gets */
    public Instance read(InstanceKey key, ProbeRows probe) {
        return read(key, probe, Optional.empty());
    }

    /** @param stalePasswords from {@link PasswordReader} */
    public Instance read(InstanceKey key, ProbeRows probe, Optional<StalePasswords> stalePasswords) {
        Row variables = probe.variables();
        List<ReplicationChannel> channels =
                channels(probe.rows(ProbeQuery.CHANNELS), probe.rows(ProbeQuery.WORKER_ERRORS));
        int priority = probe.result(UserQuery.SEMI_SYNC_PRIORITY)
                .map(text -> (int) Row.parse(text).orElse(0))
                .orElse(0);
        ServerSettings serverSettings = settingsReader.read(variables, probe.rows(ProbeQuery.PERSISTED));
        GtidState gtids = gtidState(variables).withBinlogStart(probe.binlogStart());
        return new Instance(
                key,
                resultOrEmpty(probe, UserQuery.INSTANCE_ALIAS),
                variables.numberOrZero("server_id"),
                variables.textOrEmpty("server_uuid"),
                probe.version(),
                probe.uptime(),
                isReadOnly(probe),
                isSuperReadOnly(variables),
                binaryLog(probe, serverSettings),
                gtids,
                channels,
                lag(probe, channels),
                semiSync(probe, priority),
                GroupReader.read(variables, probe.rows(ProbeQuery.GROUP), names::resolve),
                replicas(key, probe),
                location(key, probe),
                probe.result(UserQuery.PROMOTION_RULE)
                        .map(ruleName -> ruleName.trim().toLowerCase(Locale.ROOT))
                        .flatMap(PromotionRule::parse)
                        .filter(rule -> rule != PromotionRule.MUST),
                resultOrEmpty(probe, UserQuery.CLUSTER_ALIAS),
                resultOrEmpty(probe, UserQuery.CLUSTER_DOMAIN),
                probe.result(UserQuery.PSEUDO_GTID)
                        .map(queryResult -> queryResult.trim().equals("1"))
                        .orElse(false),
                credentialsAvailable(probe),
                impairments(probe, channels, gtids, stalePasswords),
                events.get(EventReader.inputs(probe), () -> EventReader.read(probe)),
                serverSettings);
    }

    private static SemiSync semiSync(ProbeRows probe, int priority) {
        SemiSync reported = SemiSyncReader.read(probe.variables(), probe.rows(ProbeQuery.SEMI_SYNC_STATUS), priority);
        List<Row> threads = probe.rows(ProbeQuery.SEMI_SYNC_CLIENTS);
        return threads.isEmpty()
                ? reported
                : reported.withSourceClients(SemiSyncClients.count(reported.sourceClients(), threads));
    }

    private ServerImpairments impairments(
            ProbeRows probe,
            List<ReplicationChannel> channels,
            GtidState gtids,
            Optional<StalePasswords> stalePasswords) {
        String applierWaitState = probe.firstRow(ProbeQuery.WAITING_APPLIERS).textOrEmpty("state");
        MissingPrivileges missing = missingPrivileges(probe);
        return new ServerImpairments(
                probe.refusesClients(),
                applierWaitState,
                BlockageReader.heldLock(probe.rows(ProbeQuery.HELD_LOCKS)),
                missing.forFailover(),
                queryErrors(probe, !channels.isEmpty()),
                channelsWithoutAccount(probe, channels),
                channelsNeverConnected(probe),
                probe.commitStall().filter(stall -> channels.isEmpty()),
                probe.lockWait(),
                stalePasswords,
                missing.isAnyForRewind(),
                missing.isAnyForSyncing(),
                stallReader.read(
                        channels,
                        gtids.executed(),
                        applierWaitState,
                        probe.rows(ProbeQuery.PENDING_STOPS),
                        probe.commitStall().equals(Optional.of(CommitStall.BINARY_LOG)),
                        System.nanoTime()),
                Optional.empty());
    }

    /**
     * The channels that have not connected to their source since the server started. They show a source server ID of 0,
     * because a replica learns that ID when it connects and does not store it.
     */
    private static List<String> channelsNeverConnected(ProbeRows probe) {
        List<String> names = new ArrayList<>();
        for (Row row : probe.rows(ProbeQuery.CHANNELS)) {
            if (hasNeverConnected(row)) {
                names.add(row.textOrEmpty("channel_name", "connection_name"));
            }
        }
        return names;
    }

    static boolean hasNeverConnected(Row channel) {
        return channel.textOrEmpty("source_server_id", "master_server_id").equals("0");
    }

    /**
     * A lag query that returns no number counts as failed. Its errors are ignored on a primary, whose lag is not used.
     */
    private Map<String, String> queryErrors(ProbeRows probe, boolean isReplica) {
        Map<String, String> errors = new HashMap<>(probe.errors());
        String lagQuery = UserQuery.LAG.key().name();
        if (!isReplica) {
            errors.remove(lagQuery);
        } else if (!settings.queries().getOrDefault(UserQuery.LAG, "").isBlank()
                && probe.result(UserQuery.LAG).flatMap(InstanceReader::parseLag).isEmpty()) {
            errors.putIfAbsent(lagQuery, "the query returned no number");
        }
        return errors;
    }

    /**
     * The channels whose account is not stored, so that they cannot log in again after a stop. The replica status alone
     * cannot show this: until the I/O thread ends, it also shows an account that was only given to START REPLICA.
     */
    private List<String> channelsWithoutAccount(ProbeRows probe, List<ReplicationChannel> channels) {
        if (settings.queries().containsKey(UserQuery.REPLICATION_CREDENTIALS)) {
            return List.of();
        }
        List<String> channelNames = new ArrayList<>();
        for (ReplicationChannel channel : channels) {
            if (channel.source().isValid()
                    && !channel.name().startsWith("group_replication_")
                    && hasUnusableAccount(probe, channel)) {
                channelNames.add(channel.name());
            }
        }
        return List.copyOf(channelNames);
    }

    private static boolean hasUnusableAccount(ProbeRows probe, ReplicationChannel channel) {
        for (Row row : probe.rows(ProbeQuery.CREDENTIALS)) {
            if (row.textOrEmpty("channel_name").equals(channel.name()) && !isStoredAccountUsable(row, channel)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the stored account has the channel's user name, and a password or certificate. An account with neither
     * looks the same as an account whose password was only given to START REPLICA, so it counts as unusable.
     */
    private static boolean isStoredAccountUsable(Row storedAccount, ReplicationChannel channel) {
        String user = storedAccount.textOrEmpty("user_name");
        return !user.isEmpty()
                && user.equals(channel.user())
                && !storedAccount.textOrEmpty("has_secret").equals("0");
    }

    public ReplicationStatus readStatus(Map<ProbeQuery, List<Row>> results) {
        Row variables = results.getOrDefault(ProbeQuery.VARIABLES, List.of()).stream()
                .findFirst()
                .orElseGet(Row::of);
        return new ReplicationStatus(
                channels(results.getOrDefault(ProbeQuery.CHANNELS, List.of()), List.of()),
                gtidState(variables).executed(),
                variables.isReadOnly(),
                isSuperReadOnly(variables),
                SemiSyncReader.isSourceEnabled(variables));
    }

    private List<ReplicationChannel> channels(List<Row> rows, List<Row> failedWorkers) {
        return new ChannelReader(names, gtidCache, new WorkerErrors(failedWorkers)).read(rows);
    }

    private static String resultOrEmpty(ProbeRows probe, UserQuery userQuery) {
        return probe.result(userQuery).orElse("");
    }

    private static boolean isReadOnly(ProbeRows probe) {
        return probe.version().isBinlogServer() || probe.variables().isReadOnly();
    }

    /** MariaDB 12 has no {@code super_read_only}; its equivalent is {@code read_only = NO_LOCK_NO_ADMIN}. */
    private static boolean isSuperReadOnly(Row variables) {
        return variables.isYes("super_read_only")
                || variables.textOrEmpty("read_only").equals("NO_LOCK_NO_ADMIN");
    }

    private static BinaryLog binaryLog(ProbeRows probe, ServerSettings serverSettings) {
        Row variables = probe.variables();
        Row binlogStatus = probe.firstRow(ProbeQuery.BINLOG_POSITION);
        if (probe.version().isBinlogServer()) {
            return new BinaryLog(true, true, "INHERIT", "", BinlogCoordinates.NONE);
        }
        // After an error in its binary log, a server can go on without one, although log_bin stays ON.
        boolean hasClosedLog = probe.hasResult(ProbeQuery.BINLOG_POSITION)
                && probe.rows(ProbeQuery.BINLOG_POSITION).isEmpty()
                && !serverSettings.keepsBinlogInEngine();
        return new BinaryLog(
                variables.isYes("log_bin") && !hasClosedLog,
                variables.isYes("log_replica_updates", "log_slave_updates"),
                variables.textOrEmpty("binlog_format"),
                variables.textOrEmpty("binlog_row_image"),
                BinlogCoordinates.binary(binlogStatus.textOrEmpty("file"), binlogStatus.numberOrZero("position")),
                binlogFilter(binlogStatus),
                ReplicaFinder.readers(probe));
    }

    private GtidState gtidState(Row variables) {
        Optional<String> executed = variables.text("gtid_executed");
        if (executed.isPresent()) {
            return new GtidState(
                    variables.textOrEmpty("gtid_mode"),
                    gtidCache.parse("executed", executed.get()),
                    variables.text("gtid_purged").flatMap(text -> gtidCache.parse("purged", text)),
                    Optional.empty());
        }
        return new GtidState(
                "",
                mariaDbExecuted(variables),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                variables.text("gtid_binlog_state").flatMap(text -> gtidCache.parseMariaDb("state", text)));
    }

    /**
     * Combines the GTID position with {@code gtid_binlog_state}, because only the state shows which server wrote which
     * transactions after a split brain.
     */
    private Optional<GtidSet> mariaDbExecuted(Row variables) {
        Optional<GtidSet> position = variables
                .text("gtid_current_pos")
                .filter(text -> !text.isBlank())
                .or(() -> variables.text("gtid_binlog_pos"))
                .flatMap(text -> gtidCache.parseMariaDb("position", text));
        GtidSet state = variables
                .text("gtid_binlog_state")
                .flatMap(text -> gtidCache.parseMariaDb("state", text))
                .orElse(MariaDbGtidSet.empty());
        return position.map(set -> set.union(state));
    }

    private static ReplicationLag lag(ProbeRows probe, List<ReplicationChannel> channels) {
        Optional<ReplicationLag> lagFromQuery = probe.result(UserQuery.LAG).flatMap(InstanceReader::parseLag);
        return lagFromQuery.orElse(
                channels.isEmpty() ? ReplicationLag.UNKNOWN : channels.get(0).lag());
    }

    private static Optional<ReplicationLag> parseLag(String text) {
        try {
            return Optional.of(ReplicationLag.ofSeconds((long) Double.parseDouble(text.trim())));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private SortedSet<InstanceKey> replicas(InstanceKey key, ProbeRows probe) {
        ReplicaFinder finder = new ReplicaFinder(names::resolve, key.port());
        SortedSet<InstanceKey> replicaKeys = finder.find(
                probe.rows(ProbeQuery.REPLICAS),
                probe.hasResult(ProbeQuery.REPLICAS),
                probe.rows(ProbeQuery.DUMP_THREADS));
        for (Row node : probe.rows(ProbeQuery.NDB_NODES)) {
            String host = ReplicaFinder.host(node.textOrEmpty("host"));
            if (!host.isEmpty()) {
                replicaKeys.add(new InstanceKey(names.resolve(host), key.port()));
            }
        }
        return replicaKeys;
    }

    private ServerLocation location(InstanceKey key, ProbeRows probe) {
        String host = key.host();
        return new ServerLocation(
                location(
                        host,
                        settings.dataCenter(),
                        probe.result(UserQuery.DATA_CENTER).or(() -> settings.listedDataCenter(key))),
                location(host, settings.region(), probe.result(UserQuery.REGION)),
                location(host, settings.environment(), probe.result(UserQuery.ENVIRONMENT)));
    }

    /** The query's result takes precedence over the host name pattern. */
    private static String location(String host, Optional<UserPattern> pattern, Optional<String> queryResult) {
        if (queryResult.isPresent() || pattern.isEmpty()) {
            return queryResult.orElse("");
        }
        return pattern.get().firstGroupIn(host).orElse("");
    }

    private boolean credentialsAvailable(ProbeRows probe) {
        for (Row row : probe.rows(ProbeQuery.CREDENTIALS)) {
            if (!row.textOrEmpty("user_name").isEmpty()) {
                return true;
            }
        }
        return settings.queries().containsKey(UserQuery.REPLICATION_CREDENTIALS)
                || settings.replicationAccount().isPresent();
    }

    private static String binlogFilter(Row status) {
        if (status.textOrEmpty("binlog_do_db").isEmpty()
                && status.textOrEmpty("binlog_ignore_db").isEmpty()) {
            return "";
        }
        return Stream.of("binlog_do_db", "binlog_ignore_db")
                .filter(column -> !status.textOrEmpty(column).isEmpty())
                .map(column -> column + "=" + status.textOrEmpty(column))
                .collect(Collectors.joining(" "));
    }

    private record MissingPrivileges(List<String> forFailover, boolean isAnyForRewind, boolean isAnyForSyncing) {}

    /**
     * The privileges that the account lacks; none if the grants were not read. The grants are parsed only when
     * they change.
     */
    private MissingPrivileges missingPrivileges(ProbeRows probe) {
        List<Row> rows = probe.rows(ProbeQuery.GRANTS);
        return missingPrivileges.get(List.of(rows, probe.version()), () -> {
            List<String> grants =
                    rows.stream().flatMap(row -> row.first().stream()).toList();
            return grants.isEmpty()
                    ? new MissingPrivileges(List.of(), /* isAnyForRewind= */ false, /* isAnyForSyncing= */ false)
                    : new MissingPrivileges(
                            List.copyOf(Privileges.missingPrivileges(grants, probe.version())),
                            !RewindRequirements.missingPrivileges(grants, probe.version())
                                    .isEmpty(),
                            !new Privileges(grants).allows(ServerGrant.SYNCING, probe.version()));
        });
    }
}
