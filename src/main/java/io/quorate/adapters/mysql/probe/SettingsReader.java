package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.ServerSettings;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads {@link ServerSettings}. The settings are selected as a single column, because the driver's cost grows with the
 * number of columns. They are parsed only when they change. Used by one thread at a time.
 */
final class SettingsReader {

    static final List<String> NAMES = List.of(
            "sync_binlog",
            "binlog_storage_engine",
            "innodb_flush_log_at_trx_commit",
            "relay_log_recovery",
            "sync_relay_log",
            "offline_mode",
            "transaction_read_only",
            "tx_read_only",
            "innodb_read_only",
            "gtid_strict_mode",
            "have_ssl",
            "master_info_repository",
            "replica_skip_errors",
            "slave_skip_errors",
            "replica_parallel_workers",
            "slave_parallel_workers",
            "replica_exec_mode",
            "slave_exec_mode");

    /**
     * Selects the persisted variables whose correct value depends on whether the server is a primary or a replica.
     * Other persisted variables are not read, because they may hold secrets.
     */
    static final String PERSISTED_VARIABLES_QUERY =
            "SELECT variable_name, variable_value FROM performance_schema.persisted_variables"
                    + " WHERE variable_name IN ('read_only', 'super_read_only', 'offline_mode', 'event_scheduler',"
                    + " 'skip_replica_start', 'skip_slave_start') OR variable_name LIKE 'rpl_semi_sync%'";

    private static final String COLUMN = "settings";

    private final Memo<ServerSettings> settings = new Memo<>();

    /** The select-list item for a server with these variables; empty if it has none of {@link #NAMES}. */
    static Optional<String> selectItem(Collection<String> availableVariables) {
        String items = NAMES.stream()
                .filter(availableVariables::contains)
                .filter(name -> !isSuperseded(name, availableVariables))
                // have_ssl is needed only on MariaDB, and reading it on MySQL causes a deprecation warning.
                .filter(name -> !name.equals("have_ssl") || availableVariables.contains("gtid_strict_mode"))
                // The same holds for master_info_repository after MySQL 5.7, the last version with tx_read_only.
                .filter(name -> !name.equals("master_info_repository") || availableVariables.contains("tx_read_only"))
                .map(name -> "CONCAT('" + ServerSettings.normalizeName(name) + "=', @@global." + name + ")")
                .collect(Collectors.joining(", "));
        return items.isEmpty() ? Optional.empty() : Optional.of("CONCAT_WS(';', " + items + ") AS " + COLUMN);
    }

    private static boolean isSuperseded(String name, Collection<String> availableVariables) {
        String currentName = ServerSettings.normalizeName(name);
        return !currentName.equals(name) && availableVariables.contains(currentName);
    }

    ServerSettings read(Row variables, List<Row> persistedRows) {
        String text = variables.textOrEmpty(COLUMN);
        return settings.get(
                List.of(text, persistedRows),
                () -> new ServerSettings(parseValues(text), parsePersisted(persistedRows)));
    }

    private static Map<String, String> parseValues(String text) {
        Map<String, String> values = new HashMap<>();
        for (String item : text.split(";")) {
            int separatorIndex = item.indexOf('=');
            if (separatorIndex > 0) {
                values.put(
                        item.substring(0, separatorIndex).intern(),
                        item.substring(separatorIndex + 1).intern());
            }
        }
        return values;
    }

    private static Map<String, String> parsePersisted(List<Row> rows) {
        Map<String, String> values = new HashMap<>();
        for (Row row : rows) {
            values.put(
                    ServerSettings.normalizeName(row.textOrEmpty("variable_name")), row.textOrEmpty("variable_value"));
        }
        return values;
    }
}
