package io.quorate.bench.fleet;

import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The state of one server. A writable server commits one transaction a second, and replicas have no lag. */
final class SimulatedServer {
    static final String VERSION = "8.0.31";
    static final String BINLOG = "binlog.000001";

    enum Health {
        UP,
        UNRESPONSIVE,
        DEAD
    }

    final InstanceKey key;
    final List<SimulatedServer> cluster;
    final Map<String, String> variables = new HashMap<>();
    private final Map<String, Long> executedCountByUuid = new TreeMap<>();
    Health health = Health.UP;

    @Nullable
    SimulatedServer source;

    boolean isIoStarted;
    boolean isSqlStarted;
    boolean hasTrialChannel;

    /** An I/O thread notices an unresponsive source only when it is restarted. */
    boolean hasFailedToConnect;

    /** Whether the replica side of semi-sync was enabled when the I/O thread started. */
    boolean acknowledges;

    long probeCount;
    long lastProbeNanos;
    long longestProbeGapNanos;

    /** Creates a server and adds it to the cluster. The first server of a cluster is the primary. */
    SimulatedServer(InstanceKey key, int id, List<SimulatedServer> cluster) {
        this.key = key;
        this.cluster = cluster;
        source = cluster.isEmpty() ? null : cluster.get(0);
        isIoStarted = source != null;
        isSqlStarted = source != null;
        cluster.add(this);
        """
version_comment=simulated
super_read_only=0
event_scheduler=ON
log_bin=1
log_replica_updates=1
binlog_format=ROW
binlog_row_image=FULL
performance_schema=1
master_info_repository=TABLE
gtid_mode=ON
gtid_purged=
slave_net_timeout=60
auto_increment_increment=1
character_set_client=utf8mb4
character_set_connection=utf8mb4
character_set_results=utf8mb4
character_set_server=utf8mb4
collation_server=utf8mb4_0900_ai_ci
collation_connection=utf8mb4_0900_ai_ci
max_allowed_packet=67108864
sql_mode=STRICT_TRANS_TABLES
time_zone=UTC
transaction_isolation=REPEATABLE-READ
""".lines().map(line -> line.split("=", 2)).forEach(pair -> variables.put(pair[0], pair[1]));
        variables.putAll(Map.of(
                "version",
                VERSION,
                "hostname",
                key.host(),
                "report_host",
                key.host(),
                "server_id",
                Integer.toString(id),
                "server_uuid",
                new UUID(1, id).toString(),
                "read_only",
                source == null ? "0" : "1"));
        // Not a MySQL variable. The primary and one replica are in the east.
        variables.put("data_center", cluster.size() <= 2 ? "east" : "west");
        advanceOneSecond();
    }

    /** Sets semi-sync up as Quorate would: the primary waits for one of the first two replicas. */
    void makeLossless() {
        acknowledges = source != null && cluster.indexOf(this) <= 2;
        variables.putAll(Map.of(
                "rpl_semi_sync_source_enabled",
                source == null ? "1" : "0",
                "rpl_semi_sync_source_timeout",
                Long.toString(DurabilityPolicy.TIMEOUT.toMillis()),
                "rpl_semi_sync_source_wait_for_replica_count",
                "1",
                "rpl_semi_sync_source_wait_no_replica",
                "1",
                "rpl_semi_sync_source_wait_point",
                "AFTER_SYNC",
                "rpl_semi_sync_replica_enabled",
                acknowledges ? "1" : "0"));
    }

    String variable(String name) {
        return variables.getOrDefault(name, "");
    }

    boolean isWritable() {
        return health == Health.UP && variable("read_only").equals("0");
    }

    /** A semi-sync wait never times out here. */
    boolean canCommit() {
        return isWritable()
                && (!isSemiSyncSource()
                        || semiSyncClients()
                                >= Long.parseLong(variable("rpl_semi_sync_source_wait_for_replica_count")));
    }

