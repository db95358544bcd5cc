package io.quorate.app.migration;

import io.quorate.app.migration.BackendTables.Row;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.api.v2.ImportRequest.ImportedAcknowledgement;
import io.quorate.service.api.v2.ImportRequest.ImportedAlias;
import io.quorate.service.api.v2.ImportRequest.ImportedHostname;
import io.quorate.service.api.v2.ImportRequest.ImportedPeriod;
import io.quorate.service.api.v2.ImportRequest.ImportedPoolMember;
import io.quorate.service.api.v2.ImportRequest.ImportedRecovery;
import io.quorate.service.api.v2.ImportRequest.ImportedRule;
import io.quorate.service.api.v2.ImportRequest.ImportedStep;
import io.quorate.service.api.v2.ImportRequest.ImportedTag;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the rows of an orchestrator or ham4db backend to an import request. */
record BackendReader(BackendTables tables) {

    private record Server(String key, String host, String cluster, String detectedAlias) {}

    /** Returns empty if the database has neither orchestrator's nor ham4db's tables. */
    Optional<ImportRequest> read(String source) throws SQLException {
        if (!tables.hasTable("database_instance") && !tables.hasTable("topology_recovery")) {
            return Optional.empty();
        }
        List<Server> servers = tables.read(
                "database_instance",
                "WHERE " + tables.mysqlOnlyCondition() + " ORDER BY hostname, port",
                row -> new Server(
                        row.server(),
                        row.text("hostname"),
                        row.text("cluster_name"),
                        row.text("suggested_cluster_alias")));
        return Optional.of(new ImportRequest(
                source,
                tables.read("global_recovery_disable", "", row -> row.flag("disable_recovery"))
                        .contains(true),
                servers.stream().map(Server::key).toList(),
                aliases(servers),
                tables.read("database_instance_downtime", "WHERE downtime_active IS NOT NULL", BackendReader::period),
                // Only explicitly bounded maintenance is imported. The other rows are locks that running operations
                // hold, and those locks end with the orchestrator process.
                tables.read(
                        "database_instance_maintenance",
                        "WHERE maintenance_active = 1 AND explicitly_bounded = 1",
                        BackendReader::period),
                tables.read(
                        "candidate_database_instance",
                        "",
                        row -> new ImportedRule(
                                row.server(),
                                SourceValues.rule(row.text("promotion_rule")),
                                row.time("last_suggested"))),
                tags(),
                tables.read(
                        "database_instance_pool",
                        "",
                        row -> new ImportedPoolMember(row.server(), row.text("pool"), row.time("registered_at"))),
                hostnames(servers),
                recoveries()));
    }

    /**
     * Reads a downtime or maintenance period. A missing end time becomes {@code Instant.EPOCH}, because orchestrator
     * treats a period without an end as already over.
     */
    private static ImportedPeriod period(Row row) throws SQLException {
        return new ImportedPeriod(
                row.server(),
                row.text("owner"),
                row.text("reason"),
                row.optionalTime("begin_timestamp").orElse(Instant.EPOCH),
                row.optionalTime("end_timestamp").orElse(Instant.EPOCH));
    }

    /** Older orchestrator versions have no tags. */
    private List<ImportedTag> tags() throws SQLException {
        return tables.hasTable("database_instance_tags")
                ? tables.read(
                        "database_instance_tags",
                        "",
                        row -> new ImportedTag(row.server(), row.text("tag_name"), row.text("tag_value")))
                : List.of();
    }

