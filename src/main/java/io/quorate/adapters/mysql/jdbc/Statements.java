package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationFilter;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ChannelSetup;
import io.quorate.model.CommitSyncing;
import io.quorate.model.InstanceKey;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Secret;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Builds the statements that change a server, for both execution and dry runs. Replication statements come from the
 * {@link Dialect}. A real run reads some facts from the server, such as the semi-sync variable names; a dry run infers
 * them from the version.
 */
public final class Statements {

    public static final String FLUSH_BINARY_LOGS = "FLUSH BINARY LOGS";
    public static final String READ_MARIADB_POSITIONS = "SELECT @@GLOBAL.gtid_slave_pos AS replicated,"
            + " @@GLOBAL.gtid_binlog_pos AS logged, @@GLOBAL.log_bin AS has_binary_log";
    public static final String INSTALL_CLONE = "INSTALL PLUGIN clone SONAME 'mysql_clone.so'";
    static final String START_SCHEDULER = "SET GLOBAL event_scheduler = ON";

    private final ServerVersion version;
    private final Dialect dialect;

    private Statements(ServerVersion version) {
        this.version = version;
        this.dialect = Dialect.of(version);
    }

    public static Statements of(ServerVersion version) {
        return new Statements(version);
    }

    public String stop(String channel, ReplicationThreads threads) {
        return dialect.stop(channel, threads);
    }

    public String start(String channel, ReplicationThreads threads) {
        return dialect.start(channel, threads);
    }

    /** The statements of {@link ServerWriter#startReplicationWithShortTimeout}. */
    public List<String> startWithShortTimeout(String channel) {
        return List.of(
                NetTimeoutOverride.assignment(Integer.toString(ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS)),
                dialect.start(channel, ReplicationThreads.BOTH),
                NetTimeoutOverride.assignment("<original value>"));
    }

    public String startUntil(String channel, BinlogCoordinates until) {
        return dialect.startUntil(channel, until);
    }

    public String startUntilGtids(String channel, GtidSet until) {
        return dialect.startUntilGtids(channel, until);
    }

    public String changeSource(String channel, SourceChange change) {
        return dialect.changeSource(channel, change);
    }

    /** @param credentials may hold placeholders, so that a dry run shows no password */
    public String setCredentials(String channel, ReplicationCredentials credentials) {
        return dialect.setCredentials(channel, credentials);
    }

    /** Uses a placeholder for the options, which are not known until the statement is sent. */
    public String copyOptions(String channel, InstanceKey from) {
        return dialect.setOptions(
                channel, Map.of(ChannelOption.SSL, "<SSL and other connection options copied from " + from + ">"));
    }

    /** A filter that the server already has is not set again. */
    public List<String> restoreChannel(ChannelSetup setup) {
        return Stream.concat(
                        Stream.of(dialect.setOptions(setup.name(), ChannelOption.of(setup, version))),
                        Stream.of(ReplicationFilter.values())
                                .filter(filter -> setup.filters().containsKey(filter.name()))
                                .map(filter -> dialect.setFilter(
                                        setup.name(), filter, setup.filters().getOrDefault(filter.name(), ""))))
                .toList();
    }

    public String disableTls(String channel) {
        return dialect.setOptions(channel, Map.of(ChannelOption.SSL, "0"));
    }

    public String resetReplication(String channel) {
        return dialect.resetReplicaAll(channel);
    }

    public String setDelay(String channel, Duration delay) {
        return dialect.setDelay(channel, delay.toSeconds());
    }

    /** Uses placeholders for the user and password, which are not known until the statement is sent. */
    public String setAccount(String channel) {
        return dialect.setCredentials(channel, ReplicationCredentials.of("<user>", Secret.of("<password>")));
    }

    public List<String> skipNext(String channel) {
        return dialect.skipNext(channel);
    }

    public String resetBinaryLogs() {
        return dialect.resetBinaryLogs();
    }

    public static String purgeBinaryLogs(String file) {
        return "PURGE BINARY LOGS TO " + SqlText.quote(file);
    }

    public String readBinlogEnd() {
        return dialect.binlogPosition().get(0);
    }

    public String readStatus() {
        return dialect.replicationStatus().get(0);
    }

    public List<String> setEventsEnabled(List<ScheduledEvents.Name> events, boolean enable) {
        String status = enable ? "ENABLE" : ScheduledEventCommands.disableClauseFor(version);
        List<String> statements = new ArrayList<>(List.of(ScheduledEventCommands.PREPARE_SESSION));
        events.forEach(event -> statements.add(ScheduledEventCommands.statement("<unchanged>", event, status)));
        statements.add(ScheduledEventCommands.RESTORE_SESSION);
        if (enable) {
            statements.add(START_SCHEDULER);
        }
        return statements;
    }

    /** Uses the default variable names of the server's version. */
    public List<String> configureSemiSync(SemiSyncSettings settings) {
        return configureSemiSync(settings, hasNewSemiSyncNames(), version.isMariaDb());
    }

