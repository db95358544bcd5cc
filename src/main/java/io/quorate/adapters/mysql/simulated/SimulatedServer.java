package io.quorate.adapters.mysql.simulated;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The replication state of an idle MySQL 8.0 server. Statements that it does not model succeed and return no rows. */
final class SimulatedServer {

    static final int PORT = 3306;
    static final String VERSION = "8.0.40";

    private static final Pattern VARIABLE = Pattern.compile("@@(?:\\w+\\.)?(\\w+)");
    private static final Pattern ASSIGNMENT = Pattern.compile("SET GLOBAL (\\w+) = (\\d+)");
    private static final Pattern SOURCE_HOST = Pattern.compile("SOURCE_HOST = '([^']+)'");
    private static final String VARIABLE_DEFAULTS = """
            version_comment=MySQL log_bin=1 log_replica_updates=1 binlog_format=ROW binlog_row_image=FULL gtid_mode=ON
            performance_schema=ON super_read_only=0 slave_net_timeout=60 auto_increment_increment=1 autocommit=1
            character_set_client=utf8mb4 character_set_connection=utf8mb4 character_set_server=utf8mb4
            max_allowed_packet=67108864 transaction_isolation=REPEATABLE-READ sql_mode=STRICT_TRANS_TABLES
            """;
    private static final String REPLICA_STATUS_DEFAULTS = """
            Source_User=repl Source_Log_File=binlog.000001 Read_Source_Log_Pos=1000 Relay_Source_Log_File=binlog.000001
            Exec_Source_Log_Pos=1000 Relay_Log_File=relay.000002 Relay_Log_Pos=1200 Auto_Position=1 Seconds_Behind_Source=0
            Source_SSL_Allowed=No Get_Source_public_key=0 Channel_Name=
            """;

    private final String host;
    private final String uuid;
    private final String executedGtids;
    private final Map<String, SimulatedServer> network;
    private final Map<String, String> variables = new ConcurrentHashMap<>(parsePairs(VARIABLE_DEFAULTS));
    private volatile @Nullable SimulatedServer source;
    private volatile boolean isAlive = true;
    private volatile boolean isIoStarted = true;
    private volatile boolean isSqlStarted = true;

    /** @param network all servers by host name */
    SimulatedServer(String host, int id, @Nullable SimulatedServer source, Map<String, SimulatedServer> network) {
        this.host = host;
        this.uuid = new UUID(1, id).toString();
        this.executedGtids = source == null ? uuid + ":1-100" : source.executedGtids;
        this.source = source;
        this.network = network;
        variables.put("version", VERSION);
        variables.put("hostname", host);
        variables.put("server_id", Integer.toString(id));
        variables.put("server_uuid", uuid);
        variables.put("gtid_executed", executedGtids);
        variables.put("gtid_purged", "");
        variables.put("read_only", source == null ? "0" : "1");
    }

    boolean isAlive() {
        return isAlive;
    }

    void kill() {
        isAlive = false;
    }

    /** Runs one statement. Each row maps column names to values. */
    List<Map<String, String>> execute(String sql) {
        if (sql.startsWith("SHOW")) {
            return show(sql);
        }
        if (sql.contains("SELECT")) {
            return select(sql);
        }
        applyChange(sql);
        return List.of();
    }

    private List<Map<String, String>> show(String sql) {
        if (sql.startsWith("SHOW GLOBAL VARIABLES")) {
            return variables.entrySet().stream()
                    .map(variable -> parsePairs("Variable_name=" + variable.getKey() + " Value=" + variable.getValue()))
                    .toList();
        }
        return switch (sql) {
            case "SHOW REPLICA STATUS" -> replicaStatus();
            case "SHOW MASTER STATUS" -> List.of(parsePairs("File=binlog.000001 Position=1000"));
            case "SHOW REPLICAS" ->
                network.values().stream()
                        .filter(other -> equals(other.source) && other.isIoStarted)
                        .map(other -> parsePairs("Host=" + other.host + " Port=" + PORT))
                        .toList();
            default -> List.of();
        };
    }

    private List<Map<String, String>> select(String sql) {
        if (sql.contains("WAIT_FOR_EXECUTED_GTID_SET") || sql.contains("last_error_timestamp")) {
            return List.of(parsePairs("result=0"));
        }
        Map<String, String> row = new LinkedHashMap<>();
        VARIABLE.matcher(sql)
                .results()
                .forEach(match -> row.put(match.group(1), variables.getOrDefault(match.group(1), "")));
        return row.isEmpty() || sql.contains(" FROM ") ? List.of() : List.of(row);
    }

    private List<Map<String, String>> replicaStatus() {
        SimulatedServer currentSource = source;
        if (currentSource == null) {
            return List.of();
        }
        Map<String, String> row = parsePairs(REPLICA_STATUS_DEFAULTS);
        row.put("Source_Host", currentSource.host);
        row.put("Source_Port", Integer.toString(PORT));
        row.put("Source_UUID", currentSource.uuid);
        row.put("Retrieved_Gtid_Set", executedGtids);
        row.put("Replica_SQL_Running", isSqlStarted ? "Yes" : "No");
        row.put("Replica_IO_Running", isIoStarted ? "Yes" : "No");
        if (!currentSource.isAlive) {
            row.replace("Replica_IO_Running", "Yes", "Connecting");
            row.put("Last_IO_Errno", "2003");
            row.put("Last_IO_Error", "Can't connect to MySQL server on '" + currentSource.host + "' (111)");
        }
        return List.of(row);
    }

    private void applyChange(String sql) {
        Matcher assignment = ASSIGNMENT.matcher(sql);
        Matcher newSource = SOURCE_HOST.matcher(sql);
        if (assignment.matches()) {
            variables.put(assignment.group(1), assignment.group(2));
        } else if (newSource.find()) {
            source = network.get(newSource.group(1));
        } else if (sql.startsWith("RESET REPLICA")) {
            source = null;
        } else if (sql.startsWith("START REPLICA") || sql.startsWith("STOP REPLICA")) {
            if (!sql.contains("SQL_THREAD")) {
                isIoStarted = sql.startsWith("START");
            }
            if (!sql.contains("IO_THREAD")) {
                isSqlStarted = sql.startsWith("START");
            }
        }
    }

    private static Map<String, String> parsePairs(String text) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : text.replace('\n', ' ').split(" ")) {
            int separator = pair.indexOf('=');
            pairs.put(pair.substring(0, separator), pair.substring(separator + 1));
        }
        return pairs;
    }
}
