package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.UserQuery;
import io.quorate.adapters.mysql.connection.AdminInterface;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the queries of a probe to one server. Caches which variables the server has, which variant of each statement it
 * supports, and which queries it refuses.
 *
 * <p>A normal probe takes two round trips: the built-in queries, then the configured ones, if any. When a statement
 * fails, the server drops the rest of the batch. Each statement is then sent separately, so that one error does not
 * lose the other results. {@link FailedQueries} decides when the failed statement is retried. Used by one thread at a
 * time.
 */
public final class ProbeScript implements ServerProfile.Source {

    private static final Logger LOG = LoggerFactory.getLogger(ProbeScript.class);

    /** The maximum number of abandoned connections that may be stuck in the same probe statement. */
    private static final int MAX_BLOCKED_CONNECTIONS = 3;

    /**
     * How often to read the persisted variables. This is shorter than the interval of the other infrequent queries, so
     * that the failover readiness check warns soon after an operator's change.
     */
    private static final Duration PERSISTED_VARIABLES_INTERVAL = Duration.ofSeconds(15);

    /**
     * The first wait for the built-in queries on a semi-sync server that usually answers at once. A replica's stalled disk
     * blocks some of them, and so do the waiting commits of a MariaDB primary. Only the next attempt can find that out.
     */
    private static final Duration BRIEF_WAIT = Duration.ofSeconds(3);

    private static final Duration PROMPT_REPLY = Duration.ofSeconds(1);

    /** Most servers of a fleet have the same profile, and therefore the same statements. */
    private record SharedProfile(ServerProfile profile, Map<ProbeQuery, List<String>> statements) {}

    private static final Map<ServerProfile, SharedProfile> SHARED_PROFILES = new ConcurrentHashMap<>();
    private static final int MAX_SHARED_PROFILES = 100;

    private final InstanceKey key;
    private MySqlSettings.Probing settings;
    private UserQueries userQueries;
    private final Map<ProbeQuery, Integer> chosenVariants = new EnumMap<>(ProbeQuery.class);
    private final FailedQueries failedQueries = new FailedQueries();
    private final Map<ProbeQuery, List<Row>> infrequentResults = new EnumMap<>(ProbeQuery.class);
    private final BinlogStartReader binlogStartReader = new BinlogStartReader();
    private final ClientErrors clientErrors = new ClientErrors();
    private final SemiSyncClients semiSyncClients = new SemiSyncClients();
    private final ServerUptime uptime;
    private @Nullable ServerProfile profile;
    private Map<ProbeQuery, List<String>> statementVariants = Map.of();
    private long infrequentQueriesReadAt;
    private long persistedVariablesReadAt;
    private int channelAccountsHash;
    private boolean hasResponded;
    private boolean hasBacklog;
    private List<String> backlogPositions = List.of();
    private boolean isApplierStill;
    private boolean hasStoppedCoordinator;
    private boolean isReplica;
    private volatile List<Row> grants = List.of();
    private boolean areTablesFull;
    private boolean expectsPromptReply;
    private boolean isWaitingBriefly;

    /** Stays set, because a successor has semi-sync off between the freeze and its promotion. */
    private boolean mayWaitForReplicas;

    public ProbeScript(InstanceKey key, MySqlSettings.Probing settings, ServerUptime uptime) {
        this.key = key;
        this.uptime = uptime;
        this.settings = settings;
        this.userQueries = new UserQueries(key, settings.queries());
    }

    /** Applies reloaded settings from the next run on. */
    public void configure(MySqlSettings.Probing newSettings) {
        if (!newSettings.queries().equals(settings.queries())) {
            userQueries = new UserQueries(key, newSettings.queries());
        }
        if (newSettings.skipMaxScaleCheck() != settings.skipMaxScaleCheck()) {
            reset();
        }
        settings = newSettings;
    }

    /** Discards the cached state after a reconnect, since the server may have restarted with another version. */
    public void reset() {
        profile = null;
        chosenVariants.clear();
        failedQueries.clear();
        infrequentResults.clear();
        binlogStartReader.reset();
        uptime.onConnectionClosed();
    }