    static List<String> configureSemiSync(SemiSyncSettings settings, boolean hasNewNames, boolean isMariaDb) {
        String setPrefix = "SET GLOBAL rpl_semi_sync_" + (hasNewNames ? "source_" : "master_");
        String replicaKeyword = hasNewNames ? "replica" : "slave";
        List<String> statements = new ArrayList<>();
        statements.add(setPrefix + "timeout = " + settings.timeout().toMillis());
        statements.add(setPrefix + "wait_no_" + replicaKeyword + " = " + (settings.waitsAlone() ? 1 : 0));
        statements.add(setPrefix + "wait_point = " + (settings.isLossless() ? "AFTER_SYNC" : "AFTER_COMMIT"));
        if (!isMariaDb) {
            statements.add(setPrefix + "wait_for_" + replicaKeyword + "_count = " + settings.waitForReplicas());
        }
        return statements;
    }

    private boolean hasNewSemiSyncNames() {
        return !version.isMariaDb() && version.isAtLeast(8, 0, 26);
    }

    public String setSemiSync(boolean asSource, boolean enabled) {
        List<String> roleNames = hasNewSemiSyncNames() ? List.of("source", "replica") : List.of("master", "slave");
        return setGlobal("rpl_semi_sync_" + roleNames.get(asSource ? 0 : 1) + "_enabled", enabled);
    }

    public List<String> setReadOnly(boolean readOnly, boolean withSuperReadOnly, Duration lockWaitTimeout) {
        return setReadOnly(
                readOnly, withSuperReadOnly, lockWaitTimeout, !version.isMariaDb() && version.isAtLeast(5, 7, 8));
    }

    List<String> setReadOnly(
            boolean readOnly, boolean withSuperReadOnly, Duration lockWaitTimeout, boolean hasSuperReadOnly) {
        // Use one statement if possible: super_read_only implies read_only, and two statements could each wait for the
        // whole timeout.
        boolean isSingleStatement = hasSuperReadOnly && withSuperReadOnly && version.isAtLeast(5, 7, 8);
        List<String> statements = new ArrayList<>();
        if (readOnly) {
            statements.add("SET SESSION lock_wait_timeout = " + Math.max(1, lockWaitTimeout.toSeconds()));
        }
        if (hasSuperReadOnly && !readOnly) {
            statements.add("SET GLOBAL super_read_only = 0");
        }
        if (!readOnly || !isSingleStatement) {
            statements.add("SET GLOBAL read_only = " + (readOnly ? 1 : 0));
        }
        if (hasSuperReadOnly && readOnly && withSuperReadOnly) {
            statements.add("SET GLOBAL super_read_only = 1");
        }
        if (readOnly) {
            statements.add("SET SESSION lock_wait_timeout = DEFAULT");
        }
        return statements;
    }

    static String setGlobal(String variable, boolean enabled) {
        return "SET GLOBAL " + variable + " = " + (enabled ? 1 : 0);
    }

    /** The new values apply only to later commits. A server syncs a binary log when it closes that file. */
    public static List<String> setSyncing(CommitSyncing syncing) {
        String change = "SET GLOBAL sync_binlog = " + syncing.syncBinlog()
                + ", GLOBAL innodb_flush_log_at_trx_commit = " + syncing.flushRedoLog();
        return syncing.waitsForDisk()
                ? List.of(change, "FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS", "FLUSH NO_WRITE_TO_BINLOG BINARY LOGS")
                : List.of(change);
    }

    public static String setOfflineMode(boolean enabled) {
        return setGlobal("offline_mode", enabled);
    }

    public static String setGtidNext(String gtid) {
        return "SET SESSION GTID_NEXT = " + SqlText.quote(gtid);
    }

    public static String setGtidPurged(String set) {
        return "SET GLOBAL gtid_purged = " + SqlText.quote(set);
    }

    public static String setReplicaPosition(String position) {
        return "SET GLOBAL gtid_slave_pos = " + SqlText.quote(position);
    }

    /**
     * On MariaDB, makes new GTIDs continue after the last applied sequence number. Sent before making the server
     * writable; see {@link io.quorate.adapters.mysql.TransactionHistory.Writer#continueSequenceNumbers}.
     */
    public List<String> continueSequenceNumbers() {
        return version.isMariaDb()
                ? List.of(setReplicaPosition("<applied GTID position; sent only if the binary log position is lower>"))
                : List.of();
    }

    public static String killQuery(long connectionId) {
        return "KILL QUERY " + connectionId;
    }

    public static String allowDonor(InstanceKey donor) {
        return "SET GLOBAL clone_valid_donor_list = " + SqlText.quote(donor.toString());
    }

    public static String cloneFrom(InstanceKey donor, String user, Secret password) {
        return "CLONE INSTANCE FROM " + SqlText.quote(user) + "@" + SqlText.quote(donor.host()) + ":" + donor.port()
                + " IDENTIFIED BY " + SqlText.quote(password.reveal());
    }
}