    private List<ImportedAlias> aliases(List<Server> servers) throws SQLException {
        Map<String, Set<String>> detectedAliasesByCluster = servers.stream()
                .collect(Collectors.groupingBy(
                        Server::cluster, Collectors.mapping(Server::detectedAlias, Collectors.toSet())));
        Map<String, String> aliases = readMap("cluster_alias", "cluster_name", "alias");
        Map<String, String> overrides = readMap("cluster_alias_override", "cluster_name", "alias");
        // An override is skipped if cluster_alias already lists its alias: when two clusters claim the same alias, that
        // table says which cluster has it.
        overrides.forEach((cluster, alias) -> {
            if (!aliases.containsValue(alias)) {
                aliases.put(cluster, alias);
            }
        });
        List<ImportedAlias> result = new ArrayList<>();
        aliases.forEach((cluster, alias) -> {
            Set<String> detectedAliases = detectedAliasesByCluster.get(cluster);
            if (detectedAliases != null && !cluster.isEmpty() && !alias.equals(cluster)) {
                result.add(new ImportedAlias(
                        cluster, alias, !overrides.containsKey(cluster) && detectedAliases.contains(alias)));
            }
        });
        return result;
    }

    private List<ImportedHostname> hostnames(List<Server> servers) throws SQLException {
        Map<String, String> unresolvedNames = readMap("hostname_unresolve", "hostname", "unresolved_hostname");
        return servers.stream()
                .flatMap(server -> Stream.ofNullable(unresolvedNames.get(server.host()))
                        .map(name -> new ImportedHostname(server.key(), name)))
                .toList();
    }

    private Map<String, String> readMap(String table, String keyColumn, String valueColumn) throws SQLException {
        Map<String, String> pairs = new TreeMap<>();
        tables.read(
                        table,
                        "WHERE " + valueColumn + " <> ''",
                        row -> Map.entry(row.text(keyColumn), row.text(valueColumn)))
                .forEach(pair -> pairs.put(pair.getKey(), pair.getValue()));
        return pairs;
    }

    private List<ImportedRecovery> recoveries() throws SQLException {
        String newestFirstClause = "WHERE " + tables.mysqlOnlyCondition() + " ORDER BY recovery_id DESC LIMIT ";
        Map<String, List<ImportedStep>> steps = new HashMap<>();
        for (String uid : tables.read(
                "topology_recovery",
                newestFirstClause + SourceValues.MAX_RECOVERIES_WITH_STEPS,
                row -> row.text("uid"))) {
            steps.put(
                    uid,
                    tables.read(
                            "topology_recovery_steps",
                            "WHERE recovery_uid = ? ORDER BY " + tables.column("recovery_step_id"),
                            row -> new ImportedStep(row.time("audit_at"), row.text("message")),
                            uid));
        }
        List<ImportedRecovery> recoveries = tables.read(
                "topology_recovery",
                newestFirstClause + SourceValues.MAX_RECOVERIES,
                row -> recovery(row, steps.getOrDefault(row.text("uid"), List.of())));
        Collections.reverse(recoveries);
        return recoveries;
    }

    private static ImportedRecovery recovery(Row row, List<ImportedStep> steps) throws SQLException {
        Instant startedAt = row.time("start_active_period");
        String successor = row.text("successor_hostname");
        return new ImportedRecovery(
                SourceValues.uid(row.text("uid"), row.text("recovery_id")),
                row.server(),
                row.text("analysis"),
                row.text("cluster_name"),
                row.text("cluster_alias"),
                row.text("processing_node_hostname"),
                startedAt,
                row.optionalTime("end_recovery"),
                row.flag("in_active_period"),
                row.flag("is_successful") && !successor.isEmpty()
                        ? Optional.of(SourceValues.server(successor, row.text("successor_port")))
                        : Optional.empty(),
                splitCommaSeparated(row.text("slave_hosts")),
                splitCommaSeparated(row.text("lost_slaves")),
                row.text("all_errors").lines().toList(),
                row.flag("acknowledged")
                        ? Optional.of(new ImportedAcknowledgement(
                                row.text("acknowledged_by"),
                                row.text("acknowledge_comment"),
                                row.optionalTime("acknowledged_at").orElse(startedAt)))
                        : Optional.empty(),
                steps);
    }

    private static List<String> splitCommaSeparated(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }
}