    private boolean isSemiSyncSource() {
        return variable("rpl_semi_sync_source_enabled").equals("1");
    }

    private long semiSyncClients() {
        return cluster.stream()
                .filter(other -> equals(other.source) && other.isConnected() && other.acknowledges)
                .count();
    }

    List<List<String>> semiSyncStatus() {
        return List.of(
                List.of("Rpl_semi_sync_replica_status", isIoStarted && acknowledges ? "ON" : "OFF"),
                List.of("Rpl_semi_sync_source_clients", Long.toString(semiSyncClients())),
                List.of("Rpl_semi_sync_source_status", isSemiSyncSource() ? "ON" : "OFF"),
                List.of("Rpl_semi_sync_source_wait_sessions", "0"));
    }

    boolean isConnected() {
        return isIoStarted && source != null && source.health != Health.DEAD && !hasFailedToConnect;
    }

    boolean replicatesFrom(SimulatedServer other) {
        return other.equals(source) && isConnected() && isSqlStarted;
    }

    String binlogPosition() {
        return Long.toString(300
                * executedCountByUuid.values().stream()
                        .mapToLong(count -> count)
                        .sum());
    }

    /** Simulates one second. */
    void advanceOneSecond() {
        if (canCommit()) {
            executedCountByUuid.merge(variable("server_uuid"), 1L, Long::sum);
        }
        catchUp();
    }

    /** Applies what the source has committed. */
    void catchUp() {
        if (source != null && replicatesFrom(source)) {
            executedCountByUuid.putAll(source.executedCountByUuid);
        }
        StringJoiner gtidSet = new StringJoiner(",\n");
        executedCountByUuid.forEach((uuid, count) -> gtidSet.add(uuid + ":1-" + count));
        variables.put("gtid_executed", gtidSet.toString());
    }

    void recordProbe(long now) {
        probeCount++;
        longestProbeGapNanos = Math.max(longestProbeGapNanos, now - lastProbeNanos);
        lastProbeNanos = now;
    }

    /** Returns the value of the given {@code SHOW REPLICA STATUS} column. */
    String replicaStatusValue(String column) {
        SimulatedServer currentSource = Objects.requireNonNull(source);
        boolean hasError = currentSource.health == Health.DEAD || hasFailedToConnect;
        return switch (column) {
            case "Source_Host" -> currentSource.key.host();
            case "Source_Port" -> Integer.toString(currentSource.key.port());
            case "Source_User" -> "repl";
            case "Source_UUID" -> currentSource.variable("server_uuid");
            case "Source_Server_Id" -> currentSource.variable("server_id");
            case "Source_Log_File", "Relay_Source_Log_File" -> BINLOG;
            case "Relay_Log_File" -> "relay.000002";
            case "Read_Source_Log_Pos", "Exec_Source_Log_Pos", "Relay_Log_Pos", "Relay_Log_Space" -> binlogPosition();
            case "Replica_IO_Running" -> isConnected() ? "Yes" : isIoStarted ? "Connecting" : "No";
            case "Replica_SQL_Running" -> isSqlStarted ? "Yes" : "No";
            case "Last_IO_Errno" -> hasError ? "2003" : "0";
            case "Last_IO_Error" ->
                hasError
                        ? "error reconnecting to master 'repl@" + currentSource.key
                                + "' - retry-time: 60 retries: 1 message: Can't connect to MySQL server (111)"
                        : "";
            case "Seconds_Behind_Source" -> replicatesFrom(currentSource) ? "0" : "";
            case "Retrieved_Gtid_Set", "Executed_Gtid_Set" -> variable("gtid_executed");
            case "Auto_Position", "Get_Source_public_key" -> "1";
            case "Last_Errno", "Last_SQL_Errno", "SQL_Delay", "Skip_Counter", "Until_Log_Pos" -> "0";
            case "Source_SSL_Allowed", "Source_SSL_Verify_Server_Cert" -> "No";
            default -> "";
        };
    }
}