    /** Returns the cached profile, or reads it in one round trip. */
    @Override
    public ServerProfile loadProfile(Session session) throws SQLException {
        ServerProfile cachedProfile = profile;
        if (cachedProfile != null) {
            return cachedProfile;
        }
        ServerProfile loadedProfile =
                settings.skipMaxScaleCheck() ? readProfile(session) : readProfileOrMaxScale(session);
        ServerProfile sharedProfile = setProfile(loadedProfile);
        hasResponded = true;
        return sharedProfile;
    }

    @Override
    public ServerProfile reloadProfile(Session session) throws SQLException {
        ServerProfile loadedProfile = readProfile(session);
        setProfile(loadedProfile);
        return loadedProfile;
    }

    private static ServerProfile readProfile(Session session) throws SQLException {
        List<List<Row>> results = session.queryAll(List.of(
                "SELECT @@global.version AS version, @@global.version_comment AS version_comment",
                Variables.namesStatement()));
        Row version = results.get(0).get(0);
        return ServerProfile.of(
                ServerVersion.parse(version.textOrEmpty("version"), version.textOrEmpty("version_comment")),
                results.get(1));
    }

    /** MaxScale's binlog router supports few statements. It is recognized by its {@code maxscale_version} variable. */
    private static ServerProfile readProfileOrMaxScale(Session session) throws SQLException {
        for (Row row : session.query("SHOW VARIABLES LIKE 'maxscale%'")) {
            if (row.textOrEmpty("variable_name").equalsIgnoreCase("maxscale_version")) {
                ServerVersion version = ServerVersion.parse(row.textOrEmpty("value") + "-maxscale", "");
                return new ServerProfile(version, Set.of("server_id", "server_uuid"), false, Optional.empty());
            }
        }
        return readProfile(session);
    }

    private ServerProfile setProfile(ServerProfile loadedProfile) {
        if (SHARED_PROFILES.size() >= MAX_SHARED_PROFILES) {
            SHARED_PROFILES.clear();
        }
        SharedProfile shared = SHARED_PROFILES.computeIfAbsent(
                loadedProfile, first -> new SharedProfile(first, first.statements(Dialect.of(first.version()))));
        profile = shared.profile();
        statementVariants = shared.statements();
        return shared.profile();
    }

    /** Whether the server responded during the last run, even if the run then failed. */
    public boolean hasResponded() {
        return hasResponded;
    }

    /** Whether the last probe saw a role granted to the account. */
    public boolean accountHasRoles() {
        return grants.stream()
                .flatMap(row -> row.first().stream())
                .anyMatch(grant -> grant.startsWith("GRANT ") && !grant.contains(" ON "));
    }

    /** Whether the last run failed before the configured timeout could expire, and should be repeated at once. */
    public boolean hasGivenUpEarly() {
        boolean hasGivenUp = isWaitingBriefly;
        isWaitingBriefly = false;
        return hasGivenUp;
    }

