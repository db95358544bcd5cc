package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.WritePermit;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.probe.ServerProfile;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends replication statements in the server's dialect. If the server rejects the syntax that its version suggests, the
 * alternative dialect is tried, and kept if it works. Used by one thread at a time.
 */
public final class ReplicationCommands {

    /** Long waits are split into shorter ones, so that none hits the read timeout. */
    private static final Duration MAX_SINGLE_WAIT = Duration.ofSeconds(2);
    /** {@code Unknown system variable}. */
    private static final int NO_SUCH_VARIABLE = 1193;

    private static final int NO_SUCH_CHANNEL = 3074;

    /** MariaDB's error for an unknown channel. */
    private static final int NO_SUCH_CONNECTION = 1617;

    /** MariaDB allows only one channel for each source. */
    private static final int CONNECTION_CONFLICTS = 1934;

    private final ServerProfile.Source profiles;
    private final UnstoredAccounts unstoredAccounts;
    private final Function<InstanceKey, Protection> protections;
    private @Nullable Dialect dialect;

    /** What a channel without TLS gets when its source or its account changes. */
    public enum Protection {
        /** The replica and the source are known to offer TLS. */
        TLS,
        /** Passwords may reach the source without TLS, so a MySQL channel may request the source's RSA key. */
        PUBLIC_KEY,
        NONE
    }

    /**
     * @param profiles supplies the server's profile
     * @param credentialsQuery {@code ReplicationCredentialsQuery}; empty when not configured
     * @param protections for each source
     */
    public ReplicationCommands(
            ServerProfile.Source profiles, String credentialsQuery, Function<InstanceKey, Protection> protections) {
        this.protections = protections;
        this.profiles = profiles;
        this.unstoredAccounts = new UnstoredAccounts(this, credentialsQuery);
    }

    UnstoredAccounts unstoredAccounts() {
        return unstoredAccounts;
    }

    /** Discards the cached dialect after a reconnect. */
    void reset() {
        dialect = null;
    }

    Dialect dialect(Session session) throws SQLException {
        Dialect cachedDialect = dialect;
        if (cachedDialect == null) {
            cachedDialect = Dialect.of(profiles.loadProfile(session).version());
            dialect = cachedDialect;
        }
        return cachedDialect;
    }

    ServerVersion version(Session session) throws SQLException {
        return profiles.loadProfile(session).version();
    }

    public boolean isMariaDb(Session session) throws SQLException {
        return profiles.loadProfile(session).version().isMariaDb();
    }

    /** One row for each binlog dump thread. */
    List<Row> dumpThreads(Session session) throws SQLException {
        boolean hasPerformanceSchema = profiles.loadProfile(session).hasPerformanceSchema();
        return queryFirstSupported(session, dialect(session).dumpThreads(hasPerformanceSchema));
    }

    /** One row for each failed worker of the channel, with the column {@code gtid}. */
    List<Row> failingTransactions(Session session, String channel) throws SQLException {
        return queryFirstSupported(session, dialect(session).failingTransactions(channel));
    }

    /** Runs the first variant that the server supports. Returns no rows if there are no variants. */
    private static List<Row> queryFirstSupported(Session session, List<String> variants) throws SQLException {
        for (String variant : variants.subList(0, Math.max(0, variants.size() - 1))) {
            try {
                return session.query(variant);
            } catch (SQLException e) {
                if (!SqlErrors.isUnknownToServer(e)) {
                    throw e;
                }
            }
        }
        return variants.isEmpty() ? List.of() : session.query(variants.get(variants.size() - 1));
    }

    List<Row> run(Session session, Function<Dialect, String> statement) throws SQLException {
        Dialect preferredDialect = dialect(session);
        try {
            return session.query(statement.apply(preferredDialect));
        } catch (SQLException e) {
            Optional<Dialect> alternativeDialect = preferredDialect.alternative();
            if (alternativeDialect.isEmpty() || !SqlErrors.isUnknownToServer(e)) {
                throw e;
            }
            List<Row> result = queryOrRethrow(session, statement.apply(alternativeDialect.get()), e);
            dialect = alternativeDialect.get();
            return result;
        }
    }

    /** Throws the first error if the server does not know the alternative syntax either. */
    private static List<Row> queryOrRethrow(Session session, String statement, SQLException firstError)
            throws SQLException {
        try {
            return session.query(statement);
        } catch (SQLException secondError) {
            if (SqlErrors.isUnknownToServer(secondError)) {
                firstError.addSuppressed(secondError);
                throw firstError;
            }
            throw secondError;
        }
    }

