package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.connection.AdminInterface;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The facts about a server that decide which statements are sent to it. Read once for each connection.
 *
 * @param variables the names in {@link Variables#PROBED_VARIABLES} that the server has
 * @param hasPerformanceSchema whether the performance schema is on; when it is off, its tables exist but are empty
 * @param adminInterface where the server accepts administrators when it has too many connections
 */
public record ServerProfile(
        ServerVersion version,
        Set<String> variables,
        boolean hasPerformanceSchema,
        Optional<AdminInterface> adminInterface) {

    private static final String GROUP_MEMBERS_QUERY =
            "SELECT member_id, member_host, member_port, member_state%s FROM performance_schema.replication_group_members";
    private static final String CREDENTIALS_QUERY =
            "SELECT user_name%s, IFNULL(user_password, '') != '' OR IFNULL(ssl_cert, '') != '' AS has_secret"
                    + " FROM mysql.slave_master_info";
    private static final String NDB_NODES_QUERY =
            "SELECT SUBSTRING(service_uri, 9) AS host FROM ndbinfo.processes WHERE process_name = 'mysqld'";

    public ServerProfile {
        variables = Set.copyOf(variables);
    }

    /** Supplies the profile of one server. */
    public interface Source {
        ServerProfile loadProfile(Session session) throws SQLException;

        /** Reads the profile again, because plugins add variables at run time. */
        default ServerProfile reloadProfile(Session session) throws SQLException {
            return loadProfile(session);
        }
    }

    /** @param rows of {@link Variables#namesStatement()} */
    static ServerProfile of(ServerVersion version, List<Row> rows) {
        boolean hasPerformanceSchema = rows.stream()
                .anyMatch(row ->
                        row.textOrEmpty("variable_name").equalsIgnoreCase("performance_schema") && row.isYes("value"));
        return new ServerProfile(
                version, Variables.names(rows), hasPerformanceSchema, AdminInterface.fromVariables(rows));
    }

    public boolean has(String variable) {
        return variables.contains(variable);
    }

    /** The variable that enables the source side of semi-sync, as the loaded plugin names it. */
    public String semiSyncSourceVariable() {
        return has("rpl_semi_sync_source_enabled") ? "rpl_semi_sync_source_enabled" : "rpl_semi_sync_master_enabled";
    }

    /** The variable that enables the replica side of semi-sync, as the loaded plugin names it. */
    public String semiSyncReplicaVariable() {
        return has("rpl_semi_sync_replica_enabled") ? "rpl_semi_sync_replica_enabled" : "rpl_semi_sync_slave_enabled";
    }

    /** The variants of each query that applies to this server, most likely variant first. */
    Map<ProbeQuery, List<String>> statements(Dialect dialect) {
        Map<ProbeQuery, List<String>> variants = new EnumMap<>(ProbeQuery.class);
        variants.put(ProbeQuery.VARIABLES, List.of(Variables.valuesStatement(variables)));
        variants.put(ProbeQuery.CHANNELS, dialect.replicationStatus());
        variants.put(ProbeQuery.REPLICAS, dialect.replicaList());
        if (version.isBinlogServer()) {
            return variants;
        }
        variants.put(ProbeQuery.BINLOG_POSITION, dialect.binlogPosition());
        variants.put(ProbeQuery.DUMP_THREADS, dialect.dumpThreads(hasPerformanceSchema));
        variants.put(ProbeQuery.WAITING_APPLIERS, dialect.waitingAppliers());
        variants.put(ProbeQuery.PENDING_STOPS, List.of("SHOW PROCESSLIST"));
        variants.put(ProbeQuery.WAITING_COMMITS, CommitStallReader.queries(version, hasPerformanceSchema));
        if (hasPerformanceSchema && !version.isMariaDb() && version.isAtLeast(5, 7, 3)) {
            variants.put(ProbeQuery.HELD_LOCKS, List.of(BlockageReader.HELD_LOCKS));
            variants.put(ProbeQuery.WORKER_ERRORS, List.of(WorkerErrors.QUERY));
            variants.put(ProbeQuery.SEMI_SYNC_CLIENTS, List.of(SemiSyncClients.QUERY));
        }
        if (has(semiSyncSourceVariable()) || has(semiSyncReplicaVariable())) {
            variants.put(ProbeQuery.SEMI_SYNC_STATUS, List.of("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync%'"));
        }
        if (has("group_replication_group_name")) {
            variants.put(
                    ProbeQuery.GROUP,
                    List.of(GROUP_MEMBERS_QUERY.formatted(", member_role"), GROUP_MEMBERS_QUERY.formatted("")));
        }
        if (has("event_scheduler")) {
            variants.put(ProbeQuery.EVENTS, List.of(EventReader.QUERY));
        }
        if (hasPerformanceSchema && !version.isMariaDb() && version.isAtLeast(8, 0, 0)) {
            variants.put(ProbeQuery.PERSISTED, List.of(SettingsReader.PERSISTED_VARIABLES_QUERY));
        }
        if (hasPerformanceSchema && !version.isMariaDb() && version.isAtLeast(8, 0, 22)) {
            variants.put(ProbeQuery.FULL_TABLES, List.of(CommitStallReader.FULL_TABLES_QUERY));
        }
        if (version.isNdb()) {
            variants.put(ProbeQuery.NDB_NODES, List.of(NDB_NODES_QUERY));
        }
        variants.put(ProbeQuery.UPTIME, List.of("SHOW GLOBAL STATUS LIKE 'Uptime'"));
        variants.put(ProbeQuery.COUNTERS, List.of(StatusCounters.QUERY));
        variants.put(ProbeQuery.GRANTS, List.of("SHOW GRANTS"));
        variants.put(ProbeQuery.VARIABLE_NAMES, List.of(Variables.namesStatement()));
        if (!version.isMariaDb()) {
            variants.put(
                    ProbeQuery.CREDENTIALS,
                    List.of(CREDENTIALS_QUERY.formatted(", channel_name"), CREDENTIALS_QUERY.formatted("")));
        }
        return variants;
    }

    /** How long the result of an {@linkplain ProbeQuery#isInfrequent() infrequent} query is cached. */
    static Duration infrequentQueryInterval() {
        return Duration.ofMinutes(1);
    }
}
