package io.quorate.bench.fleet;

import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.WriteProbeTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Simulates the SQL statements that a login, a probe, semi-sync, a GTID failover and a takeover use. Any other
 * statement is printed and answered with a syntax error.
 */
final class SimulatedSql {
    /** The full column list, because the driver's cost grows with the number of columns. */
    private static final List<String> REPLICA_STATUS_COLUMNS = List.of("""
Replica_IO_State Source_Host Source_User Source_Port Connect_Retry Source_Log_File Read_Source_Log_Pos
Relay_Log_File Relay_Log_Pos Relay_Source_Log_File Replica_IO_Running Replica_SQL_Running Replicate_Do_DB
Replicate_Ignore_DB Replicate_Do_Table Replicate_Ignore_Table Replicate_Wild_Do_Table
Replicate_Wild_Ignore_Table Last_Errno Last_Error Skip_Counter Exec_Source_Log_Pos Relay_Log_Space
Until_Condition Until_Log_File Until_Log_Pos Source_SSL_Allowed Source_SSL_CA_File Source_SSL_CA_Path
Source_SSL_Cert Source_SSL_Cipher Source_SSL_Key Seconds_Behind_Source Source_SSL_Verify_Server_Cert
Last_IO_Errno Last_IO_Error Last_SQL_Errno Last_SQL_Error Replicate_Ignore_Server_Ids Source_Server_Id
Source_UUID Source_Info_File SQL_Delay SQL_Remaining_Delay Replica_SQL_Running_State Source_Retry_Count
Source_Bind Last_IO_Error_Timestamp Last_SQL_Error_Timestamp Source_SSL_Crl Source_SSL_Crlpath
Retrieved_Gtid_Set Executed_Gtid_Set Auto_Position Replicate_Rewrite_DB Channel_Name Source_TLS_Version
Source_public_key_path Get_Source_public_key Network_Namespace
""".split("\\s+"));

    private static final List<String> NAME_AND_VALUE = List.of("Variable_name", "Value");

    /** The status of the channel with which a takeover tests the replication account. */
    private static final Map<String, String> TRIAL_CHANNEL = Map.of(
            "Channel_Name", ChannelSettings.TRIAL_CHANNEL,
            "Last_IO_Errno", "13114",
            "Last_IO_Error", "Could not find first log file name in binary log index file");

    private interface Statement {
        void run(SimulatedServer server);
    }

    private final Packets out;
    private final Map<String, List<Statement>> parsedBatches = new HashMap<>();

    SimulatedSql(Packets out) {
        this.out = out;
    }

    void execute(SimulatedServer server, String batch) {
        try {
            List<Statement> statements = parsedBatches.computeIfAbsent(
                    batch,
                    text -> Stream.of(text.split("\n;\n")).map(this::parse).toList());
            for (int i = 0; i < statements.size(); i++) {
                out.setMoreResults(i < statements.size() - 1);
                statements.get(i).run(server);
            }
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            out.writeError(1064, String.valueOf(e.getMessage()));
        }
    }

    private Statement parse(String text) {
        String sql = text.replaceFirst("^/\\*.*?\\*/", "").strip();
        if (sql.startsWith("SHOW")) {
            return parseShow(sql);
        }
        if (sql.startsWith("SELECT")) {
            return parseSelect(sql);
        }
        Statement change = parseChange(sql);
        return server -> {
            change.run(server);
            out.writeOk();
        };
    }

    private Statement parseShow(String sql) {
        if (sql.contains(" VARIABLES ")) {
            List<String> names = findAll("'(\\w+)'", sql);
            return server -> out.writeResultSet(
                    NAME_AND_VALUE,
                    names.stream()
                            .filter(server.variables::containsKey)
                            .map(name -> List.of(name, server.variable(name)))
                            .toList());
        }
        if (sql.startsWith("SHOW GLOBAL STATUS WHERE ")) {
            List<List<String>> counters = findAll("'(\\w+)'", sql).stream()
                    .map(name -> List.of(name, "0"))
                    .toList();
            return server -> out.writeResultSet(NAME_AND_VALUE, counters);
        }
        return switch (sql) {
            case "SHOW REPLICA STATUS" -> server -> out.writeResultSet(REPLICA_STATUS_COLUMNS, channelRows(server));
            case "SHOW MASTER STATUS" ->
                server -> {
                    server.recordProbe(System.nanoTime());
                    out.writeResultSet(
                            List.of("File", "Position", "Binlog_Do_DB", "Binlog_Ignore_DB", "Executed_Gtid_Set"),
                            List.of(List.of(
                                    SimulatedServer.BINLOG,
                                    server.binlogPosition(),
                                    "",
                                    "",
                                    server.variable("gtid_executed"))));
                };
            case "SHOW REPLICAS" ->
                oneRowPerReplica(
                        List.of("Server_Id", "Host", "Port"),
                        replica -> List.of(
                                replica.variable("server_id"),
                                replica.key.host(),
                                Integer.toString(replica.key.port())));
            case "SHOW BINLOG EVENTS IN 'binlog.000001' LIMIT 3" ->
                row(List.of("Event_type", "Info"), "Previous_gtids", "");
            case "SHOW GRANTS" ->
                row(
                        List.of("Grants"),
                        "GRANT SELECT, RELOAD, PROCESS, SUPER, REPLICATION SLAVE, REPLICATION CLIENT, EVENT, SYSTEM_USER ON *.* TO `quorate`@`%`");
            case "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync%'" ->
                server -> out.writeResultSet(NAME_AND_VALUE, server.semiSyncStatus());
            case "SHOW PROCESSLIST", "SHOW FULL PROCESSLIST" -> server -> out.writeResultSet(List.of("Id"), List.of());
            case "SHOW GLOBAL STATUS LIKE 'Uptime'" -> row(NAME_AND_VALUE, "Uptime", "86400");
            // The statement of earlier releases, which the benchmarks compare with.
            case "SHOW GLOBAL STATUS LIKE 'Connection_errors_max_connections'" ->
                row(NAME_AND_VALUE, "Connection_errors_max_connections", "0");
            default -> throw unsupported(sql);
        };
    }