    /**
     * Changes the source and sets the channel's current heartbeat period again, because the server would otherwise
     * reset the period to its default.
     */
    void changeSource(Session session, String channel, SourceChange change) throws SQLException {
        SourceChange changeWithHeartbeat = change.withHeartbeat(heartbeatPeriod(session, channel));
        try {
            run(session, dialect -> dialect.changeSource(channel, changeWithHeartbeat));
        } catch (SQLException e) {
            if (e.getErrorCode() != CONNECTION_CONFLICTS || !removeLeftoverTrial(session, channel)) {
                throw e;
            }
            run(session, dialect -> dialect.changeSource(channel, changeWithHeartbeat));
        }
        if (change.source().isValid()) {
            protectLogin(session, channel);
        }
    }

    /** Applies the {@link Protection} of the channel's source. The I/O thread must be stopped. */
    void protectLogin(Session session, String channel) throws SQLException {
        Row status = status(session, channel).orElse(null);
        if (status == null) {
            return;
        }
        Map<ChannelOption, String> options = ChannelOption.read(List.of(status), channel);
        InstanceKey source = new InstanceKey(status.textOrEmpty("source_host", "master_host"), (int)
                status.numberOrZero("source_port", "master_port"));
        if (!"0".equals(options.get(ChannelOption.SSL)) || source.host().equals(ChannelOption.NO_SOURCE)) {
            return;
        }
        Map<ChannelOption, String> changes = new EnumMap<>(ChannelOption.class);
        Protection protection = protections.apply(source);
        if (protection == Protection.TLS) {
            changes.put(ChannelOption.SSL, "1");
            if (!options.containsKey(ChannelOption.SSL_CA) && !options.containsKey(ChannelOption.SSL_CAPATH)) {
                // MariaDB 11.4 verifies by default, and would refuse a certificate whose CA it does not know.
                changes.put(ChannelOption.SSL_VERIFY_SERVER_CERT, "0");
            }
            // MariaDB resets the period in every CHANGE MASTER.
            Optional.ofNullable(options.get(ChannelOption.HEARTBEAT_PERIOD))
                    .ifPresent(period -> changes.put(ChannelOption.HEARTBEAT_PERIOD, period));
        } else if (protection == Protection.PUBLIC_KEY && ChannelOption.needsPublicKey(options)) {
            changes.put(ChannelOption.GET_PUBLIC_KEY, "1");
        }
        if (!changes.isEmpty()) {
            run(session, dialect -> dialect.setOptions(channel, changes));
        }
    }

    /** A lost statement or a crash can leave the channel of a {@link TrialChannel}. Returns whether there was one. */
    private boolean removeLeftoverTrial(Session session, String changedChannel) throws SQLException {
        String trial = ChannelSettings.TRIAL_CHANNEL;
        if (changedChannel.equals(trial) || status(session, trial).isEmpty()) {
            return false;
        }
        stop(session, trial, ReplicationThreads.IO);
        run(session, dialect -> dialect.resetReplicaAll(trial));
        return true;
    }

