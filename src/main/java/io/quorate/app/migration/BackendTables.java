package io.quorate.app.migration;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Queries an orchestrator or ham4db schema. Callers use orchestrator's table and column names, which this class
 * translates for ham4db.
 */
final class BackendTables {

    private static final Map<String, String> HAM4DB_TABLES = Map.of(
            "candidate_database_instance",
            "database_instance_candidate",
            "database_instance_tags",
            "database_instance_tag",
            "hostname_unresolve",
            "hostname_unresolved",
            "topology_recovery_steps",
            "topology_recovery_step");

    private static final Map<String, String> HAM4DB_COLUMNS = Map.ofEntries(
            Map.entry("suggested_cluster_alias", "cluster_alias"),
            Map.entry("last_suggested", "last_suggested_timestamp"),
            Map.entry("registered_at", "register_timestamp"),
            Map.entry("uid", "recovery_uid"),
            Map.entry("start_active_period", "start_active_period_timestamp"),
            Map.entry("end_recovery", "end_recovery_timestamp"),
            Map.entry("slave_hosts", "downstream_hosts"),
            Map.entry("lost_slaves", "lost_downstream"),
            Map.entry("acknowledged", "is_acked"),
            Map.entry("acknowledged_at", "acked_timestamp"),
            Map.entry("acknowledged_by", "acked_by"),
            Map.entry("acknowledge_comment", "acked_comment"),
            Map.entry("recovery_step_id", "step_id"),
            Map.entry("audit_at", "audit_timestamp"));

    private final Connection connection;
    private final Set<String> tables = new HashSet<>();
    private final boolean isHam4db;

    /** @param listTablesSql the statement that lists the table names */
    BackendTables(Connection connection, String listTablesSql) throws SQLException {
        this.connection = connection;
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(listTablesSql)) {
            while (rows.next()) {
                tables.add(rows.getString(1));
            }
        }
        isHam4db = tables.contains("ham_database_instance");
    }

    boolean hasTable(String table) {
        return tables.contains(table(table));
    }

    private String table(String name) {
        return isHam4db ? "ham_" + HAM4DB_TABLES.getOrDefault(name, name) : name;
    }

    String column(String name) {
        return isHam4db ? HAM4DB_COLUMNS.getOrDefault(name, name) : name;
    }

    @FunctionalInterface
    interface RowReader<T> {
        T read(Row row) throws SQLException;
    }

    /** @param clauses SQL that follows the table name */
    <T> List<T> read(String table, String clauses, RowReader<T> reader, String... parameters) throws SQLException {
        List<T> result = new ArrayList<>();
        try (var statement = connection.prepareStatement("SELECT * FROM " + table(table) + " " + clauses)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    result.add(reader.read(new Row(rows)));
                }
            }
        } catch (SQLException e) {
            throw new SQLException(
                    "table " + table(table) + ": " + e.getMessage(), e.getSQLState(), e.getErrorCode(), e);
        } catch (IllegalArgumentException e) {
            throw new SQLException("table " + table(table) + ": " + e.getMessage(), e);
        }
        return result;
    }

    /** A condition that leaves out ham4db's openGauss servers. */
    String mysqlOnlyCondition() {
        return isHam4db ? "db_type IN ('mysql', '')" : "1 = 1";
    }

    /** The current row. NULL reads as empty text, and times are in UTC. */
    final class Row {
        private final ResultSet rows;

        private Row(ResultSet rows) {
            this.rows = rows;
        }

        String text(String name) throws SQLException {
            return Objects.requireNonNullElse(rows.getString(column(name)), "");
        }

        boolean flag(String name) throws SQLException {
            return rows.getInt(column(name)) != 0;
        }

        Instant time(String name) throws SQLException {
            return SourceValues.time(text(name), ZoneOffset.UTC);
        }

        Optional<Instant> optionalTime(String name) throws SQLException {
            return SourceValues.optionalTime(text(name), ZoneOffset.UTC);
        }

        String server() throws SQLException {
            return SourceValues.server(text("hostname"), text("port"));
        }
    }
}