    private static List<List<String>> channelRows(SimulatedServer server) {
        List<List<String>> rows = new ArrayList<>();
        if (server.source != null) {
            rows.add(REPLICA_STATUS_COLUMNS.stream()
                    .map(server::replicaStatusValue)
                    .toList());
        }
        if (server.hasTrialChannel) {
            rows.add(REPLICA_STATUS_COLUMNS.stream()
                    .map(column -> TRIAL_CHANNEL.getOrDefault(column, ""))
                    .toList());
        }
        return rows;
    }

    private Statement parseSelect(String sql) {
        if (sql.matches("SELECT\\s+@@.*")) {
            List<String> names = findAll("@@(?:\\w+\\.)?(\\w+)", sql);
            return server -> out.writeResultSet(
                    names, List.of(names.stream().map(server::variable).toList()));
        }
        if (sql.contains("LIKE 'Binlog Dump")) {
            return oneRowPerReplica(List.of("host"), replica -> List.of(replica.key.host() + ":40000"));
        }
        if (sql.startsWith("SELECT COUNT(*)")) {
            return row(List.of("available", "able"), "1", "1");
        }
        if (sql.startsWith("SELECT user_name")) {
            return row(List.of("user_name", "user_password", "has_secret"), "repl", "repl", "1");
        }
        if (sql.startsWith("SELECT WAIT_FOR_EXECUTED")) {
            Statement reply = row(List.of("result"), "0");
            return server -> {
                server.catchUp();
                reply.run(server);
            };
        }
        if (sql.startsWith("SELECT ROW_COUNT()")) {
            return server -> out.writeResultSet(List.of("written"), List.of(List.of(server.isWritable() ? "1" : "0")));
        }
        if (sql.startsWith("SELECT CONNECTION_ID()")) {
            return row(List.of("id", "user"), "0", "quorate");
        }
        if (sql.contains("IS_USED_LOCK(")) {
            return row(List.of("holders"), "");
        }
        if (sql.contains("GET_LOCK(")) {
            return row(List.of("result"), "1");
        }
        if (sql.startsWith("SELECT SLEEP")) {
            return row(List.of("result"), "0");
        }
        if (sql.contains("_schema.")) {
            // No locks, events or other sessions.
            return server -> out.writeResultSet(List.of("id"), List.of());
        }
        throw unsupported(sql);
    }

    private static Statement parseChange(String sql) {
        if (sql.contains(ChannelSettings.TRIAL_CHANNEL)) {
            return server -> server.hasTrialChannel = !sql.startsWith("RESET");
        }
        if (sql.startsWith("STOP REPLICA") || sql.startsWith("START REPLICA")) {
            return server -> startOrStopThreads(server, sql);
        }
        if (sql.startsWith("RESET REPLICA ALL")) {
            return server -> server.source = null;
        }
        if (sql.startsWith("CHANGE REPLICATION SOURCE")) {
            List<String> hosts = findAll("SOURCE_HOST = '([^']+)'", sql);
            return server -> server.cluster.stream()
                    .filter(otherServer -> hosts.contains(otherServer.key.host()))
                    .forEach(otherServer -> server.source = otherServer);
        }
        if (sql.matches("SET GLOBAL \\w*read_only = [01]")) {
            String[] words = sql.split(" ");
            return server -> {
                server.variables.put(words[2], words[4]);
                if (words[4].equals("1")) {
                    server.variables.put("read_only", "1");
                }
            };
        }
        if (sql.matches("SET GLOBAL rpl_semi_sync_\\w+ = \\w+")) {
            String[] words = sql.split(" ");
            return server -> server.variables.put(words[2], words[4]);
        }
        if (sql.startsWith("SET ")
                || sql.startsWith("DO ")
                || sql.startsWith("INSERT ")
                || sql.equals("BEGIN")
                || WriteProbeTable.isProbe(sql)) {
            return server -> {};
        }
        throw unsupported(sql);
    }

    private static void startOrStopThreads(SimulatedServer server, String sql) {
        boolean isStart = sql.startsWith("START");
        if (!sql.contains("IO_THREAD")) {
            server.isSqlStarted = isStart;
        }
        if (!sql.contains("SQL_THREAD")) {
            if (!server.isIoStarted) {
                server.acknowledges =
                        server.variable("rpl_semi_sync_replica_enabled").equals("1");
            }
            server.isIoStarted = isStart;
            server.hasFailedToConnect = server.source != null && server.source.health != SimulatedServer.Health.UP;
        }
    }

    private Statement oneRowPerReplica(List<String> columns, Function<SimulatedServer, List<String>> row) {
        return server -> out.writeResultSet(
                columns,
                server.cluster.stream()
                        .filter(otherServer -> otherServer.replicatesFrom(server))
                        .map(row)
                        .toList());
    }

    private Statement row(List<String> columns, String... values) {
        return server -> out.writeResultSet(columns, List.of(List.of(values)));
    }

    private static List<String> findAll(String regex, String sql) {
        return Pattern.compile(regex)
                .matcher(sql)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static IllegalArgumentException unsupported(String sql) {
        return new IllegalArgumentException("Not simulated: " + sql);
    }
}