    /**
     * The channel's heartbeat period. Empty if the server rejects the query, because that must not prevent the change
     * of source.
     */
    private Optional<String> heartbeatPeriod(Session session, String channel) throws SQLException {
        try {
            return session.query(dialect(session).heartbeats()).stream()
                    .filter(row ->
                            row.textOrEmpty("channel_name", "connection_name").equals(channel))
                    .findFirst()
                    .flatMap(row -> row.text("heartbeat_interval", "slave_heartbeat_period"));
        } catch (SQLException e) {
            if (e.getErrorCode() == 0) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The channel's row of the replica status. */
    Optional<Row> status(Session session, String channel) throws SQLException {
        return queryFirstSupported(session, dialect(session).replicationStatus()).stream()
                .filter(row ->
                        row.textOrEmpty("channel_name", "connection_name").equalsIgnoreCase(channel))
                .findFirst();
    }

    /** The options that the replica status shows; none if the channel does not exist. */
    Map<ChannelOption, String> statusOptions(Session session, String channel) throws SQLException {
        return ChannelOption.read(queryFirstSupported(session, dialect(session).replicationStatus()), channel);
    }

    boolean start(Session session, String channel, ReplicationThreads threads) throws SQLException {
        if (threads == ReplicationThreads.SQL) {
            run(session, dialect -> dialect.start(channel, threads));
        } else {
            unstoredAccounts.start(session, channel, dialect -> dialect.start(channel, threads));
        }
        return true;
    }

    boolean startUntil(Session session, String channel, BinlogCoordinates until) throws SQLException {
        unstoredAccounts.start(session, channel, dialect -> dialect.startUntil(channel, until));
        return true;
    }

    boolean startUntilGtids(Session session, String channel, GtidSet until) throws SQLException {
        run(session, dialect -> dialect.startUntilGtids(channel, until));
        return true;
    }

    /** A named channel that does not exist counts as stopped, as the default channel does. */
    boolean stop(Session session, String channel, ReplicationThreads threads) throws SQLException {
        if (threads != ReplicationThreads.SQL) {
            unstoredAccounts.beforeStop(session, channel);
        }
        try {
            run(session, dialect -> dialect.stop(channel, threads));
        } catch (SQLException e) {
            if (e.getErrorCode() != (isMariaDb(session) ? NO_SUCH_CONNECTION : NO_SUCH_CHANNEL)) {
                throw e;
            }
        }
        return true;
    }

    void configureSemiSync(Session session, SemiSyncSettings settings) throws SQLException {
        ServerProfile profile = profiles.reloadProfile(session);
        session.queryAll(Statements.configureSemiSync(
                settings,
                profile.has("rpl_semi_sync_source_enabled"),
                profile.version().isMariaDb()));
    }

    /** Empty if binary logging is off. */
    Optional<BinlogCoordinates> readBinlogEnd(Session session) throws SQLException {
        return run(session, dialect -> dialect.binlogPosition().get(0)).stream()
                .findFirst()
                .map(row -> BinlogCoordinates.binary(row.textOrEmpty("file"), row.numberOrZero("position")))
                .filter(end -> !end.isEmpty());
    }

    /** The wait functions of both flavors return 0 if the set was executed, and another number on timeout. */
    boolean awaitExecuted(Session session, GtidSet set, Duration timeout) throws SQLException {
        CallDeadline deadline = CallDeadline.in(timeout);
        do {
            Duration maxWait = CallDeadline.shorter(deadline.remaining(), MAX_SINGLE_WAIT);
            Optional<String> result = Row.firstOf(run(session, dialect -> dialect.awaitExecuted(set, maxWait)));
            if (result.isEmpty()) {
                throw new SQLException("The server's GTID wait function returned no result for " + set.toLine());
            }
            if (result.get().equals("0")) {
                return true;
            }
        } while (!deadline.isExpired());
        return false;
    }

    /**
     * Sets {@code read_only}, and {@code super_read_only} if the server has it.
     *
     * <p>The timeout is enforced by the server. A statement that only the client abandons would keep waiting for its
     * locks, and could set the server read-only much later.
     */
    void setReadOnly(Session session, boolean withSuperReadOnly, Duration lockWaitTimeout) throws SQLException {
        ServerProfile profile = profiles.loadProfile(session);
        session.queryAll(Statements.of(profile.version())
                .setReadOnly(withSuperReadOnly && profile.has("super_read_only"), lockWaitTimeout));
    }

    /** {@code super_read_only} goes first: some versions refuse to clear {@code read_only} alone, and others clear both. */
    void makeWritable(Session session, WritePermit permit) throws SQLException {
        Objects.requireNonNull(permit);
        session.queryAll(
                profiles.loadProfile(session).has("super_read_only")
                        ? List.of("SET GLOBAL super_read_only = 0", "SET GLOBAL read_only = 0")
                        : List.of("SET GLOBAL read_only = 0"));
    }

    /**
     * Sets a semi-sync variable. If the server seems to lack it, the variable names are read again, because the plugin
     * may just have been installed. Without the plugin, disabling does nothing and enabling fails.
     *
     * @param variable selects the variable's name for this server
     */
    void setSemiSyncEnabled(Session session, Function<ServerProfile, String> variable, boolean enabled)
            throws SQLException {
        ServerProfile cachedProfile = profiles.loadProfile(session);
        ServerProfile profile =
                cachedProfile.has(variable.apply(cachedProfile)) ? cachedProfile : profiles.reloadProfile(session);
        String name = variable.apply(profile);
        if (!profile.has(name)) {
            if (!enabled) {
                return;
            }
            throw new SQLException(
                    "No plugin for semi-synchronous replication is loaded; load it with "
                            + installPluginSql(name, profile.version()),
                    "HY000",
                    NO_SUCH_VARIABLE);
        }
        session.query(Statements.setGlobal(name, enabled));
    }

    boolean isSemiSyncSourceEnabled(Session session) throws SQLException {
        ServerProfile profile = profiles.loadProfile(session);
        if (!profile.has(profile.semiSyncSourceVariable())) {
            profile = profiles.reloadProfile(session);
        }
        String name = profile.semiSyncSourceVariable();
        return profile.has(name)
                && session.query("SELECT @@global." + name + " AS enabled").stream()
                        .anyMatch(row -> row.isYes("enabled"));
    }

    /**
     * The statement that installs the plugin for this variable, for use in an error message. Plugin and variable were
     * renamed in 8.0.26. The statement uses double quotes because orchestrator-client drops single quotes from
     * messages.
     */
    static String installPluginSql(String variable, ServerVersion version) {
        String oldPluginName = variable.replace("_enabled", "");
        String plugin = version.isAtLeast(8, 0, 26)
                ? oldPluginName.replace("_master", "_source").replace("_slave", "_replica")
                : oldPluginName;
        return "INSTALL PLUGIN " + plugin + " SONAME \"" + plugin.replace("rpl_semi_sync", "semisync") + ".so\"";
    }
}
