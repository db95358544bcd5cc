package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.CommitSyncing;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Builds statements that change a server. Replication statements come from the {@link Dialect}. */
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

    public static String purgeBinaryLogs(String file) {
        return "PURGE BINARY LOGS TO " + SqlText.quote(file);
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

    List<String> setReadOnly(boolean withSuperReadOnly, Duration lockWaitTimeout) {
        List<String> statements = new ArrayList<>();
        statements.add("SET SESSION lock_wait_timeout = " + Math.max(1, lockWaitTimeout.toSeconds()));
        // Use one statement if possible: super_read_only implies read_only, and two statements could each wait for the
        // whole timeout.
        if (!withSuperReadOnly || !version.isAtLeast(5, 7, 8)) {
            statements.add("SET GLOBAL read_only = 1");
        }
        if (withSuperReadOnly) {
            statements.add("SET GLOBAL super_read_only = 1");
        }
        statements.add("SET SESSION lock_wait_timeout = DEFAULT");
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