    public ProbeRows run(Session session) throws SQLException {
        hasResponded = false;
        List<String> blockedStatements = blockedStatements(session);
        ServerProfile currentProfile = loadProfile(session);
        requireReceiverUnblocked(session, blockedStatements);
        boolean areInfrequentQueriesDue =
                infrequentResults.isEmpty() || hasInfrequentIntervalElapsed(infrequentQueriesReadAt);
        List<ProbeQuery> queries = new ArrayList<>();
        for (ProbeQuery query : ProbeQuery.values()) {
            boolean isDue = switch (query) {
                // MySQL 8 builds the table of this query on the data volume, so the query hangs when that volume does.
                case WAITING_APPLIERS -> hasBacklog && !blockedStatements.contains(statement(query));
                case PENDING_STOPS ->
                    isApplierStill || blockedStatements.stream().anyMatch(sql -> sql.startsWith("STOP "));
                case WAITING_COMMITS -> !isReplica;
                case FULL_TABLES -> areTablesFull;
                case WORKER_ERRORS -> hasStoppedCoordinator;
                case SEMI_SYNC_CLIENTS -> false;
                default -> areInfrequentQueriesDue || !query.isInfrequent();
            };
            isDue |= query == ProbeQuery.GRANTS && isReplica;
            isDue |= query == ProbeQuery.COUNTERS && (!isReplica || clientErrors.refusesClients());
            isDue |= query == ProbeQuery.PERSISTED
                    && System.nanoTime() - persistedVariablesReadAt > PERSISTED_VARIABLES_INTERVAL.toNanos();
            isDue |= query.isInfrequent() && failedQueries.contains(query);
            if (!statementVariants.containsKey(query) || !isDue || (query == ProbeQuery.HELD_LOCKS && !isReplica)) {
                failedQueries.remove(query);
            } else if (!failedQueries.isPaused(query)) {
                queries.add(query);
            }
        }
        // Skip the binary log position while an earlier query for it still hangs. A commit that waits for the disk,
        // or a log rotation that waits for a semi-sync acknowledgement, holds the binary log's mutex and so blocks
        // that query. The other queries still work, and can show the cause.
        boolean isBinlogBlocked = !blockedStatements.isEmpty()
                && queries.removeIf(
                        query -> query == ProbeQuery.BINLOG_POSITION && blockedStatements.contains(statement(query)));
        if (!blockedStatements.isEmpty()) {
            requireUnblocked(statements(queries), blockedStatements);
        }
        isWaitingBriefly = expectsPromptReply;
        expectsPromptReply = false;
        long startedAt = System.nanoTime();
        Map<ProbeQuery, List<Row>> results = execute(session, queries);
        hasResponded = true;
        readSemiSyncClients(session, results, blockedStatements);
        List<Row> threads = results.getOrDefault(ProbeQuery.WAITING_COMMITS, List.of());
        boolean areCommitsWaiting = isBinlogBlocked || CommitStallReader.hasWaitingCommit(threads);
        boolean waitsForSemiSync = areCommitsWaiting
                && SemiSyncReader.read(Row.of(), results.getOrDefault(ProbeQuery.SEMI_SYNC_STATUS, List.of()), 0)
                                .waitingCommits()
                        > 0;
        // The failed probe keeps a multi-source replica from being promoted. Any other replica reports a stall.
        if (isBinlogBlocked
                && !waitsForSemiSync
                && results.getOrDefault(ProbeQuery.CHANNELS, List.of()).size() > 1) {
            throw SqlErrors.blocked(statement(ProbeQuery.BINLOG_POSITION)
                    + " is blocked although no commit is waiting for semi-sync; check the disk and the process list");
        }
        if (mayReplicationAccountsHaveChanged(results) && !queries.contains(ProbeQuery.CREDENTIALS)) {
            results.putAll(executeNow(session, ProbeQuery.CREDENTIALS, blockedStatements));
        }
        if (areInfrequentQueriesDue) {
            infrequentQueriesReadAt = System.nanoTime();
        }
        isReplica = !results.getOrDefault(ProbeQuery.CHANNELS, List.of()).isEmpty();
        updateClientErrors(results);
        if (!isReplica && clientErrors.mayHaveLoggedFailure() && !queries.contains(ProbeQuery.FULL_TABLES)) {
            results.putAll(executeNow(session, ProbeQuery.FULL_TABLES, blockedStatements));
        }
        areTablesFull =
                !isReplica && CommitStallReader.areTablesFull(results.getOrDefault(ProbeQuery.FULL_TABLES, List.of()));
        cacheInfrequentResults(currentProfile, results);
        results.putAll(infrequentResults);
        grants = results.getOrDefault(ProbeQuery.GRANTS, List.of());
        hasBacklog = false;
        hasStoppedCoordinator = false;
        for (Row channel : results.getOrDefault(ProbeQuery.CHANNELS, List.of())) {
            hasBacklog |= hasBacklog(channel);
            hasStoppedCoordinator |= WorkerErrors.isFromCoordinator(channel.textOrEmpty("last_sql_error"));
        }
        if (hasBacklog && !queries.contains(ProbeQuery.WAITING_APPLIERS)) {
            // Check the appliers now. Otherwise the readiness check could name a blocked replica as the candidate until
            // the next probe.
            results.putAll(executeNow(session, ProbeQuery.WAITING_APPLIERS, blockedStatements));
        }

        if (hasStoppedCoordinator && !queries.contains(ProbeQuery.WORKER_ERRORS)) {
            results.putAll(executeNow(session, ProbeQuery.WORKER_ERRORS, blockedStatements));
        }
        updateApplierPositions(results.getOrDefault(ProbeQuery.CHANNELS, List.of()));
        isWaitingBriefly = false;
        SemiSync semiSync =
                SemiSyncReader.read(Row.of(), results.getOrDefault(ProbeQuery.SEMI_SYNC_STATUS, List.of()), 0);
        mayWaitForReplicas |=
                currentProfile.version().isMariaDb() && (semiSync.sourceActive() || semiSync.replicaActive());
        expectsPromptReply = System.nanoTime() - startedAt < PROMPT_REPLY.toNanos()
                && (semiSync.replicaActive() || mayWaitForReplicas);
        Map<UserQuery, String> userResults = userQueries.run(session, blockedStatements);
        return new ProbeRows(
                currentProfile.version(),
                results,
                userResults,
                uptime.current(),
                clientErrors.refusesClients() || session.usesAdminInterface(),
                binlogStartReader.read(session, currentProfile.version(), results, blockedStatements, uptime.current()),
                queryErrors(isBinlogBlocked),
                waitsForSemiSync
                        ? Optional.empty()
                        : CommitStallReader.read(
                                threads,
                                isBinlogBlocked,
                                areTablesFull,
                                !isReplica && clientErrors.areInsertsFailing()),
                // A commit that waits keeps its locks, so those locks are not the cause.
                areCommitsWaiting
                        ? Optional.empty()
                        : new LockWaitReader(session, currentProfile.version(), blockedStatements).read(threads));
    }

