package io.quorate.adapters.mysql.dialect;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationFilter;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * MariaDB 10.6 and later, which still use the master/slave keywords. MariaDB calls a channel a connection; the default
 * one has an empty name.
 */
public record MariaDbDialect() implements Dialect {

    @Override
    public List<String> replicationStatus() {
        return List.of("SHOW ALL SLAVES STATUS", "SHOW SLAVE STATUS");
    }

    @Override
    public List<String> binlogPosition() {
        return List.of("SHOW MASTER STATUS", "SHOW BINLOG STATUS");
    }

    @Override
    public List<String> replicaList() {
        return List.of("SHOW SLAVE HOSTS", "SHOW REPLICA HOSTS");
    }

    @Override
    public List<String> dumpThreads(boolean hasPerformanceSchema) {
        return List.of("SELECT host, user, id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'");
    }

    @Override
    public List<String> waitingAppliers() {
        return List.of(Dialect.waitingAppliersQuery("information_schema"));
    }

    @Override
    public String stop(String channel, ReplicationThreads threads) {
        return "STOP SLAVE " + SqlText.quote(channel) + Dialect.threadOption(threads);
    }

    @Override
    public String start(String channel, ReplicationThreads threads) {
        return "START SLAVE " + SqlText.quote(channel) + Dialect.threadOption(threads);
    }

    @Override
    public String startUntilGtids(String channel, GtidSet until) {
        return "START SLAVE " + SqlText.quote(channel) + " UNTIL MASTER_GTID_POS = " + SqlText.quote(until.toLine());
    }

    @Override
    public String startUntil(String channel, BinlogCoordinates until) {
        return "START SLAVE " + SqlText.quote(channel) + " UNTIL MASTER_LOG_FILE = " + SqlText.quote(until.file())
                + ", MASTER_LOG_POS = " + until.position();
    }

    @Override
    public String resetReplicaAll(String channel) {
        return "RESET SLAVE " + SqlText.quote(channel) + " ALL";
    }

    @Override
    public String changeSource(String channel, SourceChange change) {
        return "CHANGE MASTER " + SqlText.quote(channel) + " TO MASTER_HOST = "
                + SqlText.quote(change.source().host()) + ", MASTER_PORT = "
                + change.source().port() + positioning(change) + change.heartbeatOption("MASTER_");
    }

    @Override
    public String useGtids(String channel) {
        return "CHANGE MASTER " + SqlText.quote(channel) + " TO MASTER_USE_GTID = slave_pos";
    }

    @Override
    public String heartbeats() {
        return "SHOW ALL SLAVES STATUS";
    }

    /**
     * The positioning options. For file and position, {@code MASTER_USE_GTID = no} is set explicitly, although the
     * server would also turn GTID off implicitly.
     */
    private static String positioning(SourceChange change) {
        return switch (change.positioning()) {
            case UNCHANGED -> "";
            case MARIADB_GTID -> ", MASTER_USE_GTID = slave_pos";
            case FILE_AND_POSITION -> {
                BinlogCoordinates coordinates = change.requireCoordinates();
                yield ", MASTER_USE_GTID = no, MASTER_LOG_FILE = " + SqlText.quote(coordinates.file())
                        + ", MASTER_LOG_POS = " + coordinates.position();
            }
            case ORACLE_GTID ->
                throw new IllegalArgumentException("MariaDB does not support MySQL's GTID auto-positioning: " + change);
        };
    }

    @Override
    public String setDelay(String channel, long seconds) {
        return "CHANGE MASTER " + SqlText.quote(channel) + " TO MASTER_DELAY = " + seconds;
    }

    @Override
    public String setCredentials(String channel, ReplicationCredentials credentials) {
        return "CHANGE MASTER " + SqlText.quote(channel) + " TO " + Dialect.credentialOptions("MASTER_", credentials);
    }

    @Override
    public String setOptions(String channel, Map<ChannelOption, String> options) {
        return "CHANGE MASTER " + SqlText.quote(channel) + " TO " + ChannelOption.assignments("MASTER_", options);
    }

    @Override
    public String setFilter(String channel, ReplicationFilter filter, String value) {
        return "SET GLOBAL " + (channel.isEmpty() ? "" : SqlText.identifier(channel) + ".") + filter.column() + " = "
                + SqlText.quoteWithEscapes(value);
    }

    @Override
    public String events(BinlogCoordinates from, String channel, int limit) {
        return from.kind() == BinlogCoordinates.Kind.RELAY_LOG
                ? "SHOW RELAYLOG " + SqlText.quote(channel) + " " + Dialect.eventRange(from, limit)
                : "SHOW BINLOG " + Dialect.eventRange(from, limit);
    }

    @Override
    public String resetBinaryLogs() {
        return "RESET MASTER";
    }

    /**
     * The skip counter is per replication connection, which is selected with {@code default_master_connection}. Setting
     * that variable needs {@code SUPER}, so it is avoided for the default connection.
     */
    @Override
    public List<String> skipNext(String channel) {
        if (channel.isEmpty()) {
            return List.of("SET GLOBAL sql_slave_skip_counter = 1");
        }
        return List.of(
                "SET SESSION default_master_connection = " + SqlText.quote(channel),
                "SET GLOBAL sql_slave_skip_counter = 1",
                "SET SESSION default_master_connection = ''");
    }

    @Override
    public List<String> failingTransactions(String channel) {
        return List.of();
    }

    /** {@code MASTER_GTID_WAIT} takes a position: one GTID for each domain. */
    @Override
    public String awaitExecuted(GtidSet set, Duration timeout) {
        String position = set.fold(
                oracle -> {
                    throw new IllegalArgumentException("MariaDB cannot wait for MySQL's GTIDs: " + oracle.toLine());
                },
                mariaDb -> mariaDb.position().toString());
        return "SELECT MASTER_GTID_WAIT('" + position + "', " + Dialect.formatTimeout(timeout) + ")";
    }

    /** {@code MASTER_POS_WAIT} takes whole seconds, and treats less than one as no timeout. */
    @Override
    public String awaitPosition(String channel, String file, long position, Duration timeout) {
        return "SELECT MASTER_POS_WAIT(" + SqlText.quote(file) + ", " + position + ", "
                + Math.max(1, timeout.toSeconds()) + ", " + SqlText.quote(channel) + ")";
    }

    @Override
    public Optional<Dialect> alternative() {
        return Optional.empty();
    }
}
