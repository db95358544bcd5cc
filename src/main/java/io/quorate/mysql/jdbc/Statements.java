package io.quorate.mysql.jdbc;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Secret;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerVersion;
import io.quorate.mysql.ChannelOption;
import io.quorate.mysql.ReplicationCredentials;
import io.quorate.mysql.ReplicationThreads;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.SourceChange;
import io.quorate.mysql.dialect.Dialect;
import io.quorate.mysql.dialect.MariaDbDialect;
import io.quorate.mysql.dialect.MySqlDialect;
import io.quorate.mysql.sql.SqlText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The statements that a server of that version would be sent, for people who want to see them first. Pure texts; a
 * server that knows only the older or newer words gets those when it comes to it.
 */
public final class Statements {

    private final Dialect dialect;

    private Statements(Dialect dialect) {
        this.dialect = dialect;
    }

    public static Statements of(ServerVersion version) {
        return new Statements(Dialect.of(version));
    }

    public String stop(String channel, ReplicationThreads threads) {
        return dialect.stop(channel, threads);
    }

    public String start(String channel, ReplicationThreads threads) {
        return dialect.start(channel, threads);
    }

    /** As {@link ServerGateway#startReplicationWarily} does. */
    public List<String> startWarily(String channel) {
        return List.of(
                ConnectLimit.assignment(Integer.toString(ServerGateway.WARY_CONNECT_SECONDS)),
                dialect.start(channel, ReplicationThreads.BOTH),
                ConnectLimit.assignment("<what it was before>"));
    }

    public String startUntil(String channel, BinlogCoordinates until) {
        return dialect.startUntil(channel, until);
    }

    public String changeSource(String channel, SourceChange change) {
        return dialect.change(channel, change);
    }

    /** @param credentials whose texts may stand for others: a password is for nobody to read */
    public String setCredentials(String channel, ReplicationCredentials credentials) {
        return dialect.setCredentials(channel, credentials);
    }

    /** With a stand-in for the options, which are read when the statement is sent. */
    public String copyOptions(String channel, InstanceKey from) {
        return dialect.setOptions(
                channel, Map.of(ChannelOption.SSL, "<this and the other connection options of " + from + ">"));
    }

    public String resetReplication(String channel) {
        return dialect.forget(channel);
    }

    public String setDelay(String channel, Duration delay) {
        return dialect.setDelay(channel, delay.toSeconds());
    }

    /** With stand-ins for what is read from the server when it is sent. */
    public String setAccount(String channel) {
        return dialect.setCredentials(channel, ReplicationCredentials.of("<user>", Secret.of("<password>")));
    }

    public List<String> skipNext(String channel) {
        return dialect.skipNext(channel);
    }

    public String resetBinaryLogs() {
        return dialect.resetBinaryLogs();
    }

    public String purgeBinaryLogs(String file) {
        return "PURGE BINARY LOGS TO " + SqlText.quote(file);
    }

    /** Where the server's own log ends. */
    public String readLogEnd() {
        return dialect.binlogPosition().get(0);
    }

    public String readStatus() {
        return dialect.replicationStatus().get(0);
    }

    /** @param status {@code ENABLE} or {@code DISABLE ON REPLICA} */
    public static List<String> alterEvents(List<ScheduledEvents.Name> events, String status) {
        List<String> all = new ArrayList<>(List.of("SET sql_log_bin = 0"));
        events.forEach(event -> all.add(EventSwitch.statement("<unchanged>", event, status)));
        all.add("SET sql_log_bin = 1");
        return all;
    }

    /** With the variable names that are usual for the version. */
    public List<String> configureSemiSync(SemiSyncSettings settings) {
        return configureSemiSync(
                settings,
                dialect instanceof MySqlDialect mysql && mysql.saysSource(),
                dialect instanceof MariaDbDialect);
    }

    static List<String> configureSemiSync(SemiSyncSettings settings, boolean hasNewNames, boolean isMariaDb) {
        String set = "SET GLOBAL rpl_semi_sync_" + (hasNewNames ? "source_" : "master_");
        String replica = hasNewNames ? "replica" : "slave";
        List<String> all = new ArrayList<>();
        all.add(set + "timeout = " + settings.timeout().toMillis());
        all.add(set + "wait_no_" + replica + " = " + (settings.waitsAlone() ? 1 : 0));
        all.add(set + "wait_point = " + (settings.isLossless() ? "AFTER_SYNC" : "AFTER_COMMIT"));
        if (!isMariaDb) {
            all.add(set + "wait_for_" + replica + "_count = " + settings.waitForReplicas());
        }
        return all;
    }
}