    private void updateApplierPositions(List<Row> channels) {
        List<String> positions = hasBacklog
                ? channels.stream()
                        .map(channel -> channel.textOrEmpty("exec_source_log_pos", "exec_master_log_pos"))
                        .toList()
                : List.of();
        isApplierStill = hasBacklog && positions.equals(backlogPositions);
        backlogPositions = positions;
    }

    /** Reads the status again afterwards, because a thread may have ended in between. */
    private void readSemiSyncClients(
            Session session, Map<ProbeQuery, List<Row>> results, List<String> blockedStatements) throws SQLException {
        if (semiSyncClients.mayIncludeRepeats(results)) {
            results.putAll(executeNow(session, ProbeQuery.SEMI_SYNC_CLIENTS, blockedStatements));
            if (results.containsKey(ProbeQuery.SEMI_SYNC_CLIENTS)) {
                results.putAll(executeNow(session, ProbeQuery.SEMI_SYNC_STATUS, blockedStatements));
            }
        }
        semiSyncClients.remember(results);
    }

    /** Takes the counters out of the results, because they change in every probe and are not worth caching. */
    private void updateClientErrors(Map<ProbeQuery, List<Row>> results) {
        List<Row> counters = results.remove(ProbeQuery.COUNTERS);
        if (counters != null && !counters.isEmpty()) {
            clientErrors.update(
                    StatusCounters.of(counters),
                    isReplica ? List.of() : results.getOrDefault(ProbeQuery.BINLOG_POSITION, List.of()),
                    System.nanoTime());
        }
    }

    private Map<String, String> queryErrors(boolean isBinlogBlocked) {
        Map<String, String> errors = new TreeMap<>();
        failedQueries.addErrorsTo(errors);
        userQueries
                .errors()
                .forEach((userQuery, error) -> errors.put(userQuery.key().name(), error));
        if (isBinlogBlocked) {
            errors.put(
                    ProbeQuery.BINLOG_POSITION.description(),
                    "the statement is waiting for a commit, which waits for the disk or for a semi-sync acknowledgement");
        }
        return errors;
    }

