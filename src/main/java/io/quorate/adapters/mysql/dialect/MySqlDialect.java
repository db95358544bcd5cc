package io.quorate.adapters.mysql.dialect;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationFilter;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * MySQL and Percona Server 5.7 and later. The keywords changed in steps: {@code REPLICA} in 8.0.22, {@code SOURCE} in
 * 8.0.23, {@code SHOW BINARY LOG STATUS} in 8.2. Version 8.4 removed the old keywords.
 *
 * @param usesReplicaKeyword whether STOP, START, RESET and SHOW take {@code REPLICA}
 * @param usesSourceKeyword whether the syntax is {@code CHANGE REPLICATION SOURCE TO SOURCE_HOST}
 * @param usesBinaryLogStatus whether the syntax is {@code SHOW BINARY LOG STATUS}
 * @param hasProcesslistTable whether {@code performance_schema.processlist} exists
 */
public record MySqlDialect(
        boolean usesReplicaKeyword, boolean usesSourceKeyword, boolean usesBinaryLogStatus, boolean hasProcesslistTable)
        implements Dialect {

    private static final String DUMP_THREADS =
            "SELECT host, user, id FROM %s.processlist WHERE command LIKE 'Binlog Dump%%'";

    static MySqlDialect of(ServerVersion version) {
        return new MySqlDialect(
                version.isAtLeast(8, 0, 22),
                version.isAtLeast(8, 0, 23),
                version.isAtLeast(8, 2, 0),
                version.isAtLeast(8, 0, 28));
    }

    @Override
    public List<String> replicationStatus() {
        return likeliestFirst(usesReplicaKeyword, "SHOW REPLICA STATUS", "SHOW SLAVE STATUS");
    }

    @Override
    public List<String> binlogPosition() {
        return likeliestFirst(usesBinaryLogStatus, "SHOW BINARY LOG STATUS", "SHOW MASTER STATUS");
    }

    @Override
    public List<String> replicaList() {
        return likeliestFirst(usesReplicaKeyword, "SHOW REPLICAS", "SHOW SLAVE HOSTS");
    }

    /**
     * {@code performance_schema.processlist} avoids a server mutex, but is empty when the performance schema is off.
     */
    @Override
    public List<String> dumpThreads(boolean hasPerformanceSchema) {
        return likeliestFirst(
                hasProcesslistTable && hasPerformanceSchema,
                DUMP_THREADS.formatted("performance_schema"),
                DUMP_THREADS.formatted("information_schema"));
    }

    /**
     * Prefers {@code information_schema}: the performance schema's table has no states unless stages are instrumented.
     */
    @Override
    public List<String> waitingAppliers() {
        return List.of(
                Dialect.waitingAppliersQuery("information_schema"), Dialect.waitingAppliersQuery("performance_schema"));
    }

    @Override
    public String stop(String channel, ReplicationThreads threads) {
        return "STOP " + replicaKeyword() + Dialect.threadOption(threads) + forChannel(channel);
    }

    @Override
    public String start(String channel, ReplicationThreads threads) {
        return "START " + replicaKeyword() + Dialect.threadOption(threads) + forChannel(channel);
    }

    @Override
    public String startUntilGtids(String channel, GtidSet until) {
        throw new UnsupportedOperationException("only MariaDB's source stops sending at a GTID position");
    }

    @Override
    public String startUntil(String channel, BinlogCoordinates until) {
        String prefix = usesSourceKeyword ? "SOURCE_" : "MASTER_";
        return "START " + replicaKeyword() + " UNTIL " + prefix + "LOG_FILE = " + SqlText.quote(until.file()) + ", "
                + prefix + "LOG_POS = " + until.position() + forChannel(channel);
    }

    @Override
    public String resetReplicaAll(String channel) {
        return "RESET " + replicaKeyword() + " ALL" + forChannel(channel);
    }

    /** Omitted options keep their values, except for the heartbeat period, which the server resets. */
    @Override
    public String changeSource(String channel, SourceChange change) {
        String prefix = prefix();
        return changeSourceClause() + prefix + "HOST = "
                + SqlText.quote(change.source().host()) + ", " + prefix + "PORT = "
                + change.source().port() + positioning(change, prefix) + change.heartbeatOption(prefix)
                + forChannel(channel);
    }

    @Override
    public String useGtids(String channel) {
        return changeSourceClause() + prefix() + "AUTO_POSITION = 1" + forChannel(channel);
    }

    @Override
    public String heartbeats() {
        return "SELECT channel_name, heartbeat_interval FROM performance_schema.replication_connection_configuration";
    }

    private static String positioning(SourceChange change, String prefix) {
        return switch (change.positioning()) {
            case UNCHANGED -> "";
            case ORACLE_GTID -> ", " + prefix + "AUTO_POSITION = 1";
            case FILE_AND_POSITION -> {
                BinlogCoordinates coordinates = change.requireCoordinates();
                yield ", " + prefix + "AUTO_POSITION = 0, " + prefix + "LOG_FILE = " + SqlText.quote(coordinates.file())
                        + ", " + prefix + "LOG_POS = " + coordinates.position();
            }
            case MARIADB_GTID ->
                throw new IllegalArgumentException("MySQL does not support MariaDB's GTID positioning: " + change);
        };
    }

    @Override
    public String setDelay(String channel, long seconds) {
        return changeSourceClause() + prefix() + "DELAY = " + seconds + forChannel(channel);
    }

    @Override
    public String setCredentials(String channel, ReplicationCredentials credentials) {
        return changeSourceClause() + Dialect.credentialOptions(prefix(), credentials) + forChannel(channel);
    }

    @Override
    public String setOptions(String channel, Map<ChannelOption, String> options) {
        return changeSourceClause() + ChannelOption.assignments(prefix(), options) + forChannel(channel);
    }

    @Override
    public String setFilter(String channel, ReplicationFilter filter, String value) {
        // MySQL 5.7 has no filters for a single channel.
        return "CHANGE REPLICATION FILTER " + filter + " = " + filter.toMySqlList(value)
                + (channel.isEmpty() ? "" : forChannel(channel));
    }

    @Override
    public String events(BinlogCoordinates from, String channel, int limit) {
        return from.kind() == BinlogCoordinates.Kind.RELAY_LOG
                ? "SHOW RELAYLOG " + Dialect.eventRange(from, limit) + forChannel(channel)
                : "SHOW BINLOG " + Dialect.eventRange(from, limit);
    }

    @Override
    public String resetBinaryLogs() {
        return usesBinaryLogStatus ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER";
    }

    /**
     * MySQL has one skip counter for all channels, which applies to the channels that are started next. The name
     * {@code sql_replica_skip_counter} exists from 8.0.26, but is used here only from 8.2; earlier versions accept the
     * old name.
     */
    @Override
    public List<String> skipNext(String channel) {
        return List.of("SET GLOBAL sql_" + (usesBinaryLogStatus ? "replica" : "slave") + "_skip_counter = 1");
    }

    /**
     * Ignores error 1756, which means that a worker stopped because another worker failed. The GTID column was renamed
     * in 8.0.
     */
    @Override
    public List<String> failingTransactions(String channel) {
        String template = "SELECT %s AS gtid FROM performance_schema.replication_applier_status_by_worker"
                + " WHERE channel_name = " + SqlText.quote(channel).replace("%", "%%")
                + " AND last_error_number NOT IN (0, 1756) ORDER BY last_error_timestamp";
        return likeliestFirst(
                usesReplicaKeyword,
                template.formatted("applying_transaction"),
                template.formatted("last_seen_transaction"));
    }

    @Override
    public String awaitExecuted(GtidSet set, Duration timeout) {
        return "SELECT WAIT_FOR_EXECUTED_GTID_SET('" + set.toLine() + "', " + Dialect.formatTimeout(timeout) + ")";
    }

    @Override
    public String awaitPosition(String channel, String file, long position, Duration timeout) {
        return "SELECT MASTER_POS_WAIT(" + SqlText.quote(file) + ", " + position + ", " + Dialect.formatTimeout(timeout)
                + ", " + SqlText.quote(channel) + ")";
    }

    @Override
    public Optional<Dialect> alternative() {
        return Optional.of(
                new MySqlDialect(!usesReplicaKeyword, !usesReplicaKeyword, !usesReplicaKeyword, hasProcesslistTable));
    }

    private String prefix() {
        return usesSourceKeyword ? "SOURCE_" : "MASTER_";
    }

    private String changeSourceClause() {
        return usesSourceKeyword ? "CHANGE REPLICATION SOURCE TO " : "CHANGE MASTER TO ";
    }

    private String replicaKeyword() {
        return usesReplicaKeyword ? "REPLICA" : "SLAVE";
    }

    /**
     * The {@code FOR CHANNEL} clause. It is always added, because a server with several channels rejects a statement
     * without it (error 3079). The default channel's name is empty.
     */
    private static String forChannel(String channel) {
        return " FOR CHANNEL " + SqlText.quote(channel);
    }

    private static List<String> likeliestFirst(boolean firstIsLikely, String first, String second) {
        return firstIsLikely ? List.of(first, second) : List.of(second, first);
    }
}