    /**
     * Whether a channel's source, user or I/O thread state has changed, so that the server's replication
     * credentials may have changed too.
     */
    private boolean mayReplicationAccountsHaveChanged(Map<ProbeQuery, List<Row>> results) {
        int previousHash = channelAccountsHash;
        channelAccountsHash = 0;
        for (Row channel : results.getOrDefault(ProbeQuery.CHANNELS, List.of())) {
            channelAccountsHash += Objects.hash(
                    channel.textOrEmpty("source_host", "master_host"),
                    channel.textOrEmpty("source_port", "master_port"),
                    channel.textOrEmpty("source_user", "master_user"),
                    channel.isYes("replica_io_running", "slave_io_running"));
        }
        return channelAccountsHash != previousHash;
    }

    /** Runs a query that this probe's other results have made necessary. */
    private Map<ProbeQuery, List<Row>> executeNow(Session session, ProbeQuery query, List<String> blockedStatements)
            throws SQLException {
        return statementVariants.containsKey(query)
                        && !failedQueries.isPaused(query)
                        && !blockedStatements.contains(statement(query))
                ? execute(session, List.of(query))
                : Map.of();
    }

    private List<String> blockedStatements(Session session) throws SQLException {
        List<String> blockedStatements = session.blockedStatements();
        requireUnblocked(List.of(Variables.namesStatement()), blockedStatements);
        return blockedStatements;
    }

    private void requireReceiverUnblocked(Session session, List<String> blockedStatements) throws SQLException {
        if (blockedStatements.contains(statement(ProbeQuery.CHANNELS))) {
            Optional<Duration> stall = ReplicaStallReader.hiddenStallDuration(
                    session.query("SHOW PROCESSLIST"),
                    BlockageReader.queryIfAllowed(session, ReplicaStallReader.MYSQL_RECEIVERS));
            if (stall.isPresent()) {
                hasResponded = true;
                throw SqlErrors.blockedByReceiver(stall.get());
            }
        }
    }

    private void requireUnblocked(List<String> statements, List<String> blockedStatements) throws SQLException {
        for (String statement : statements) {
            if (Collections.frequency(blockedStatements, statement) >= MAX_BLOCKED_CONNECTIONS) {
                hasResponded = true;
                throw SqlErrors.blocked(MAX_BLOCKED_CONNECTIONS
                        + " earlier connections are still waiting for this statement; check the process list: "
                        + statement.substring(0, Math.min(60, statement.length())));
            }
        }
    }

    /** Whether the channel has received events that it has not executed yet. */
    private static boolean hasBacklog(Row channel) {
        return channel.numberOrZero("read_source_log_pos", "read_master_log_pos")
                        != channel.numberOrZero("exec_source_log_pos", "exec_master_log_pos")
                || !channel.textOrEmpty("source_log_file", "master_log_file")
                        .equals(channel.textOrEmpty("relay_source_log_file", "relay_master_log_file"));
    }

    /** The server's admin interface; empty if it has none or its profile has not been read. */
    public Optional<AdminInterface> adminInterface() {
        ServerProfile cachedProfile = profile;
        return cachedProfile == null ? Optional.empty() : cachedProfile.adminInterface();
    }

    /** Reads only the channels and the variables, in one round trip once the profile is cached. */
    public Map<ProbeQuery, List<Row>> readStatus(Session session) throws SQLException {
        List<String> blockedStatements = blockedStatements(session);
        loadProfile(session);
        requireUnblocked(List.of(statement(ProbeQuery.VARIABLES), statement(ProbeQuery.CHANNELS)), blockedStatements);
        return execute(session, List.of(ProbeQuery.VARIABLES, ProbeQuery.CHANNELS));
    }

    private Map<ProbeQuery, List<Row>> execute(Session session, List<ProbeQuery> queries) throws SQLException {
        Map<ProbeQuery, List<Row>> results = new EnumMap<>(ProbeQuery.class);
        List<ProbeQuery> batch = new ArrayList<>();
        List<ProbeQuery> unbatchedQueries = new ArrayList<>();
        queries.forEach(query -> (failedQueries.contains(query) ? unbatchedQueries : batch).add(query));
        try {
            List<List<Row>> batchResults = batch.isEmpty() ? List.of() : queryAll(session, statements(batch));
            for (int i = 0; i < batch.size(); i++) {
                results.put(batch.get(i), batchResults.get(i));
            }
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)) {
                throw e;
            }
            unbatchedQueries.addAll(batch);
        }
        if (!unbatchedQueries.isEmpty()) {
            executeOneByOne(session, unbatchedQueries, results);
        }
        return results;
    }

    private List<List<Row>> queryAll(Session session, List<String> statements) throws SQLException {
        return isWaitingBriefly ? session.queryAll(statements, BRIEF_WAIT) : session.queryAll(statements);
    }

    /** Runs required queries first, so that an error that affects all statements marks no optional query as failed. */
    private void executeOneByOne(Session session, List<ProbeQuery> queries, Map<ProbeQuery, List<Row>> results)
            throws SQLException {
        List<ProbeQuery> requiredFirst = new ArrayList<>(queries);
        requiredFirst.sort(Comparator.comparing(ProbeQuery::isRequired).reversed());
        for (ProbeQuery query : requiredFirst) {
            try {
                results.put(query, executeFirstSupported(session, query));
                failedQueries.remove(query);
                hasResponded = true;
            } catch (SQLException e) {
                if (query.isRequired() || !SqlErrors.leavesConnectionUsable(e)) {
                    throw e;
                }
                if (failedQueries.add(query, e)) {
                    LOG.warn("[{}] failed to report [{}]; the value stays unknown: [{}]", key, query, e.getMessage());
                }
            }
        }
    }

    private List<Row> executeFirstSupported(Session session, ProbeQuery query) throws SQLException {
        try {
            return session.query(statement(query));
        } catch (SQLException e) {
            if (!SqlErrors.isUnknownToServer(e)) {
                throw e;
            }
            if (query == ProbeQuery.VARIABLES) {
                setProfile(readProfile(session));
            } else if (chosenVariants.merge(query, 1, Integer::sum)
                    >= statementVariants.getOrDefault(query, List.of()).size()) {
                chosenVariants.remove(query);
                throw e;
            }
            return session.query(statement(query));
        }
    }

    private List<String> statements(List<ProbeQuery> queries) {
        List<String> statements = new ArrayList<>(queries.size());
        queries.forEach(query -> statements.add(statement(query)));
        return statements;
    }

    private String statement(ProbeQuery query) {
        return statementVariants.getOrDefault(query, List.of()).get(chosenVariants.getOrDefault(query, 0));
    }

    private static boolean hasInfrequentIntervalElapsed(long readAtNanos) {
        return System.nanoTime() - readAtNanos
                > ServerProfile.infrequentQueryInterval().toNanos();
    }

    private void cacheInfrequentResults(ServerProfile currentProfile, Map<ProbeQuery, List<Row>> results) {
        results.forEach((query, rows) -> {
            // Unchanged rows keep their old objects, which the garbage collector no longer has to copy.
            if (query.isInfrequent() && !rows.equals(infrequentResults.get(query))) {
                infrequentResults.put(query, query == ProbeQuery.VARIABLE_NAMES ? List.of() : rows);
            }
        });
        if (results.containsKey(ProbeQuery.PERSISTED)) {
            persistedVariablesReadAt = System.nanoTime();
        }
        results.getOrDefault(ProbeQuery.UPTIME, List.of())
                .forEach(row -> uptime.recordReportedUptime(row.numberOrZero("value")));
        List<Row> names = results.get(ProbeQuery.VARIABLE_NAMES);
        if (names != null && !ServerProfile.of(currentProfile.version(), names).equals(currentProfile)) {
            setProfile(ServerProfile.of(currentProfile.version(), names));
        }
    }
}
